# RUN
# WAITS
# NEEDS: enr:gateway python3
# Joined nodes share their models, and fail over between them.
. runtime/enr/security/lab.inc
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/gateway/mesh.py
