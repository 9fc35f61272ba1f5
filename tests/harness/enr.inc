# Sourced by tests that need more than specs/enr. $enr_corpus is a list of arguments for dolc: the
# modules of the source document, the ledger's state machine, the chaos scenarios, the
# configuration and the demonstration. Use it without quotes.
enr_files="enr demo.dol
    ledger/ledger.dol ledger/machine.dol ledger/inter_region.dol ledger/exchange.dol
    ledger/split_merge.dol ledger/redistribution.dol ledger/escrow.dol ledger/pool.dol
    ledger/batches.dol ledger/lease_table.dol mesh/formats.dol mesh/layout.dol
    chaos/scenarios.dol chaos/observation.dol chaos/checker.dol
    node/config.dol node/budget.dol gateway/config.dol memory/config.dol scheduler/config.dol
    scheduler/replication.dol files/config.dol jobs/config.dol
    inference/config.dol spirits/config.dol spirits/patterns.dol"
enr_corpus="-I $srcdir/specs"
for enr_file in $enr_files; do
    enr_corpus="$enr_corpus $srcdir/specs/$enr_file"
done

# copy_enr_corpus DIRECTORY: makes a writable copy of these files, laid out like specs/.
copy_enr_corpus() {
    mkdir -p "$1" && (cd "$srcdir/specs" && tar cf - $enr_files) | (cd "$1" && tar xf -) &&
        chmod -R u+w "$1"
}
