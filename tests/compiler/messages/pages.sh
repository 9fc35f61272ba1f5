# RUN: sh %s
# LONG
# Prints the message of every failing example in docs/diagnostics/, as text.
set -u
. "$srcdir/tests/docs/pages.inc"
work=$(mktemp -d "${DOLC_TEST_WORK:-/tmp}/pages-XXXXXX") || exit 2
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
for page in "$srcdir"/docs/diagnostics/[EW]*.md; do
    extract "$page" 1 || continue
    # shellcheck disable=SC2046
    dolc $(command_of "$page") $(cat options) case 2>&1 |
        sed '/^[0-9]* errors*\(, [0-9]* warnings*\)*$/d; /^[0-9]* warnings*$/d; s|--> .*/stdlib/|--> stdlib/|'
done
