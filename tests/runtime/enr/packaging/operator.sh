# RUN
# WAITS
# LONG
# NEEDS: enr:gateway python3 openssl
# enr operator against an API server that misbehaves. kubernetes.sh uses a real one.
. runtime/enr/keys/keys.inc
python3 -B runtime/enr/packaging/operator_faults.py
