# RUN: sh %s 2>&1
# The misuses of --root and --strict, and the listing of rules as errors. No file is left behind.
work=$(mktemp -d "${DOLC_TEST_WORK:-/tmp}/schema-XXXXXX") || exit 2
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
cat >bank.dol <<'DOL'
module bank
enum Kind { Debit, Credit }
system Bank {
    state balances: List<UInt32>
    law small { this.balances.len() < 10 }
}
DOL
for options in '--target c --root Kind' '--target json-schema --strict' \
    '--target json-schema --root Kin' '--target json-schema --strict --root Kind' \
    '--target json-schema --strict --root List<Kind>' '--target json-schema --deny schema-rule'; do
    echo "\$ dolc bank.dol $options"
    # shellcheck disable=SC2086
    dolc bank.dol $options
    echo "exit $?"
done
ls
