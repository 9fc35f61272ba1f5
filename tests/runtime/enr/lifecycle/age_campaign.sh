# RUN
# CHECKS: 7
# SLOW
# SIMULATED
# NEEDS: enr:gateway
# One note is replaced a million times, and then ten years of daily use pass.
export PYTHONPATH=harness:runtime/enr
ROUNDS=250 YEARS=10 exec python3 -B "$srcdir/tests/runtime/enr/lifecycle/age.py"
