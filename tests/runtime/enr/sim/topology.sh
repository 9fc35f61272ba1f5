# RUN
# CHECKS: 4
# Simulates the irregular fleet of the routing document: two LANs that n02 bridges, a VPN and a
# cloud link. Of its 21 pairs, 3 + 3 + 1 + 1 share a network. n05 reaches n03 and n04 only through
# n00 and n02, which is one relay too many.
set -u
verdict() { # name, exit status
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; cat "$scratch/out"; fi
}
fleet() {
    enr dev sim --nodes 7 --loss 0 --network n00,n01,n02@1 --network n02,n03,n04@1 \
        --network n00,n05@10 --network n02,n06@40 "$@" >"$scratch/out"
}

fleet --seconds 60 --service 3 --kill n01@30 && grep -q '^service   3 of 3' "$scratch/out"
verdict "a service keeps its replicas in an irregular fleet" $?
fleet --seconds 30 && grep -q '^paths     8 direct, 10 relayed, 3 missing$' "$scratch/out"
verdict "the nodes find every path that needs at most one relay" $?
enr dev sim --nodes 4 --network n00,n04@1 >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q 'nodes up to n03' "$scratch/out"
verdict "a network with an unknown node is rejected" $?
enr dev sim --nodes 4 --loss 0 --seconds 30 --fail-path 100%@10+15 >"$scratch/out" &&
    grep -q ' 0 refused, 0 timed out' "$scratch/out" && ! grep -q ' 0 lost' "$scratch/out"
verdict "no payment fails when a path fails" $?
