# RUN
# CHECKS: 161
# LONG
# NEEDS: python3
# Every kind of change between two versions must be reported exactly once, with those whom it
# breaks, unless the author has announced it.
python3 "$srcdir/tests/compiler/breaking/changes.py" dolc "$srcdir/tests/compiler/breaking/changes.txt" "$scratch" ||
    echo "not ok changes.py ended early"
python3 "$srcdir/tests/compiler/breaking/changes.py" dolc "$srcdir/tests/compiler/breaking/meaning.txt" "$scratch" ||
    echo "not ok changes.py ended early in meaning.txt"
python3 "$srcdir/tests/compiler/breaking/changes.py" dolc "$srcdir/tests/compiler/breaking/indirect.txt" "$scratch" ||
    echo "not ok changes.py ended early in indirect.txt"
cd "$scratch" || exit 2
printf 'module m @ 1.2.0\n' >new.dol
printf 'module m @ 1.1.0\n' >old.dol
dolc breaking new.dol old.dol 2>err; [ $? -eq 1 ] && grep -q 'old.dol:1:12: error\[E0952\]' err &&
    echo "ok a version that goes back" || echo "not ok a version that goes back"
dolc breaking old.dol 2>err; [ $? -eq 2 ] && grep -q 'needs two' err && echo "ok one is too few" ||
    echo "not ok one is too few"
dolc breaking old.dol missing.dol 2>err; [ $? -eq 2 ] && grep -q 'missing.dol' err &&
    echo "ok a file that is not there" || echo "not ok a file that is not there"
dolc breaking "$srcdir/specs" "$srcdir/specs" && echo "ok ENR breaks nothing of ENR" ||
    echo "not ok ENR breaks nothing of ENR"
