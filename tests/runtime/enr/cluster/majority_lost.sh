# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Two of three voters are gone for good. The third recovers the network, and later does so again.
. runtime/enr/cluster/recovery.inc
network 3
eventually would_recover 3 3 1000 && eventually would_recover 3 2 1000
verdict "a dry run shows the signed balances while the node runs" $?
destroy 1 2
data=$(data_of 3) old_id=$(id_of 3)
cp "$data/network" "$scratch/network1"
founder=$(plan 3 ".balances[\"$(id_of 1)\"]")

eventually is 3 '.findings | any(.code == "no_quorum")' && run 3 status && said "enr recover"
verdict "the status points to the command" $?
! run 3 recover --yes && said "stop the node"
verdict "a running node is not recovered" $?
stop 3
echo no | run 3 recover
[ $? = 1 ] && said "may be lost" && said "SIGNED BY" && cmp -s "$data/network" "$scratch/network1"
verdict "the command shows what may be lost, and does nothing unless confirmed" $?
run 3 recover </dev/null
[ $? = 1 ] && said --yes && cmp -s "$data/network" "$scratch/network1"
verdict "no answer is no confirmation" $?

cp "$data/snapshots" "$scratch/snapshots"
LC_ALL=C sed -i "s/$(id_of 2)/$(id_of 2 | tr 0-9a-f 1-9a-f0)/" "$data/snapshots"
! run 3 recover --yes && said "snapshots: " && cmp -s "$data/network" "$scratch/network1"
verdict "an altered snapshot is refused" $?
cp "$scratch/snapshots" "$data/snapshots"

echo yes | run 3 recover && cmp -s "$data/generation-1/network" "$scratch/network1" &&
    [ -s "$data/generation-1/ledger.wal" ] && [ -s "$data/root.key" ] &&
    [ "$(grep '^root' "$data/network")" != "$(grep '^root' "$scratch/network1")" ]
verdict "recovery keeps the old files and creates a new root" $?
start 3 && [ "$(id_of 3)" = "$old_id" ] && eventually has_balance 3 3 1000 &&
    has_balance 3 2 1000 && has_balance 3 1 "$founder"
verdict "the survivor keeps its id, and the ledger has the signed balances" $?
admit 4 3 && start 4 && pay_each_other 3 4 && eventually has_voters 4 2
verdict "the network takes new members and payments" $?

run 3 revoke "$(id_of 1)" && eventually would_recover 4 2 1000 &&
    eventually would_recover 4 1 null
verdict "an old node that is revoked before it follows loses its claim" $?

# A crash right after the commit leaves the new files in next.archiving.
eventually would_recover 4 4 "$(balance 4 4)" || setup_failed "the new member has a snapshot"
credits=$(balance 4 4) data=$(data_of 4)
destroy 3
stop 4
cp -a "$data" "$scratch/copy"
run 4 recover --yes --json --config "$scratch/copy/enr.toml" &&
    jq -e '.recovered and .generation == 3' "$scratch/out" >/dev/null
verdict "a recovered network can be recovered again" $?
mkdir "$data/next.archiving"
mv "$scratch/copy/network" "$scratch/copy/root.key" "$scratch/copy/founding" "$data/next.archiving"
start 4 && [ -d "$data/generation-2/logs" ] && eventually has_balance 4 4 "$credits"
verdict "a node completes an interrupted recovery when it starts" $?
has_balance 4 2 1000
verdict "a node that has not followed yet keeps its claim" $?
