# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# After a power cut, ledger.sqlite starts with garbage. It is only a copy, and is never synced.
. runtime/enr/cluster/nodes.inc
network 2
crash 2
export_file=$scratch/home2/.enr/ledger.sqlite
rm -f "$export_file"-*
head -c 4096 /dev/urandom | dd of="$export_file" conv=notrunc status=none
start 2
verdict "the node starts" $?
[ -s "$export_file.damaged" ] && grep -q 'ledger.sqlite was damaged' "$scratch/log2"
verdict "it moves the file aside and logs that" $?
has_balance() {
    python3 -c 'import sqlite3, sys
rows = sqlite3.connect(sys.argv[1]).execute("SELECT * FROM accounts")
sys.exit((sys.argv[2], 1000) not in rows)' "$export_file" "$(id_of 2)" 2>/dev/null
}
eventually has_balance
verdict "the new file has the balances" $?
