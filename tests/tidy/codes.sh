# RUN
# CHECKS: 2
# BUILD: optimized
# Every diagnostic must have a page, and a test must show it. The test can be the example on the
# page, or a golden or script that contains its code.
. "$(dirname "$0")/check.inc"

# Tests cannot show these: they need gigabytes of memory, depend on what is installed, or are faults
# of dolc.
untestable="E0110 E0871 E0872 E0875 E0909 E0980"

list_codes() {
    sed -n 's/^D([A-Z0-9_]*, *"\([EW][0-9]*\)".*/\1/p' compiler/source/diag.def >"$scratch/codes"
    nonempty "$scratch/codes"
}

without_page() {
    list_codes
    while read -r code; do
        [ -f "docs/diagnostics/$code.md" ] || echo "$code"
    done <"$scratch/codes"
}

without_test() {
    list_codes
    # The style checks name codes without showing them.
    find tests -type f ! -path '*/corpus/*' ! -path 'tests/tidy/*' \( -name '*.err' \
        -o -name '*.out' -o -name '*.sh' -o -name '*.c' -o -name '*.txt' -o -name '*.py' \) \
        -exec cat {} + >"$scratch/tests"
    while read -r code; do
        page=docs/diagnostics/$code.md
        [ ! -f "$page" ] || grep -q '<!-- no example: ' "$page" || continue
        case " $untestable " in *" $code "*) continue ;; esac
        grep -q "$code" "$scratch/tests" || echo "$code"
    done <"$scratch/codes"
}

check "every diagnostic has a page" without_page
check "every diagnostic has a test" without_test
