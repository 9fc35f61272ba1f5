# Sourced by the tests of the conservation proof. They prove a system that has only that law, so
# that the other functions of the ledger need not be verified again for each change.
cd "$scratch" || exit 2
cat >conserved.dol <<'DOL'
module conserved

use enr.accounts.{ LedgerError, LedgerReceipt, credits_conserved }
use enr.commands.LedgerEntry
use ledger.ledger.Ledger
use ledger.machine.apply

system Conserved {
    state ledger: Ledger

    law conservation() {
        credits_conserved(this.ledger.supply, this.ledger.total())
    }

    atomic fun run(entry: LedgerEntry) -> Result<LedgerReceipt, LedgerError> {
        apply(this.ledger, entry)
    }
}
DOL

# verdict [FILE LINE]: prints the verdict on the law, without that line of specs/ledger/FILE.
verdict() {
    rm -rf specs && cp -R "$srcdir/specs" specs && chmod -R u+w specs
    [ $# -eq 0 ] || sed -i "$2d" "specs/ledger/$1"
    dolc prove --fresh --all -W no-all -I specs conserved.dol 2>err |
        awk -F ': ' '/the law `conservation`/ { print $2 }'
}

# remove_each PATTERN: the proof must fail without any one line of the ledger that matches. A line
# that moves zero credits only opens an account, so the law holds without it.
remove_each() {
    (cd "$srcdir/specs/ledger" && grep -nE "$1" ./*.dol) | grep -v 'Credits::zero())$' >lines ||
        echo "not ok no line matches $1"
    while IFS=: read -r file line _; do
        case $(verdict "$file" "$line" </dev/null) in
        unknown | refuted) echo "ok the proof fails without $file:$line" ;;
        *) head -n 20 err; echo "not ok the proof fails without $file:$line" ;;
        esac
    done <lines
}
