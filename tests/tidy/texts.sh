# RUN
# BUILD: optimized
# NEEDS: python3
# Every text of a message must be in a golden, so that somebody has read it. unshown.txt lists the
# exceptions.
set -u
cd "$srcdir" || exit 2
if python3 tests/tidy/texts.py . >"$scratch/found" && [ ! -s "$scratch/found" ]; then
    echo "ok every text of a message is shown by a test"
else
    echo "not ok every text of a message is shown by a test"
    sed 's/^/  /' "$scratch/found"
fi

# The check itself must notice such a text.
mkdir -p "$scratch/compiler/source" "$scratch/tests/tidy" && : >"$scratch/tests/tidy/unshown.txt"
echo 'D(A, "E1", SEV_ERROR, "", "this is shown %s and this is not")' >"$scratch/compiler/source/diag.def"
: >"$scratch/compiler/source/elsewhere.def"
echo 'a.dol:1:1: error[E1]: this is shown 3' >"$scratch/tests/a.err"
found=$(python3 tests/tidy/texts.py "$scratch")
[ "$found" = 'compiler/source/diag.def: and this is not' ] && echo "ok a text that no test shows is found" ||
    echo "not ok a text that no test shows is found: $found"
