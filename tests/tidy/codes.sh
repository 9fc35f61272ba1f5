# RUN
# BUILD: optimized
# Every diagnostic must have a page, and a test must show it. The test can be the example on the
# page, or a golden or script that contains its code.
set -u
cd "$srcdir" || exit 2
find tests -type f ! -path '*/corpus/*' \( -name '*.err' -o -name '*.out' -o -name '*.sh' -o -name '*.c' \
    -o -name '*.txt' -o -name '*.py' \) -exec cat {} + >"$scratch/all"

# Tests cannot show these: they need gigabytes of memory, depend on what is installed, or are faults
# of dolc.
untestable="E0110 E0871 E0872 E0875 E0909 E0980"

# without TABLE: stores the codes of the table that have no page in `pages`, and those without a
# test in `tests`.
without() {
    pages= tests=
    for code in $(sed -n 's/^D([A-Z0-9_]*, "\([EW][0-9]*\)".*/\1/p' "$1"); do
        page=docs/diagnostics/$code.md
        [ -f "$page" ] || pages="$pages $code"
        [ ! -f "$page" ] || grep -q '<!-- no example: ' "$page" || continue
        case " $untestable " in *" $code "*) continue ;; esac
        grep -q "$code" "$scratch/all" || tests="$tests $code"
    done
}

verdict() { # name; codes
    if [ -z "$2" ]; then echo "ok $1"; else echo "not ok $1, but not:$2"; fi
}
without compiler/source/diag.def
verdict "every diagnostic has a page" "$pages"
verdict "every diagnostic has a test" "$tests"

# The check itself must notice a missing page and test.
new=E$((9000 + 998))
printf 'D(NEW, "%s", SEV_ERROR, "", "new")\n' "$new" >"$scratch/new.def"
without "$scratch/new.def"
[ "$pages$tests" = " $new $new" ] && echo "ok a diagnostic without page and test is found" ||
    echo "not ok a diagnostic without page and test is found:$pages$tests"
