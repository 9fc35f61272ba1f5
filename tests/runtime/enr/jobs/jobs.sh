# RUN
# WAITS
# LONG
# NEEDS: enr:node python3
# Jobs on real nodes. tests/specs/jobs/protocol.dol has lost messages and hostile members.
. runtime/enr/security/lab.inc
[ "$(id -u)" = 0 ] || unshare -Um true 2>/dev/null || { echo "needs user namespaces"; exit 77; }
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/jobs/jobs.py
