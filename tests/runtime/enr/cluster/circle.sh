# RUN
# WAITS
# LONG
# NEEDS: jq
# Three regions of one node each pay each other in a circle, far beyond the limit between two regions.
. runtime/enr/cluster/nodes.inc
