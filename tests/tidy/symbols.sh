# RUN
# NEEDS: nm ar
# The static libraries must not use names that a program may define. Every global name in them must
# begin with the prefix of their header, as in the shared libraries.
set -u
others() { # archive, prefix: the global names that do not begin with it
    nm -g --defined-only "$1" | awk 'NF == 3 { print $3 }' | grep -v "^$2"
}

check() { # archive, prefix
    [ -f "$builddir/.libs/$1" ] || { echo "ok $1 is not built"; return; }
    other=$(others "$builddir/.libs/$1" "$2")
    if [ -z "$other" ]; then
        echo "ok $1 defines only $2*"
    else
        echo "$other" | head -n 20
        echo "not ok $1 defines only $2*"
    fi
}
check libdolc.a dolc_
check libdol.a dol_
check libenr.a enr_

# The check itself must notice such a name.
echo 'int dol_one = 1; int two = 2; static int three = 3; int *dol_four(void) { return &three; }' >"$scratch/names.c"
${CC:-cc} -c "$scratch/names.c" -o "$scratch/names.o" && ar rc "$scratch/names.a" "$scratch/names.o"
found=$(others "$scratch/names.a" dol_)
[ "$found" = two ] && echo "ok a name without its prefix is found" ||
    echo "not ok a name without its prefix is found: $found"

# A program may define a function with the name of one in the C library that the compiler uses.
[ -f "$builddir/.libs/libdolc.a" ] || exit 0
cat >"$scratch/bind.c" <<'END'
#include <dolc.h>
#include <stdio.h>
int bind(int a, int b);
int lex(void);
int bind(int a, int b) { return a - b; }
int lex(void) { return 2; }
int main(void)
{
    Dolc *d = dolc_new();
    const char text[] = "module a\n\nfun one() -> UInt64 {\n    1\n}\n";
    dolc_add_source(d, "a.dol");
    dolc_set_text(d, "a.dol", text, sizeof text - 1);
    printf("%d %d\n", dolc_check(d), bind(3, lex()));
    dolc_free(d);
    return 0;
}
END
libs=$(sed -n 's/^Libs.private: //p' "$builddir/libdolc.pc")
# shellcheck disable=SC2086
${CC:-cc} -I"$srcdir/include" "$scratch/bind.c" "$builddir/.libs/libdolc.a" $libs \
    -o "$scratch/bind" && got=$(DOLC_STDLIB=$srcdir/stdlib "$scratch/bind")
if [ "$got" = "0 1" ]; then
    echo "ok a program with functions of the same names"
else
    echo "not ok a program with functions of the same names: $got"
fi
