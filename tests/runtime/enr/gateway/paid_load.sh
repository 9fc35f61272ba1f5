# RUN
# LONG
# NEEDS: enr:gateway python3
# Tokens, credits and budgets agree after 1,000 concurrent paid streams.
. runtime/enr/security/lab.inc
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/gateway/paid_load.py
