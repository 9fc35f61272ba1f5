/* IR versions of the inline functions in libdol's headers (runtime/dol/dol.h, dol_num.h). Each is
   emitted as an internal function on first use, so that the optimiser can inline it. The struct
   types are defined in emit.c.

   A size_t argument to libdol is passed as `ptr`. This works because every architecture passes the
   two types in the same way, and `inttoptr` converts to the right width. Similarly, a dol_List is
   passed as separate arguments, one per member. */
#include "emit/llvm/llvm.h"

#include <string.h>

typedef struct Helper {
    const char *name;
    const char *symbol, *declaration; /* the libdol function that it calls, or NULL */
    const char *text;
    const char *uses; /* another helper that it calls, or NULL */
} Helper;

#define TREE_RUN "declare void @dol_tree_run(ptr sret(%Run), ptr, i64, i64, ptr)"

/* clang-format off */
static const Helper helpers[] = {
    /* dol_get: returns the address of item `index` of a list. The list is stored either as a flat
       array or, if cap == 1, as a tree. */
    {"get", "dol_tree_run", TREE_RUN,
     "define internal ptr @dol.get(ptr %list, i64 %index, i64 %size) #1 {\n"
     "  %cap.at = getelementptr %List, ptr %list, i64 0, i32 2\n"
     "  %cap = load i32, ptr %cap.at\n"
     "  %tree = icmp eq i32 %cap, 1\n"
     "  br i1 %tree, label %slow, label %fast\n"
     "fast:\n"
     "  %data = load ptr, ptr %list\n"
     "  %bytes = mul i64 %index, %size\n"
     "  %item = getelementptr i8, ptr %data, i64 %bytes\n"
     "  ret ptr %item\n"
     "slow:\n"
     "  %far = call ptr @dol.get_far(ptr %list, i64 %index, i64 %size)\n"
     "  ret ptr %far\n"
     "}\n"
     "define internal ptr @dol.get_far(ptr %list, i64 %index, i64 %size) cold noinline #0 {\n"
     "  %run = alloca %Run\n"
     "  %rest.at = getelementptr %List, ptr %list, i64 0, i32 1\n"
     "  %data = load ptr, ptr %list\n"
     "  %rest = load i64, ptr %rest.at\n"
     "  %bytes.each = inttoptr i64 %size to ptr\n"
     "  call void @dol_tree_run(ptr sret(%Run) %run, ptr %data, i64 %rest, i64 %index, "
     "ptr %bytes.each)\n"
     "  %from.at = getelementptr %Run, ptr %run, i64 0, i32 1\n"
     "  %items = load ptr, ptr %run\n"
     "  %from = load i64, ptr %from.at\n"
     "  %n = sub i64 %index, %from\n"
     "  %bytes = mul i64 %n, %size\n"
     "  %item = getelementptr i8, ptr %items, i64 %bytes\n"
     "  ret ptr %item\n"
     "}\n", NULL},
    /* dol_run_from: finds the run of contiguous items that contains item `from`. Returns a base
       address, such that base[i] is item i for every i in the run. Also lowers *end to the end of
       the run, if the run ends first. */
    {"run", "dol_tree_run", TREE_RUN,
     "define internal ptr @dol.run(ptr %list, i64 %from, ptr %end, i64 %size) #1 {\n"
     "  %cap.at = getelementptr %List, ptr %list, i64 0, i32 2\n"
     "  %cap = load i32, ptr %cap.at\n"
     "  %tree = icmp eq i32 %cap, 1\n"
     "  br i1 %tree, label %slow, label %fast\n"
     "fast:\n"
     "  %data = load ptr, ptr %list\n"
     "  ret ptr %data\n"
     "slow:\n"
     "  %far = call ptr @dol.run_far(ptr %list, i64 %from, ptr %end, i64 %size)\n"
     "  ret ptr %far\n"
     "}\n"
     "define internal ptr @dol.run_far(ptr %list, i64 %from, ptr %end, i64 %size) "
     "cold noinline #0 {\n"
     "  %run = alloca %Run\n"
     "  %len.at = getelementptr %List, ptr %list, i64 0, i32 1\n"
     "  %len = load i32, ptr %len.at\n"
     "  %wide = zext i32 %len to i64\n"
     "  %inside = icmp ult i64 %from, %wide\n"
     "  br i1 %inside, label %look, label %none\n"
     "none:\n"
     "  ret ptr %list\n"
     "look:\n"
     "  %data = load ptr, ptr %list\n"
     "  %rest = load i64, ptr %len.at\n"
     "  %bytes.each = inttoptr i64 %size to ptr\n"
     "  call void @dol_tree_run(ptr sret(%Run) %run, ptr %data, i64 %rest, i64 %from, "
     "ptr %bytes.each)\n"
     "  %first.at = getelementptr %Run, ptr %run, i64 0, i32 1\n"
     "  %last.at = getelementptr %Run, ptr %run, i64 0, i32 2\n"
     "  %items = load ptr, ptr %run\n"
     "  %first = load i64, ptr %first.at\n"
     "  %last = load i64, ptr %last.at\n"
     "  %before = load i64, ptr %end\n"
     "  %short = icmp ult i64 %last, %before\n"
     "  %least = select i1 %short, i64 %last, i64 %before\n"
     "  store i64 %least, ptr %end\n"
     "  %bytes = mul i64 %first, %size\n"
     "  %back = sub i64 0, %bytes\n"
     "  %base = getelementptr i8, ptr %items, i64 %back\n"
     "  ret ptr %base\n"
     "}\n", NULL},
    /* dol_block_is_fresh: whether a memory block is recent enough to be modified in place without
       an undo record. That is the case if the serial number in its header is at least
       ctx->floor. */
    {"fresh", NULL, NULL,
     "define internal i1 @dol.fresh(ptr %ctx, ptr %data) #1 {\n"
     "  %serial.at = getelementptr i8, ptr %data, i64 -8\n"
     "  %serial = load i64, ptr %serial.at\n"
     "  %floor.at = getelementptr %Context, ptr %ctx, i64 0, i32 1\n"
     "  %floor = load i64, ptr %floor.at\n"
     "  %fresh = icmp uge i64 %serial, %floor\n"
     "  ret i1 %fresh\n"
     "}\n", NULL},
    /* dol_list_change: returns the address of an item for writing, copying shared storage first. */
    {"change", "dol_list_touch", "declare ptr @dol_list_touch(ptr, ptr, i64, ptr)",
     "define internal ptr @dol.change(ptr %ctx, ptr %list, i64 %index, i64 %size) #1 {\n"
     "  %cap.at = getelementptr %List, ptr %list, i64 0, i32 2\n"
     "  %cap = load i32, ptr %cap.at\n"
     "  %block = icmp ugt i32 %cap, 1\n"
     "  br i1 %block, label %look, label %slow\n"
     "look:\n"
     "  %data = load ptr, ptr %list\n"
     "  %fresh = call i1 @dol.fresh(ptr %ctx, ptr %data)\n"
     "  br i1 %fresh, label %fast, label %slow\n"
     "fast:\n"
     "  %bytes = mul i64 %index, %size\n"
     "  %item = getelementptr i8, ptr %data, i64 %bytes\n"
     "  ret ptr %item\n"
     "slow:\n"
     "  %bytes.each = inttoptr i64 %size to ptr\n"
     "  %touched = call ptr @dol_list_touch(ptr %ctx, ptr %list, i64 %index, ptr %bytes.each)\n"
     "  ret ptr %touched\n"
     "}\n", "fresh"},
    /* dol_list_add: appends an uninitialised element and returns its address. */
    {"add", "dol_list_add_slow", "declare ptr @dol_list_add_slow(ptr, ptr, ptr)",
     "define internal ptr @dol.add(ptr %ctx, ptr %list, i64 %size) #1 {\n"
     "  %len.at = getelementptr %List, ptr %list, i64 0, i32 1\n"
     "  %cap.at = getelementptr %List, ptr %list, i64 0, i32 2\n"
     "  %len = load i32, ptr %len.at\n"
     "  %cap = load i32, ptr %cap.at\n"
     "  %room = icmp ult i32 %len, %cap\n"
     "  br i1 %room, label %look, label %slow\n"
     "look:\n"
     "  %data = load ptr, ptr %list\n"
     "  %fresh = call i1 @dol.fresh(ptr %ctx, ptr %data)\n"
     "  br i1 %fresh, label %fast, label %slow\n"
     "fast:\n"
     "  %wide = zext i32 %len to i64\n"
     "  %bytes = mul i64 %wide, %size\n"
     "  %item = getelementptr i8, ptr %data, i64 %bytes\n"
     "  %more = add i32 %len, 1\n"
     "  store i32 %more, ptr %len.at\n"
     "  ret ptr %item\n"
     "slow:\n"
     "  %bytes.each = inttoptr i64 %size to ptr\n"
     "  %added = call ptr @dol_list_add_slow(ptr %ctx, ptr %list, ptr %bytes.each)\n"
     "  ret ptr %added\n"
     "}\n", "fresh"},
    {"alloc", "dol_alloc_slow", "declare ptr @dol_alloc_slow(ptr, ptr)",
     "define internal ptr @dol.alloc(ptr %ctx, i64 %size) #1 {\n"
     "  %next.at = getelementptr %Context, ptr %ctx, i64 0, i32 2\n"
     "  %end.at = getelementptr %Context, ptr %ctx, i64 0, i32 3\n"
     "  %block = load ptr, ptr %next.at\n"
     "  %last = load ptr, ptr %end.at\n"
     "  %next = ptrtoint ptr %block to i64\n"
     "  %end = ptrtoint ptr %last to i64\n"
     "  %free = sub i64 %end, %next\n"
     "  %up = add i64 %size, 7\n"
     "  %need = and i64 %up, -8\n"
     "  %fits = icmp uge i64 %free, %need\n"
     "  br i1 %fits, label %fast, label %slow\n"
     "fast:\n"
     "  %after = getelementptr i8, ptr %block, i64 %need\n"
     "  store ptr %after, ptr %next.at\n"
     "  ret ptr %block\n"
     "slow:\n"
     "  %bytes = inttoptr i64 %size to ptr\n"
     "  %new = call ptr @dol_alloc_slow(ptr %ctx, ptr %bytes)\n"
     "  ret ptr %new\n"
     "}\n", NULL},
    /* dol_enter: checks the call depth. 19 is DOL_TRAP_DEPTH, which emit.c asserts. */
    {"enter", "dol_trap", "declare void @dol_trap(ptr, i32, ptr) cold noreturn",
     "define internal void @dol.enter(ptr %ctx, ptr %at) #1 {\n"
     "  %depth.at = getelementptr %Context, ptr %ctx, i64 0, i32 5\n"
     "  %limit.at = getelementptr %Context, ptr %ctx, i64 0, i32 6\n"
     "  %depth = load i32, ptr %depth.at\n"
     "  %limit = load i32, ptr %limit.at\n"
     "  %more = add i32 %depth, 1\n"
     "  store i32 %more, ptr %depth.at\n"
     "  %deep = icmp ugt i32 %more, %limit\n"
     "  br i1 %deep, label %bad, label %good\n"
     "good:\n"
     "  ret void\n"
     "bad:\n"
     "  call void @dol_trap(ptr %ctx, i32 19, ptr %at)\n"
     "  unreachable\n"
     "}\n", NULL},
    /* Used by ll_count: subtracts one step from the step budget. 18 is DOL_TRAP_STEPS, as asserted
       in entry.c. */
    {"count", "dol_trap", "declare void @dol_trap(ptr, i32, ptr) cold noreturn",
     "define internal void @dol.count(ptr %ctx, ptr %at) #1 {\n"
     "  %left = load i64, ptr @dol.left\n"
     "  %less = sub i64 %left, 1\n"
     "  store i64 %less, ptr @dol.left\n"
     "  %over = icmp slt i64 %less, 0\n"
     "  br i1 %over, label %bad, label %good\n"
     "good:\n"
     "  ret void\n"
     "bad:\n"
     "  call void @dol_trap(ptr %ctx, i32 18, ptr %at)\n"
     "  unreachable\n"
     "}\n", NULL},
    /* Defines two helpers, dol_loop and dol_again. Unlike the C version, this dol_loop returns its
       result through a pointer. */
    {"loop", NULL, NULL,
     "define internal void @dol.loop(ptr %ctx, ptr %loop, ptr %live, $ %count) #1 {\n"
     "  %next.from = getelementptr %Context, ptr %ctx, i64 0, i32 2\n"
     "  %end.from = getelementptr %Context, ptr %ctx, i64 0, i32 3\n"
     "  %used.at = getelementptr %Context, ptr %ctx, i64 0, i32 8\n"
     "  %growth.at = getelementptr %Context, ptr %ctx, i64 0, i32 9\n"
     "  %ctx.at = getelementptr %Loop, ptr %loop, i64 0, i32 1\n"
     "  %next.at = getelementptr %Loop, ptr %loop, i64 0, i32 2\n"
     "  %end.at = getelementptr %Loop, ptr %loop, i64 0, i32 3\n"
     "  %live.at = getelementptr %Loop, ptr %loop, i64 0, i32 4\n"
     "  %count.at = getelementptr %Loop, ptr %loop, i64 0, i32 5\n"
     "  %used = load $, ptr %used.at\n"
     "  %growth = load $, ptr %growth.at\n"
     "  %limit = add $ %used, %growth\n"
     "  %next = load ptr, ptr %next.from\n"
     "  %end = load ptr, ptr %end.from\n"
     "  store $ %limit, ptr %loop\n"
     "  store ptr %ctx, ptr %ctx.at\n"
     "  store ptr %next, ptr %next.at\n"
     "  store ptr %end, ptr %end.at\n"
     "  store ptr %live, ptr %live.at\n"
     "  store $ %count, ptr %count.at\n"
     "  ret void\n"
     "}\n", NULL},
    {"again", "dol_reuse", "declare void @dol_reuse(ptr)",
     "define internal void @dol.again(ptr %ctx, ptr %loop) #1 {\n"
     "  %used.at = getelementptr %Context, ptr %ctx, i64 0, i32 8\n"
     "  %used = load $, ptr %used.at\n"
     "  %limit = load $, ptr %loop\n"
     "  %more = icmp ugt $ %used, %limit\n"
     "  br i1 %more, label %reuse, label %done\n"
     "reuse:\n"
     "  call void @dol_reuse(ptr %loop)\n"
     "  br label %done\n"
     "done:\n"
     "  ret void\n"
     "}\n", NULL},
    {"leave", NULL, NULL,
     "define internal void @dol.leave(ptr %ctx) #1 {\n"
     "  %depth.at = getelementptr %Context, ptr %ctx, i64 0, i32 5\n"
     "  %depth = load i32, ptr %depth.at\n"
     "  %less = sub i32 %depth, 1\n"
     "  store i32 %less, ptr %depth.at\n"
     "  ret void\n"
     "}\n", NULL},
    /* dol_string_equal, with both strings passed by address. `$` is replaced by the size_t type. */
    {"same_text", "memcmp", "declare i32 @memcmp(ptr, ptr, $)",
     "define internal i1 @dol.same_text(ptr %a, ptr %b) #1 {\n"
     "  %a.at = getelementptr { ptr, $ }, ptr %a, i64 0, i32 1\n"
     "  %b.at = getelementptr { ptr, $ }, ptr %b, i64 0, i32 1\n"
     "  %n = load $, ptr %a.at\n"
     "  %m = load $, ptr %b.at\n"
     "  %same = icmp eq $ %n, %m\n"
     "  br i1 %same, label %look, label %no\n"
     "look:\n"
     "  %x = load ptr, ptr %a\n"
     "  %y = load ptr, ptr %b\n"
     "  %order = call i32 @memcmp(ptr %x, ptr %y, $ %n)\n"
     "  %equal = icmp eq i32 %order, 0\n"
     "  ret i1 %equal\n"
     "no:\n"
     "  ret i1 false\n"
     "}\n", NULL},
};

/* Template for dol_min_f64 and similar functions. The result is NaN if an operand is NaN, and -0.0
   is less than 0.0. `$` is replaced by the float type, and `#` by the integer type of the same
   width. */
static const char min_text[] =
    "define internal $ @dol.min_$($ %a, $ %b) #1 {\n"
    "  %bits = bitcast $ %b to #\n"
    "  %minus = icmp slt # %bits, 0\n"
    "  %same = fcmp oeq $ %a, %b\n"
    "  %less = fcmp olt $ %b, %a\n"
    "  %nan = fcmp uno $ %b, %b\n"
    "  %zeros = and i1 %minus, %same\n"
    "  %either = or i1 %zeros, %less\n"
    "  %second = or i1 %either, %nan\n"
    "  %r = select i1 %second, $ %b, $ %a\n"
    "  ret $ %r\n"
    "}\n";
static const char max_text[] =
    "define internal $ @dol.max_$($ %a, $ %b) #1 {\n"
    "  %bits = bitcast $ %b to #\n"
    "  %minus = icmp slt # %bits, 0\n"
    "  %zero = fcmp oeq $ %b, 0.0\n"
    "  %minus.zero = and i1 %minus, %zero\n"
    "  %more = fcmp ogt $ %b, %a\n"
    "  %least = fcmp ole $ %a, %b\n"
    "  %chosen = select i1 %minus.zero, i1 %more, i1 %least\n"
    "  %nan = fcmp uno $ %b, %b\n"
    "  %second = or i1 %chosen, %nan\n"
    "  %r = select i1 %second, $ %b, $ %a\n"
    "  ret $ %r\n"
    "}\n";

/* Template for dol_pow_i64 and similar functions. This version returns the power and an overflow
   flag instead of trapping. `$` is replaced by the integer type, and `#` by "s" (signed) or "u"
   (unsigned). */
static const char power_text[] =
    "define internal { $, i1 } @dol.#pow.$($ %a, i64 %n) #0 {\n"
    "entry:\n"
    "  br label %loop\n"
    "loop:\n"
    "  %left = phi i64 [ %n, %entry ], [ %half, %more ]\n"
    "  %r = phi $ [ 1, %entry ], [ %next, %more ]\n"
    "  %square = phi $ [ %a, %entry ], [ %squared, %more ]\n"
    "  %odd = trunc i64 %left to i1\n"
    "  %both = call { $, i1 } @llvm.#mul.with.overflow.$($ %r, $ %square)\n"
    "  %product = extractvalue { $, i1 } %both, 0\n"
    "  %high = extractvalue { $, i1 } %both, 1\n"
    "  %bad = and i1 %odd, %high\n"
    "  %next = select i1 %odd, $ %product, $ %r\n"
    "  br i1 %bad, label %fail, label %step\n"
    "step:\n"
    "  %half = lshr i64 %left, 1\n"
    "  %end = icmp eq i64 %half, 0\n"
    "  br i1 %end, label %done, label %more\n"
    "more:\n"
    "  %two = call { $, i1 } @llvm.#mul.with.overflow.$($ %square, $ %square)\n"
    "  %squared = extractvalue { $, i1 } %two, 0\n"
    "  %large = extractvalue { $, i1 } %two, 1\n"
    "  br i1 %large, label %fail, label %loop\n"
    "done:\n"
    "  %result = insertvalue { $, i1 } { $ 0, i1 false }, $ %next, 0\n"
    "  ret { $, i1 } %result\n"
    "fail:\n"
    "  ret { $, i1 } { $ 0, i1 true }\n"
    "}\n";
/* clang-format on */

static void add(Out *o, const char *text, const char *type, const char *other)
{
    for (const char *p = text; *p; p++) {
        bool attribute = *p == '#' && p[1] >= '0' && p[1] <= '9';
        if (*p == '$')
            out_str(o, type);
        else if (*p == '#' && !attribute)
            out_str(o, other);
        else
            out_char(o, *p);
    }
}

LVal ll_helper(LGen *g, const char *name)
{
    LVal symbol = arena_printf(g->arena, "@dol.%s", name);
    if (!ll_is_new(g, symbol))
        return symbol;
    for (size_t i = 0; i < sizeof helpers / sizeof *helpers; i++) {
        const Helper *h = &helpers[i];
        if (strcmp(h->name, name) != 0)
            continue;
        if (h->symbol && ll_is_new(g, h->symbol)) {
            add(&g->globals, h->declaration, g->size, "");
            out_char(&g->globals, '\n');
        }
        if (h->uses)
            ll_helper(g, h->uses);
        add(&g->code, h->text, g->size, "");
        return symbol;
    }
    const char *type = name + strlen("min_");
    add(&g->code, name[1] == 'i' ? min_text : max_text, type,
        strcmp(type, "float") == 0 ? "i32" : "i64");
    return symbol;
}

LVal ll_power(LGen *g, HTypeKind k)
{
    const char *sign = k >= HT_I8 && k <= HT_I64 ? "s" : "u", *type = ll_scalar_type(k);
    LVal symbol = arena_printf(g->arena, "@dol.%spow.%s", sign, type);
    const char *declaration =
        arena_printf(g->arena, "declare { %s, i1 } @llvm.%smul.with.overflow.%s(%s, %s)", type,
                     sign, type, type, type);
    ll_declare(g, declaration);
    if (ll_is_new(g, symbol))
        add(&g->code, power_text, type, sign);
    return symbol;
}
