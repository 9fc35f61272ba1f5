# RUN
# CHECKS: 5
# docs/dol/reference/builtins.md must be the output of `dolc explain builtins`, which is made from the table of
# built-in methods. So no method can be missing. --bless writes the file again.
set -u
page=$srcdir/docs/dol/reference/builtins.md
dolc explain builtins >"$scratch/page" || exit 1
[ "${DOLC_TEST_BLESS:-no}" = yes ] && cp "$scratch/page" "$page"
if diff "$page" "$scratch/page"; then
    echo "ok docs/dol/reference/builtins.md is up to date"
else
    echo "not ok docs/dol/reference/builtins.md is up to date: make check TESTS=docs/builtins.sh BLESS=1"
fi

# Every row of the table must be on the page, whatever section it belongs to.
sed -n 's/^BUILTIN([^"]*"\([a-z_]*\)".*/\1/p' "$srcdir/compiler/sema/builtin.def" | sort >"$scratch/rows"
sed -n 's/^\* `\([a-z_]*\)(.*/\1/p' "$page" | sort >"$scratch/shown"
if [ "$(wc -l <"$scratch/rows")" -gt 100 ] && diff "$scratch/rows" "$scratch/shown"; then
    echo "ok the page has every row of builtin.def"
else
    echo "not ok the page has every row of builtin.def"
fi

# `dolc explain` must find each method by its name, and by its name and type.
answers() { # text, arguments of explain
    text=$1
    shift
    if dolc explain "$@" | grep -qF "$text"; then
        echo "ok explain $*"
    else
        echo "not ok explain $*"
    fi
}
answers 'String.slice(UInt64, UInt64) -> String`: The part' slice
answers 'count **bytes**' String
answers 'Map.get(K)' Map.get
