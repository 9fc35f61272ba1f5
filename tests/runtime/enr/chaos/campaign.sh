# RUN
# SLOW
# Runs every scenario of specs/chaos/scenarios.dol with more seeds than .ci/run does.
enr chaos --seeds 10
