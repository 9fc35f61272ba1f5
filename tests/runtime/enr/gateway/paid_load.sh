# RUN
# LONG
# NEEDS: python3
# Tokens, credits and budgets agree after 1,000 concurrent paid streams.
. runtime/enr/security/lab.inc
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/gateway/paid_load.py
