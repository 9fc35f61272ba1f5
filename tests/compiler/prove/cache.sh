# RUN
# CHECKS: 9
# Cached verdicts are reused only for unchanged code. A fake z3 counts its invocations and always
# returns unknown.
cd "$scratch" || exit 2
mkdir -p bin
printf '#!/bin/sh\necho >>"%s/asked"\ncat >/dev/null\necho unknown; echo values; echo done\n' \
    "$PWD" >bin/z3
chmod +x bin/z3
PATH="$PWD/bin:$PATH" XDG_CACHE_HOME="$PWD/cache"
export XDG_CACHE_HOME
rm -rf cache

write() { # LIMIT FACTOR OWED
    cat >kept.dol <<DOL
module kept @ 1.0.0

const LIMIT: Int64 = $1

gene Small {
    has n: Int64

    constraint small { this.n > 1 and this.n < LIMIT }
}

fun linear(n: Int64) -> Int64
    requires n > 0 and n < 100
{
    n + 1
}

fun cube(s: Small) -> Bool
    ensures result
{
    s.n * s.n * s.n != $2 * s.n
}

system Debt {
    state owed: Int64

    provides new(n: Int64) -> Self
        requires n > 0 and n < 8
    {
        Debt { owed: n }
    }

    law some { this.owed <= ${3:-10} }
}
DOL
}
step() { # NAME ASKED: whether the solver is asked, and whether the verdicts are those of a fresh run
    : >asked
    dolc prove --all kept.dol >out 2>err
    code=$?
    if [ -s asked ]; then was=yes; else was=no; fi
    dolc prove --fresh --all kept.dol >fresh.out 2>fresh.err
    [ $code -eq $? ] && cmp out fresh.out && cmp err fresh.err && [ $was = "$2" ] &&
        echo "ok $1" || { cat err; echo "not ok $1: exit $code, asked: $was"; }
}

write 1000 1001
step "a first run" yes
step "the same again" no
printf '\n// a comment\n' >>kept.dol
step "a comment" no
sed -i 's/n + 1/n + 2/; s/^const/\n\nconst/' kept.dol
step "another function" no
sed -i 's/n + 2/n - 9223372036854775800/' kept.dol
step "a fault in another function" no
write 1001 1001
step "a constant of a constraint" yes
write 1001 1003
step "the function itself" yes
write 1001 1003 6
step "a law about what a function creates" no
for file in cache/dolc/*; do
    sed -i '2s/^/7/' "$file"
done
step "damaged files" yes
