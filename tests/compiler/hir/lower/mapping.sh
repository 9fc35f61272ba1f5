#!/bin/sh
# RUN
# CHECKS: 21
# Tests the rows of the document's section 10.1, "DOL to HIR translation". The document names the
# nodes of another compiler, and the right column contains their counterparts here.
set -u
. "$srcdir/tests/harness/enr.inc"
cd "$srcdir/tests/compiler/hir/lower" || exit 2
dolc dump --stage hir --after layout mapping.dol >"$scratch/hir" || exit 1

row() { # construct, what must be in the dump
    if grep -qF -- "$2" "$scratch/hir"; then
        echo "ok $1"
    else
        echo "not ok $1: no '$2'"
    fi
}
row 'module' 'module enr.core [requested, version "0.1.0"'
row 'gene' 'record enr.core.Credits [gene, pub, module "enr.core"] {'
row 'gene with an enum' 'variant enr.core.Event.kind [pub, module "enr.core"] {'
row 'trait' 'trait enr.core.Calculator [module "enr.core"] {'
row 'trait item' '    signature "is calculate(events: List<Event>) -> Credits"'
row 'has' '    amount: u64'
row 'constraint' 'constraint bounded of enr.core.Credits [holds @enr.core.Credits.bounded] {'
row 'constraint condition' '    conjunct "this.amount <= 1_000" at "amount"'
row 'constraint expression' '    return (this.amount <= 1000u64)'
row 'fun' 'fun free enr.core.calculate(events: list<enr.core.Event>) -> enr.core.Credits ['
row 'system' 'system enr.core.StandardCalculator of enr.core.StandardCalculator'
row 'system state' '    last: enr.core.Credits'
row 'system impl' '    trait "enr.core.Calculator"'
row 'system method' '    method @enr.core.StandardCalculator.calculate'
row 'match' '        switch event.kind {'
row 'match arm' '            case NodeFailure {'
row 'for' '    range L1 i: u64 in 0u64 .. list_len(events) {'
row 'if' '                if (event.credits.amount > 0u64) {'
row 'else' '                } else {'
row 'sentence' '    sentence "enr.core.Event: event is logged"'

# Each constraint and each condition of a field in the specs becomes a check, and nothing else does.
copy_enr_corpus "$scratch/specs" || exit 2
awk '/^module / { module = $2 } /^gene / { gene = $2 }
    /^    constraint / { print $2 " of " module "." gene }
    /^    has .* where / { sub(":", "", $2); print $2 " of " module "." gene }' \
    "$scratch"/specs/*.dol "$scratch"/specs/*/*.dol | sort >"$scratch/written"
dolc dump --stage hir "$scratch/specs" |
    sed -nE 's/^constraint ([^ ]+ of (enr|ledger|chaos|node|gateway|memory|scheduler|spirits|files|jobs|inference|demo)\.[^ ]+) \[.*holds @.*/\1/p' | sort >"$scratch/checks"
if [ -s "$scratch/written" ] && diff "$scratch/written" "$scratch/checks"; then
    echo "ok no constraint is lost"
else
    echo "not ok no constraint is lost"
fi
