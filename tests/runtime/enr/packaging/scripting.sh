# RUN
# WAITS
# NEEDS: enr:gateway python3
# What scripts need of the command line: enr invite --json, --token-file and enr wait.
. runtime/enr/keys/keys.inc
python3 -B runtime/enr/packaging/scripting.py
