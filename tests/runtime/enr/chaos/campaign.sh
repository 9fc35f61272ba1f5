# RUN
# SLOW
# Runs every scenario of specs/chaos/scenarios.dol with more seeds than simulated.sh does.
enr chaos --seeds 10
