# RUN
# CHECKS: 8
# NEEDS: gcc objdump nm
# Checks the outputs of `--target native`: objects, assembly, bitcode, textual IR, shared libraries,
# headers and -g line information. Also checks the error for an unknown architecture.
set -u
. "$srcdir/tests/harness/native.sh"
reason=$(native_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
cd "$scratch" || exit 2
cat >shop.dol <<'END'
module shop @ 1.0.0

pub gene Item {
    has price: UInt64
    constraint cheap { price < 100 }
}

pub fun total(items: List<Item>, rebate: UInt64) -> UInt64 {
    mut sum: UInt64 = 0
    for item in items {
        sum += item.price
    }
    sum - rebate
}
END
cat >main.c <<'END'
#include "shop.h"
#include <stdio.h>

static void body(dol_Context *ctx, void *data)
{
    shop_Item items[] = {{5}, {7}, {100}};
    dol_List_shop_Item list = {items, 3, 0};
    printf("%d %d\n", shop_Item_valid(ctx, &items[0]), shop_Item_valid(ctx, &items[2]));
    dol_String broken = shop_Item_violations(ctx, &items[2]).data[0].constraint;
    printf("%.*s\n", (int)broken.len, broken.data);
    printf("%llu\n", (unsigned long long)shop_total(ctx, list, *(uint64_t *)data));
}

int main(void)
{
    dol_Context *ctx = dol_context_new(NULL);
    uint64_t rebates[] = {12, 113};
    for (int i = 0; i < 2; i++)
        if (!dol_call(ctx, NULL, body, &rebates[i]))
            printf("%s at %s\n", dol_error(ctx)->name, dol_error(ctx)->at);
    dol_context_free(ctx);
    return 0;
}
END
verdict() { # name; the last command tells
    if [ $? -eq 0 ]; then echo "ok $1"; else echo "not ok $1"; fi
}
make_all() {
    for file in shop.o shop.s shop.bc shop.ll libshop.so; do
        dolc compile shop.dol --target native -o "out/$file" || return 1
    done
}
mkdir -p out
make_all
verdict "every kind of file is written"
file_starts() { [ "$(head -c "$2" "out/$1" | od -An -c | tr -d ' \n')" = "$3" ]; }
file_starts shop.o 4 '177ELF' && file_starts shop.bc 2 'BC' && grep -q '^shop_total:' out/shop.s &&
    grep -q '^define .*@shop_total(' out/shop.ll && [ ! -e out/libshop.so.o ]
verdict "they hold what their names say"
nm -D out/libshop.so | grep -q ' T shop_total$'
verdict "the shared library exports the functions"

dolc compile shop.dol --target native --emit h -o made/shop.o
printf '1 0\ncheap\n100\n1 0\ncheap\noverflow at shop.dol:13:5\n' >wanted
${CC:-gcc} -std=c11 -Wall -Werror -Imade -I"$srcdir/runtime" -o program main.c made/shop.o \
    "$builddir/.libs/libdol.a" -lm && ./program >got && diff wanted got
verdict "a C program uses the header and the object"

dolc compile shop.dol --target native -g -O0 -o debug.o
objdump --dwarf=decodedline debug.o 2>/dev/null | grep -q 'shop\.dol *11 '
verdict "-g leads to the lines of the .dol"
for name in items sum rebate price List\<shop.Item\>; do
    objdump --dwarf=info debug.o 2>/dev/null | grep -q "DW_AT_name.*: $name *$" || echo "$name is missing"
done >missing
[ ! -s missing ]
verdict "-g tells where variables are, and their types"
cat missing

dolc compile shop.dol --target native --triple i386-linux-gnu -o out/short.s &&
    mv out/short.s short.s &&
    dolc compile shop.dol --target native --triple i386-pc-linux-gnu -o out/short.s &&
    cmp -s short.s out/short.s
verdict "a triple without a vendor names the same system"

dolc compile shop.dol --target native --triple sparc-sun-solaris -o out/none.o 2>message
[ $? -eq 1 ] && grep -q "E0876.*'sparc-sun-solaris'" message && [ ! -e out/none.o ]
verdict "a machine without native code is an error"
