# RUN
# LONG
# WAITS
# NEEDS: enr:gateway python3
# enr apply, enr plan and enr fleet with real nodes.
. runtime/enr/keys/keys.inc
export XDG_CONFIG_HOME="$scratch/config" XDG_CACHE_HOME="$scratch/cache" srcdir
PYTHONPATH=$PYTHONPATH:runtime/enr/federation python3 -B runtime/enr/fleet/apply.py
