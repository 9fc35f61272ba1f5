# Sourced by scripts that compare the diagnostics of .dol files with marks in these files.
# `//~ CODE…` at the end of a line names the codes that `dolc check` must report there, one for each
# diagnostic. There must be no other diagnostics.
check_marked() { # directory below tests/compiler/
    cd "$srcdir/tests/compiler/$1" || exit 2
    for file in *.dol; do
        sed -n '/\/\/~ /=' "$file" | while read -r n; do
            for code in $(sed -n "${n}s/.*\/\/~ //p" "$file"); do
                echo "$n $code"
            done
        done | LC_ALL=C sort >"$scratch/want"
        dolc check --format github "$file" >"$scratch/out" 2>&1
        sed -n 's/^::[a-z]* .*line=\([0-9]*\),.*title=\(dolc \)*\([EW][0-9]*\).*/\1 \3/p' "$scratch/out" |
            LC_ALL=C sort >"$scratch/got"
        if diff "$scratch/want" "$scratch/got" >"$scratch/diff"; then
            echo "ok $file"
        else
            echo "not ok $file"
            sed 's/^/  /' "$scratch/diff"
        fi
    done
}
