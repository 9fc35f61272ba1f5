# RUN
# CHECKS: 4
# NEEDS: nm ar
# The static libraries must not use names that a program may define. Every global name in them must
# begin with the prefix of their header, as in the shared libraries.
. "$(dirname "$0")/check.inc"
if grep -qsx "old_library=''" "$builddir/libdol.la"; then
    echo "the static libraries are disabled"
    exit 77
fi

unprefixed() { # archive, prefix
    nm -g --defined-only "$builddir/.libs/$1" >"$scratch/table"
    awk 'NF == 3 { print $3 }' "$scratch/table" >"$scratch/names"
    nonempty "$scratch/names"
    sed "/^$2/d" "$scratch/names"
}
check "libdolc.a defines only dolc_*" unprefixed libdolc.a dolc_
check "libdol.a defines only dol_*" unprefixed libdol.a dol_
check "libenr.a defines only enr_*" unprefixed libenr.a enr_

# A program may define a function with the name of one in the C library that the compiler uses.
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
clashes() {
    libs=$(sed -n 's/^Libs.private: //p' "$builddir/libdolc.pc")
    # shellcheck disable=SC2086
    ${CC:-cc} -Iinclude "$scratch/bind.c" "$builddir/.libs/libdolc.a" $libs -o "$scratch/bind" \
        2>"$scratch/errors" || { cat "$scratch/errors"; return 1; }
    got=$(DOLC_STDLIB=$srcdir/stdlib "$scratch/bind")
    [ "$got" = "0 1" ] || echo "the program prints: $got"
}
check "a program with functions of the same names" clashes
