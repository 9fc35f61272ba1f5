# RUN
# CHECKS: 5
# docs/dol/how-to/testing.md: the first counterexample is as the page shows it, and the other examples behave as told.
set -u
cd "$scratch" || exit 2
page=$srcdir/docs/dol/how-to/testing.md
awk '/^```/ { if (on) { on = 0; close(name) } else { on = 1; name = "block" ++n } next }
    on { print >name }' "$page"

mv block1 seats.dol
dolc test seats.dol >out 2>err
[ $? -eq 1 ] && cat out err | diff block2 - && echo "ok the first counterexample" ||
    echo "not ok the first counterexample"
sed 's/^fun book(.*) -> Hall {/fun book(hall: Hall, people: UInt64) -> Hall\
    requires people <= hall.seats - hall.taken\
{/' seats.dol >required.dol
dolc test -q required.dol >out 2>&1 && [ ! -s out ] && echo "ok its second way out" ||
    echo "not ok its second way out: $(cat out)"
dolc test --save seats.dol >out 2>&1
grep -q '^    when book(Hall { seats: 0, taken: 0 }, 1)$' seats.dol && echo "ok it is saved" ||
    echo "not ok it is saved: $(cat seats.dol)"

mv block3 tills.dol
dolc test tills.dol >out 2>&1
[ "$(grep -c 'note: system.scan(' out)" -eq 2 ] && echo "ok a law is broken in two calls" ||
    echo "not ok a law is broken in two calls: $(cat out)"

mv block4 tickets.dol
dolc test -q tickets.dol >out 2>&1 && [ ! -s out ] && echo "ok written tests" ||
    echo "not ok written tests: $(cat out)"
