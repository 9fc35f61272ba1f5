# RUN
# WAITS
# SLOW
# NEEDS: enr:gateway chromium python3
# Uses the memory and the pulse on the status page. $SCREENSHOTS may name a directory for screenshots.
. runtime/enr/memory/memory.inc
run_checks status_page
