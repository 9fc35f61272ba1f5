# RUN
# CHECKS: 2
# SLOW
# The long forms of gossip.c and macaroon.c.
for program in gossip macaroon; do
    "$builddir/tests/runtime/enr/keys/$program" all >"$scratch/out" 2>&1 || printf 'not '
    echo "ok $program"
    sed 's/^/# /' "$scratch/out"
done
