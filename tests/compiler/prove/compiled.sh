# RUN
# CHECKS: 3
# NEEDS: cc
# A counterexample must also trap in compiled C. A mismatch or a missing C compiler is reported.
cd "$scratch" || exit 2
[ -f "$builddir/.libs/libdol.a" ] || { echo "no static libdol"; exit 77; }
cat >till.dol <<'DOL'
module till @ 1.0.0

system Till {
    state coins: UInt8 = 0

    fun put() {
        this.coins += 1
    }
}

fun half(n: Int32) -> Int32 {
    100 / n
}
DOL
told() { # NAME TEXT: whether the messages have the text
    grep -q "$2" err && echo "ok $1" || { cat err; echo "not ok $1"; }
}
dolc prove --fresh till.dol 2>err
told "the same in C" '5 properties\|refuted'
grep -q 'note: counterexamples were replayed' err && echo "not ok nothing is said if C agrees"

CC=false dolc prove --fresh till.dol 2>err
told "without a compiler" 'replayed only in the evaluator'

# A fake C compiler, whose programs report that no call trapped.
printf '#!/bin/sh\nprintf "#!/bin/sh\\necho fine\\necho fine\\n" >replay\nchmod +x replay\n' >liar
chmod +x liar
CC="$PWD/liar" dolc prove --fresh till.dol 2>err
[ $? -eq 4 ] || echo "not ok the exit code of what is unknown"
told "C that disagrees" 'compiled C does not reproduce'
