# RUN
# CHECKS: 41
# SLOW-CHECKS: 10
# LONG
# Tests names that C, C++, macros or libc reserve, and declarations that would have the same C name.
# The output must be the same every time, and files whose content is the same must not be rewritten.
set -u
. "$srcdir/tests/harness/enr.inc"
here=$srcdir/tests/compiler/emit/c
. "$srcdir/tests/harness/targets.sh"
work=$scratch prefix=names

check() { # name, command...
    label=$1
    shift
    if "$@" >"$scratch/log" 2>&1; then echo "ok $prefix: $label"; else
        head -n 20 "$scratch/log"
        echo "not ok $prefix: $label"
    fi
}

dolc compile "$here/names/signal.dol" --target c --with-main -o "$scratch/c" || exit 1
compilers >"$scratch/compilers"
while read -r name command; do
    # shellcheck disable=SC2086
    build "$name" $command || continue
    got=$("$scratch/$name" signal.malloc '[1, 2]' signal.main '[3]' signal.exit '[]' | tr '\n' ' ')
    want='7 {"errno":3,"NULL":1,"int":-1,"template":"??/","linux":true,"union":7} true '
    check "$name" [ "$got" = "$want" ]
done <"$scratch/compilers"
if have g++; then
    # shellcheck disable=SC2086
    check C++ g++ -std=c++17 $warnings -I"$scratch/c" -I"$srcdir/runtime" -x c++ -fsyntax-only \
        "$scratch/c/signal_.h"
fi

# --- names that dolc adds to those of the program, and names of the runtime
for module in derived dol; do
    rm -rf "$scratch/c"
    dolc compile "$here/names/$module.dol" --target c --with-main -o "$scratch/c" || exit 1
    while read -r name command; do
        # shellcheck disable=SC2086
        build "$name" $command && check "$module: $name" true
    done <"$scratch/compilers"
done
first=$scratch/$(sed -n '1s/ .*//p' "$scratch/compilers")
check "dol: its functions" [ "$("$first" dol.context_new '[]')" = 3 ]

# --- the number of cases of an enumeration
dolc compile "$here/names/derived.dol" --target c -o "$scratch/counts" || exit 1
cat >"$scratch/counts.c" <<'EOF'
#include "derived.h"
_Static_assert(derived_E_case_count == 3, "with payloads");
_Static_assert(derived_Plain_case_count == 2, "without payloads");
_Static_assert(derived_Clashing_case_count == 0, "a case keeps its name");
_Static_assert(derived_Clashing_case_count_ == 1, "the count is renamed");
EOF
# shellcheck disable=SC2086
check "case counts" ${CC:-cc} -I"$scratch/counts" -I"$srcdir/runtime" -fsyntax-only "$scratch/counts.c"

# --- host functions with the same name in one table, and one that is named like its first member
mkdir "$scratch/hosts"
for module in one two; do
    printf 'module %s\n\nextern fun user() -> UInt64\nextern fun send(n: UInt64)\n' $module
    printf 'extern fun int() -> UInt64\nextern fun int_() -> UInt64\n'
    printf 'pub fun f() -> UInt64 {\n    send(1)\n    user() + int() + int_()\n}\n'
done | awk -v to="$scratch/hosts" '/^module/ { file = to "/" $2 ".dol" } { print >file }'
rm -rf "$scratch/c"
dolc compile "$scratch/hosts" --target c --single-file --with-main -o "$scratch/c" || exit 1
while read -r name command; do
    # shellcheck disable=SC2086
    build "$name" $command && check "hosts: $name" true
done <"$scratch/compilers"
check "hosts: members" grep -q '(\*two_send)(void' "$scratch"/c/*.h

# --- every macro that the compilers' headers define, as the name of a field, a case and a parameter
echo '#include <dol/dol.h>' >"$scratch/empty.c"
for command in "gcc -std=gnu11" "clang -std=gnu11" "g++ -std=gnu++17 -x c++" "${CC:-cc}"; do
    # shellcheck disable=SC2086
    $command -I"$srcdir/runtime" -E -dM "$scratch/empty.c" 2>/dev/null
done | sed -n 's/^#define \([A-Za-z][A-Za-z0-9_]*\).*/\1/p' | grep -vE '^(true|false|offsetof)$' |
    LC_ALL=C sort -u >"$scratch/macros"
awk 'BEGIN { print "module macros @ 1.0.0\n\ngene Fields {" } { print "    has " $1 ": UInt64" }
     END { print "}" }' "$scratch/macros" >"$scratch/macros.dol"
awk 'BEGIN { print "\ngene Cases {\n    type: enum {" } { print "        " $1 "(UInt64)," }
     END { print "    }\n}" }' "$scratch/macros" >>"$scratch/macros.dol"
awk 'NR <= 200 { print "\nfun f" NR "(" $1 ": UInt64) -> UInt64 {\n    " $1 " + 1\n}" }' \
    "$scratch/macros" >>"$scratch/macros.dol"
rm -rf "$scratch/c"
dolc compile "$scratch/macros.dol" --target c -o "$scratch/c" >"$scratch/log" 2>&1 ||
    { head -n 20 "$scratch/log"; echo "not ok names: macros"; }
for command in "${CC:-cc} -std=c11" "gcc -std=gnu11" "g++ -std=gnu++17 -x c++"; do
    have "${command%% *}" || continue
    # shellcheck disable=SC2086
    check "$(wc -l <"$scratch/macros" | tr -d ' ') macros: $command" $command -I"$scratch/c" \
        -I"$srcdir/runtime" -fsyntax-only "$scratch/c/macros.h"
done

# --- two declarations with the same C name
mkdir "$scratch/clash"
printf 'module a.b\n\nfun c_d() -> UInt64 {\n    1\n}\n' >"$scratch/clash/one.dol"
printf 'module a\n\nfun b_c_d() -> UInt64 {\n    2\n}\n' >"$scratch/clash/two.dol"
dolc compile "$scratch/clash" --target c -o "$scratch/none" >"$scratch/clash.log" 2>&1
check "a clash is an error" grep -q 'error\[E0860\]: .*a_b_c_d' "$scratch/clash.log"
check "a clash writes nothing" [ ! -e "$scratch/none" ]
printf 'module a_b\n\nfun f() -> UInt64 {\n    1\n}\n' >"$scratch/clash/one.dol"
printf 'module a.b\n\nfun g() -> UInt64 {\n    2\n}\n' >"$scratch/clash/two.dol"
dolc compile "$scratch/clash" --target c -o "$scratch/none" >"$scratch/clash.log" 2>&1
check "two modules of one name" grep -q 'error\[E0860\]: .*a_b.* would both be' "$scratch/clash.log"
printf 'module Foo\n\nfun f() -> UInt64 {\n    1\n}\n' >"$scratch/clash/one.dol"
printf 'module foo\n\nfun g() -> UInt64 {\n    2\n}\n' >"$scratch/clash/two.dol"
dolc compile "$scratch/clash" --target c -o "$scratch/case" || exit 1
printf '#include "Foo.h"\n#include "foo.h"\nvoid *f[] = {(void *)Foo_f, (void *)foo_g};\n' \
    >"$scratch/case.c"
# shellcheck disable=SC2086
check "modules that differ in case" ${CC:-cc} -I"$scratch/case" -I"$srcdir/runtime" \
    -fsyntax-only "$scratch/case.c"

# --- the same for every kind of name: the error, and a module that has both names
while IFS='|' read -r label cname text; do
    printf 'module m\n\n%b\n' "$text" >"$scratch/pair.dol"
    dolc compile "$scratch/pair.dol" --target c -o "$scratch/none" >"$scratch/pair.log" 2>&1
    check "clash of $label" grep -q "error\[E0860\]: .* would both be '$cname' in C" "$scratch/pair.log"
done <<'EOF'
types|m_G_s|gene G {\n    has s is enum { A, B }\n}\ngene G_s {\n    has x: Int8\n}
a generic type|m_G_Int8|gene G<T> {\n    has x: T\n}\ngene G_Int8 {\n    has x: G<Int8>\n}
tuples|dol_Tuple_m_A_m_B_m_A|gene A {\n    has x: Int8\n}\ngene A_m_B {\n    has x: Int8\n}\ngene B_m_A {\n    has x: Int8\n}\nfun f(x: (A_m_B, A), y: (A, B_m_A)) -> Int8 {\n    x.0.x + y.0.x\n}
maps|dol_Map_m_A_m_B_m_A|gene A {\n    has x: Int8\n}\ngene A_m_B {\n    has x: Int8\n}\ngene B_m_A {\n    has x: Int8\n}\nfun f(x: Map<A_m_B, A>, y: Map<A, B_m_A>) -> UInt64 {\n    x.len() + y.len()\n}
a case and a type|m_G_A|gene G {\n    type: enum { A, B }\n}\ngene G_A {\n    has x: Int8\n}
cases|m_G_int_|gene G {\n    type: enum { int, int_ }\n}
fields|int_|gene G {\n    has int: Int8\n    has int_: Int8\n}
fields of a case|int_|gene G {\n    type: enum { A { int: Int8, int_: Int8 }, B }\n}
fields of a state|int_|system S {\n    state int: Int8\n    state int_: Int8\n}
methods|m_G_f|gene G {\n    has x: Int8\n    fun f() -> Int8 {\n        this.x\n    }\n}\nfun G_f() -> Int8 {\n    1\n}
constants|m_G_K|gene G {\n    has x: Int8\n    const K: Int8 = 1\n}\nconst G_K: Int8 = 2
host functions|m_G_f|gene G {\n    has x: Int8\n    fun f() -> Int8 {\n        this.x\n    }\n}\nextern fun G_f() -> Int8
members of a host table|m_user|extern fun user() -> Int8\nextern fun m_user() -> Int8
methods of a trait|int_|trait T {\n    is int() -> Int8\n    is int_() -> Int8\n}
EOF
printf 'module time\n\nfun f() -> UInt64 {\n    1\n}\n' >"$scratch/clash/one.dol"
printf 'module time_\n\nfun g() -> UInt64 {\n    2\n}\n' >"$scratch/clash/two.dol"
dolc compile "$scratch/clash" --target c -o "$scratch/none" >"$scratch/clash.log" 2>&1
check "two modules in one file" grep -q "error\[E0860\]: .* would both be 'time_'" "$scratch/clash.log"

# --- variables whose names would collide are renamed
cat >"$scratch/variables.dol" <<'EOF'
module variables

extern fun ask(int: Int8, int_: Int8, user: Int8, user_: Int8) -> Int8

gene G {
    has f: fun(Int8) -> Int8

    fun sum(self_: Int8, self: Int8, ctx: Int8, ctx_: Int8) -> Int8 {
        (this.f)(self) + self_ + ctx + ctx_
    }
}

fun g(int: Int8, int_: Int8) -> Int8 {
    G { f: |x| x + int * int_ }.sum(1, 2, 3, 4)
}
EOF
rm -rf "$scratch/c"
dolc compile "$scratch/variables.dol" --target c --with-main -o "$scratch/c" || exit 1
while read -r name command; do
    # shellcheck disable=SC2086
    build "$name" $command &&
        check "variables: $name" [ "$("$scratch/$name" variables.g '[5, 6]')" = 40 ]
done <"$scratch/compilers"

# --- the same output from another directory
copy_enr_corpus "$scratch/enr" && copy_enr_corpus "$scratch/elsewhere/specs" || exit 2
dolc compile "$scratch/elsewhere/specs" --target c -o "$scratch/first" || exit 1
(cd "$scratch" && dolc compile enr --target c -o second) || exit 1
check "deterministic" diff -r "$scratch/first" "$scratch/second"

# --- dependencies for make
dolc compile "$here/names/signal.dol" --target c -MD -o "$scratch/deps" || exit 1
check "-MD names outputs and inputs" awk '/signal_[.]c:/ { out = 1 } out && /signal[.]dol/ { found = 1 }
    END { exit !found }' "$scratch/deps/dolc.d"

# --- a new field in one module changes only the files of that module
sed 's/^    has role: NodeRole$/&\n    has nickname: String = "none"/' "$srcdir/specs/node/config.dol" \
    >"$scratch/enr/node/config.dol"
find "$scratch/second" -type f -exec touch -d '2001-01-01' {} +
dolc compile "$scratch/enr" --target c -o "$scratch/second" || exit 1
changed=$(cd "$scratch/second" && find . -type f -newermt '2002-01-01' | sort | tr '\n' ' ')
check "one field changes one module: $changed" [ "$changed" = "./node/config.c ./node/config.h " ]

# --- a program in one file has the name of the module that was given first
for first in derived signal; do
    rest=$(echo derived signal | sed "s/$first//")
    # shellcheck disable=SC2086
    dolc compile "$here/names/$first.dol" $(printf "$here/names/%s.dol" $rest) --target c \
        --single-file -o "$scratch/$first" >"$scratch/log" 2>&1
    check "one file after $first" test -f "$scratch/$first"/$first*.c
done
