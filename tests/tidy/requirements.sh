# RUN
# BUILD: optimized
# NEEDS: python3
# Each of the 118 requirements must have one row, which names a test that exists.
cd "$srcdir" || exit 2
page=docs/internals/requirements.md
found=$(python3 tests/tidy/requirements.py "$page" 2>&1)
[ -z "$found" ] && echo "ok every requirement names a test" ||
    printf 'not ok every requirement names a test\n%s\n' "$found"
# The check itself must notice a dropped row and a missing test.
sed -e '/^| E1 |/d' -e 's/^| E2 |.*/| E2 | Text | Met | `tests\/gone.sh` |/' "$page" >"$scratch/page"
found=$(python3 tests/tidy/requirements.py "$scratch/page" | grep '^E[12]:')
[ "$found" = 'E1: the page has this row 0 times
E2: there is no test `tests/gone.sh`
E2: the row names no test' ] && echo "ok a dropped row and a missing test are found" ||
    echo "not ok a dropped row and a missing test are found: $found"
