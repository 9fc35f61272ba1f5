/* Primitives: most become calls to libdol, and arithmetic is emitted inline. */
#include "emit/llvm/llvm.h"

#include "emit/calls.h"
#include "regex/regex.h"
#include "hir/walk.h"

static HExpr *arg(const HExpr *e, uint32_t i)
{
    return e->prim.args.data[i];
}
static const HType *type(const LFunc *f, HTypeKind k)
{
    return hir_type(f->g->hp, k);
}

static LVal size_of(LFunc *f, const HType *t)
{
    return arena_printf(f->g->arena, "%u", ll_layout(f->g, t)->size);
}

/* Returns the address of the primitive's first argument. If the primitive modifies that argument,
 * the address is writable. */
static LVal container(LFunc *f, HExpr *e)
{
    return ll_address(f, arg(e, 0), hir_prim(e->prim.op)->mutates);
}

/* Emits a call of the form `name([ctx], arguments by value…, [source location])`. */
static LVal plain_call(LFunc *f, HExpr *e, const char *name, int how, LVal to)
{
    LVal values[3];
    for (uint32_t i = 0; i < e->prim.args.len; i++)
        values[i] = ll_in_memory(f->g, arg(e, i)->type) ? ll_address(f, arg(e, i), false)
                                                        : ll_value(f, arg(e, i));
    LCall c = how & CALL_CONTEXT ? ll_call(f, e->type, to) : ll_call_plain(f, e->type, to);
    for (uint32_t i = 0; i < e->prim.args.len; i++)
        ll_arg_value(&c, arg(e, i)->type, values[i]);
    if (how & CALL_PLACE)
        ll_arg(&c, "ptr", ll_location(f->g, e->span));
    return ll_call_runtime(&c, name);
}

static LVal length(LFunc *f, HExpr *e)
{
    LVal at = ll_offset(f, ll_address(f, arg(e, 0), false), f->g->word);
    if (arg(e, 0)->type->kind == HT_STRING && f->g->word == 8)
        return ll_emit(f, "load i64, ptr %s", at);
    return ll_emit(f, "zext i32 %s to i64", ll_emit(f, "load i32, ptr %s", at));
}

/* Stores the Bool `some` as the tag of the Option at `to`. The payload must already have been
   written. */
static LVal option(LFunc *f, LVal to, LVal some)
{
    ll_store_scalar(f, HT_BOOL, to, some);
    return to;
}

static LVal payload_of(LFunc *f, const HExpr *e, LVal to)
{
    return ll_offset(f, to, ll_layout(f->g, e->type)->payloads[1][0]);
}

static LVal parse(LFunc *f, HExpr *e, LVal to)
{
    LVal text = ll_address(f, arg(e, 0), false), payload = payload_of(f, e, to);
    LCall c = ll_call_plain(f, type(f, HT_BOOL), NULL);
    ll_arg(&c, "ptr", ll_desc(f->g, e->type->cases.data[1].fields.data[0].type));
    ll_arg_value(&c, arg(e, 0)->type, text);
    ll_arg(&c, "ptr", payload);
    return option(f, to, ll_call_runtime(&c, "dol_parse"));
}

/* Emits a call of the form `name(ctx, &type, &value)`, which returns a string or list. */
static LVal described(LFunc *f, HExpr *e, const char *name, LVal to)
{
    LVal at = ll_address(f, arg(e, 0), false);
    LCall c = ll_call(f, e->type, to);
    ll_arg(&c, "ptr", ll_desc(f->g, arg(e, 0)->type));
    ll_arg(&c, "ptr", at);
    return ll_call_runtime(&c, name);
}

static LVal to_string(LFunc *f, HExpr *e, LVal to)
{
    if (arg(e, 0)->type->kind != HT_STRING)
        return described(f, e, "dol_show", to);
    ll_store(f, to, arg(e, 0));
    return to;
}

/* ---- lists ---- */

/* Emits a list push. The item is evaluated before the list grows, because the item's expression may
   read the list. */
static void push(LFunc *f, HExpr *e)
{
    HExpr *item = arg(e, 1);
    bool memory = ll_in_memory(f->g, item->type);
    LVal saved = memory ? ll_address(f, item, false) : ll_value(f, item);
    LVal list = container(f, e);
    LVal slot = ll_emit(f, "call ptr %s(ptr %%ctx, ptr %s, i64 %s)", ll_helper(f->g, "add"), list,
                        size_of(f, item->type));
    if (memory)
        ll_copy(f, slot, saved, item->type);
    else
        ll_store_scalar(f, ll_kind(f->g, item->type), slot, saved);
}

static LVal pop(LFunc *f, HExpr *e, LVal to)
{
    LVal list = container(f, e), payload = payload_of(f, e, to);
    LCall c = ll_call(f, type(f, HT_BOOL), NULL);
    ll_arg(&c, "ptr", list);
    ll_arg(&c, "ptr", payload);
    ll_arg(&c, f->g->size, size_of(f, arg(e, 0)->type->elem));
    return option(f, to, ll_call_runtime(&c, "dol_list_pop"));
}

static void insert(LFunc *f, HExpr *e)
{
    LVal list = container(f, e), index = ll_value(f, arg(e, 1));
    LVal item = ll_own_address(f, arg(e, 2));
    LCall c = ll_call(f, type(f, HT_UNIT), NULL);
    ll_arg(&c, "ptr", list);
    ll_arg(&c, "i64", index);
    ll_arg(&c, "ptr", item);
    ll_arg(&c, f->g->size, size_of(f, arg(e, 2)->type));
    ll_arg(&c, "ptr", ll_location(f->g, e->span));
    ll_call_runtime(&c, "dol_list_insert");
}

/* Removes the element at an index. Stores it at `to`, or returns it as a scalar if `to` is NULL. */
static LVal remove_at(LFunc *f, HExpr *e, LVal to)
{
    LVal list = container(f, e), index = ll_value(f, arg(e, 1));
    LVal item = to ? to : ll_temp(f, ll_layout(f->g, e->type)->size);
    LCall c = ll_call(f, type(f, HT_UNIT), NULL);
    ll_arg(&c, "ptr", list);
    ll_arg(&c, "i64", index);
    ll_arg(&c, "ptr", item);
    ll_arg(&c, f->g->size, size_of(f, arg(e, 0)->type->elem));
    ll_arg(&c, "ptr", ll_location(f->g, e->span));
    ll_call_runtime(&c, "dol_list_remove");
    return to ? to : ll_load(f, ll_kind(f->g, e->type), item);
}

static void clear(LFunc *f, HExpr *e)
{
    LVal list = container(f, e);
    LCall c = ll_call_plain(f, type(f, HT_UNIT), NULL);
    ll_arg(&c, "ptr", list);
    ll_call_runtime(&c, "dol_list_clear");
}

/* Emits a call that grows a list: `name(ctx, list, x, element size)`. `x` is either an element
   count or another list to append. */
static void grow(LFunc *f, HExpr *e, const char *name)
{
    bool number = !ll_in_memory(f->g, arg(e, 1)->type);
    LVal more = number ? ll_value(f, arg(e, 1)) : ll_address(f, arg(e, 1), false);
    LVal list = container(f, e);
    LCall c = ll_call(f, type(f, HT_UNIT), NULL);
    ll_arg(&c, "ptr", list);
    ll_arg(&c, number ? "i64" : "ptr", more);
    ll_arg(&c, f->g->size, size_of(f, arg(e, 0)->type->elem));
    ll_call_runtime(&c, name);
}

/* Emits a call of the form `name(ctx, list, other arguments…, element size, result)`. */
static LVal by_size(LFunc *f, HExpr *e, const char *name, LVal to)
{
    LVal values[3] = {ll_address(f, arg(e, 0), false)};
    for (uint32_t i = 1; i < e->prim.args.len; i++)
        values[i] = ll_in_memory(f->g, arg(e, i)->type) ? ll_address(f, arg(e, i), false)
                                                        : ll_value(f, arg(e, i));
    LCall c = ll_call(f, type(f, HT_UNIT), NULL);
    for (uint32_t i = 0; i < e->prim.args.len; i++)
        ll_arg(&c, ll_in_memory(f->g, arg(e, i)->type) ? "ptr" : "i64", values[i]);
    ll_arg(&c, f->g->size, size_of(f, arg(e, 0)->type->elem));
    ll_arg(&c, "ptr", to);
    ll_call_runtime(&c, name);
    return to;
}

static LVal sort_keys(LFunc *f, HExpr *e, LVal to)
{
    LVal list = ll_address(f, arg(e, 0), false), keys = ll_address(f, arg(e, 1), false);
    LCall c = ll_call(f, type(f, HT_UNIT), NULL);
    ll_arg(&c, f->g->size, size_of(f, arg(e, 0)->type->elem));
    ll_arg(&c, "ptr", list);
    ll_arg(&c, "ptr", ll_desc(f->g, arg(e, 1)->type->elem));
    ll_arg(&c, "ptr", keys);
    ll_arg(&c, "ptr", to);
    ll_call_runtime(&c, "dol_list_sort_keys");
    return to;
}

/* Emits a call of the form `name(ctx, &type, addresses of the arguments…, result)`. */
static LVal by_type(LFunc *f, HExpr *e, const char *name, HType *t, LVal to)
{
    LVal a = ll_address(f, arg(e, 0), false);
    LVal b = e->prim.args.len > 1 ? ll_address(f, arg(e, 1), false) : NULL;
    LCall c = ll_call(f, type(f, HT_UNIT), NULL);
    ll_arg(&c, "ptr", ll_desc(f->g, t));
    ll_arg(&c, "ptr", a);
    if (b)
        ll_arg(&c, "ptr", b);
    ll_arg(&c, "ptr", to);
    ll_call_runtime(&c, name);
    return to;
}

static LVal chars(LFunc *f, HExpr *e, const char *name, LVal to)
{
    LVal text = ll_address(f, arg(e, 0), false);
    LCall c = ll_call(f, type(f, HT_UNIT), NULL);
    ll_arg_value(&c, arg(e, 0)->type, text);
    ll_arg(&c, "ptr", to);
    ll_call_runtime(&c, name);
    return to;
}

/* Emits a call of the form `name([ctx], &type, addresses of the arguments…)`, which returns a
   scalar. For a map update, `old` is an extra argument that receives the previous value. */
static LVal generic(LFunc *f, HExpr *e, const char *name, int how, HType *t, LVal old)
{
    bool mutates = hir_prim(e->prim.op)->mutates;
    const HType *result = old ? type(f, HT_BOOL) : e->type;
    LVal values[3] = {container(f, e)};
    for (uint32_t i = 1; i < e->prim.args.len; i++)
        values[i] = mutates ? ll_own_address(f, arg(e, i)) : ll_address(f, arg(e, i), false);
    LCall c = how & CALL_CONTEXT ? ll_call(f, result, NULL) : ll_call_plain(f, result, NULL);
    ll_arg(&c, "ptr", ll_desc(f->g, t));
    for (uint32_t i = 0; i < e->prim.args.len; i++)
        ll_arg(&c, "ptr", values[i]);
    if (old)
        ll_arg(&c, "ptr", old);
    return ll_call_runtime(&c, name);
}

static LVal map_change(LFunc *f, HExpr *e, const char *name, LVal to)
{
    return option(f, to, generic(f, e, name, CALL_CONTEXT, arg(e, 0)->type, payload_of(f, e, to)));
}

/* ---- dispatch ---- */

static LVal matches(LFunc *f, HExpr *e)
{
    const Regex *r = arg(e, 1)->str.regex;
    LVal text = ll_address(f, arg(e, 0), false);
    LCall c = ll_call_plain(f, e->type, NULL);
    ll_arg_value(&c, arg(e, 0)->type, text);
    ll_arg(&c, "ptr", ll_string(f->g, (const char *)r->table, r->table_size));
    return ll_call_runtime(&c, "dol_string_matches");
}

static LVal prim_scalar(LFunc *f, HExpr *e)
{
    HType *t = arg(e, 0)->type;
    switch ((int)e->prim.op) { /* the cast silences -Wswitch; see also prim_memory */
    case HP_MUL_DIV: return plain_call(f, e, "dol_mul_div", CALL_CONTEXT | CALL_PLACE, NULL);
    case HP_MATCHES: return matches(f, e);
    case HP_STR_LEN:
    case HP_LIST_LEN:
    case HP_MAP_LEN:
    case HP_SET_LEN: return length(f, e);
    case HP_LIST_RESERVE: grow(f, e, "dol_list_reserve"); return "";
    case HP_LIST_EXTEND: grow(f, e, "dol_list_extend"); return "";
    case HP_LIST_PUSH: push(f, e); return "";
    case HP_LIST_INSERT: insert(f, e); return "";
    case HP_LIST_CLEAR:
    case HP_MAP_CLEAR:
    case HP_SET_CLEAR: clear(f, e); return "";
    case HP_LIST_INDEX_OF: return generic(f, e, "dol_list_index_of", 0, t->elem, NULL);
    default: return ll_arith_prim(f, e);
    }
}

static LVal prim_memory(LFunc *f, HExpr *e, LVal to)
{
    HType *t = arg(e, 0)->type;
    switch ((int)e->prim.op) { /* the cast silences -Wswitch; see also prim_scalar */
    case HP_CHK_ADD:
    case HP_CHK_SUB:
    case HP_CHK_MUL:
    case HP_CHK_DIV: return option(f, to, ll_checked(f, e, payload_of(f, e, to)));
    case HP_STR_CHARS: return chars(f, e, "dol_string_chars", to);
    case HP_STR_BYTES: return chars(f, e, "dol_string_bytes", to);
    case HP_STR_PARSE: return parse(f, e, to);
    case HP_TO_STRING: return to_string(f, e, to);
    case HP_LIST_POP: return pop(f, e, to);
    case HP_LIST_SLICE: return by_size(f, e, "dol_list_slice", to);
    case HP_LIST_CONCAT: return by_size(f, e, "dol_list_concat", to);
    case HP_LIST_REVERSE: return by_size(f, e, "dol_list_reverse", to);
    case HP_LIST_SORT: return by_type(f, e, "dol_list_sort", t->elem, to);
    case HP_LIST_DEDUP: return by_type(f, e, "dol_list_dedup", t->elem, to);
    case HP_LIST_SORT_KEYS: return sort_keys(f, e, to);
    case HP_MAP_INSERT: return map_change(f, e, "dol_map_insert", to);
    case HP_MAP_REMOVE: return map_change(f, e, "dol_map_remove", to);
    case HP_SET_UNION: return by_type(f, e, "dol_set_union", t, to);
    case HP_SET_INTERSECT: return by_type(f, e, "dol_set_intersect", t, to);
    case HP_SET_DIFF: return by_type(f, e, "dol_set_diff", t, to);
    case HP_VALIDATE: return described(f, e, "dol_violations", to);
    default: return "poison";
    }
}

LVal ll_prim(LFunc *f, HExpr *e, LVal to)
{
    if (e->prim.op == HP_LIST_REMOVE)
        return remove_at(f, e, to);
    RuntimeCall call = runtime_call(e->prim.op);
    if (call.style == CALL_VALUES)
        return plain_call(f, e, call.name, call.how, to);
    if (call.style == CALL_TYPED)
        return generic(f, e, call.name, call.how, arg(e, 0)->type, NULL);
    return to ? prim_memory(f, e, to) : prim_scalar(f, e);
}
