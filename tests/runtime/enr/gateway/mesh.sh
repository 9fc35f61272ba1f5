# RUN
# WAITS
# NEEDS: python3
# Joined nodes share their models, and fail over between them.
. runtime/enr/security/lab.inc
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/gateway/mesh.py
