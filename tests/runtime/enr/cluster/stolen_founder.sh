# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# The founder's laptop is stolen. The other two voters, which are no admins, revoke it by a vote.
. runtime/enr/cluster/nodes.inc
network 3
crash 1
eventually pays 2 3 || setup_failed "two voters pay"
run 2 revoke "$(id_of 1)" && peer_is 2 1 '.revoked | not'
verdict "one vote of three does not revoke the founder" $?
run 3 revoke "$(id_of 1)" && eventually peer_is 2 1 .revoked && eventually peer_is 3 1 .revoked
verdict "a majority of the voters revokes the founder" $?
pay_each_other 2 3
verdict "the other nodes still pay" $?

# The thief starts the node, which has not seen its revocation.
start 1
! pays 1 2 && peer_is 2 1 '.revoked and (.connected | not)'
verdict "the thief cannot pay" $?
run 1 revoke "$(id_of 2)"
pay_each_other 2 3 && peer_is 3 2 '.revoked | not'
verdict "the thief cannot revoke another node" $?
admit 4 2 && start 4 && pay_each_other 3 4
verdict "the network still grows" $?
