# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# The arguments of `enr join` come from files, chat messages and the output of `ip address`.
. runtime/enr/cluster/nodes.inc
network 1
machines 2 3 4
cr=$(printf '\r')

words=$(invitation 1)
address=${words% *} token=${words#* }
! run 2 join "$address" "${token%?}" --no-start &&
    grep -q "has $((${#token} - 1)) characters instead of ${#token}" "$scratch/out"
verdict "a truncated token is reported with its length" $?
for link_local in '[fe80::1%eth0]:7946' '[fe80::1]:7946' fe80::1; do
    ! run 2 join "$link_local" "$token" --no-start && grep -q link-local "$scratch/out"
    verdict "$link_local is reported as link-local" $?
done
! run 2 join fd00::1 "$token" --no-start && grep -q brackets "$scratch/out"
verdict "an IPv6 address without brackets is reported" $?
run 2 join " $address$cr" " $(echo "$token" | fold -w 40)$cr" --no-start
verdict "white space in the address and the token is ignored" $?

# Node 1 already listens on the default ports of its machine.
words=$(invitation 1)
# shellcheck disable=SC2086
! run 1 join $words --data-dir "$scratch/second" && grep -q 'already in use' "$scratch/out" &&
    grep -q '^Joined the network' "$scratch/out" && grep -q 'enr node --config' "$scratch/out"
verdict "if the port is in use, the user learns that the node has joined nevertheless" $?

words=$(invitation 1)
# shellcheck disable=SC2086
on 3 enr join $words --no-start >"$scratch/log3" 2>&1 &
first=$!
# shellcheck disable=SC2086
on 4 enr join $words --no-start >"$scratch/log4" 2>&1
wait $first
[ "$(cat "$scratch/log3" "$scratch/log4" | grep -c '^Joined')" = 1 ]
verdict "of two concurrent joins with one token, one succeeds" $?
