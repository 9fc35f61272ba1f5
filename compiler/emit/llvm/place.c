/* Computes the addresses of places (lvalues) and of temporary values. */
#include "emit/llvm/llvm.h"

#include "hir/walk.h"

LVal ll_offset(LFunc *f, LVal address, uint32_t offset)
{
    if (!offset)
        return address;
    return ll_emit(f, "getelementptr inbounds i8, ptr %s, i64 %u", address, offset);
}

LVal ll_copied(LFunc *f, HExpr *e)
{
    LVal at = ll_temp(f, ll_layout(f->g, e->type)->size);
    ll_store(f, at, e);
    return at;
}

/* Returns the size in bytes of a list or set element, or of a map entry. */
static uint32_t item_size(const LFunc *f, const HType *t)
{
    return t->kind == HT_MAP ? ll_layout(f->g, t)->entry : ll_layout(f->g, t->elem)->size;
}

void ll_open_runs(LFunc *f, LJump *j, LVal from, LVal stop)
{
    j->bases = ARENA_ARRAY(f->g->arena, LVal, j->runs.len + 1);
    for (uint32_t i = 0; i < j->runs.len; i++)
        j->bases[i] = ll_emit(f, "call ptr %s(ptr %s, i64 %s, ptr %s, i64 %u)",
                              ll_helper(f->g, "run"), ll_address(f, j->runs.data[i], false), from,
                              stop, item_size(f, j->runs.data[i]->type));
}

/* If `number` is the counter of an enclosing loop that reads `list` sequentially, returns the
   address of list[number] in the loop's current run of items. Otherwise returns NULL. */
static LVal item_of_run(LFunc *f, const HExpr *list, const HExpr *number, uint32_t size)
{
    for (const LJump *j = f->jumps; j && number->kind == HX_LOCAL; j = j->outer) {
        int run = j->counter == number->local ? hir_find_run(&j->runs, list) : -1;
        if (run < 0)
            continue;
        LVal bytes = ll_emit(f, "mul i64 %s, %u", f->homes[number->local->index].at, size);
        return ll_emit(f, "getelementptr i8, ptr %s, i64 %s", j->bases[run], bytes);
    }
    return NULL;
}

/* Returns the address of an item of a list, set or map, without a bounds check. */
static LVal item(LFunc *f, HExpr *base, HExpr *number, uint32_t size, uint32_t offset)
{
    LVal current = item_of_run(f, base, number, size);
    if (current)
        return ll_offset(f, current, offset);
    LVal list = ll_address(f, base, false), index = ll_value(f, number);
    LVal at = ll_emit(f, "call ptr %s(ptr %s, i64 %s, i64 %u)", ll_helper(f->g, "get"), list, index,
                      size);
    return ll_offset(f, at, offset);
}

/* Emits a bounds check, which traps unless `index` is less than the length of the list. */
static void check_index(LFunc *f, LVal list, LVal index, Span at)
{
    LVal len = ll_emit(f, "load i32, ptr %s", ll_offset(f, list, f->g->word));
    LVal wide = ll_emit(f, "zext i32 %s to i64", len);
    uint32_t good = ll_branch_unlikely(f, ll_emit(f, "icmp uge i64 %s, %s", index, wide));
    LCall c = ll_call(f, hir_type(f->g->hp, HT_UNIT), NULL);
    ll_arg(&c, "i64", index);
    ll_arg(&c, "i64", wide);
    ll_arg(&c, "ptr", ll_location(f->g, at));
    ll_call_trap(&c, "dol_trap_index");
    ll_continue_at(f, good);
}

static LVal element(LFunc *f, HExpr *e, bool change)
{
    uint32_t size = ll_layout(f->g, e->type)->size;
    if (!change && e->elem.unchecked)
        return item(f, e->elem.base, e->elem.index, size, 0);
    LVal list = ll_address(f, e->elem.base, change), index = ll_value(f, e->elem.index);
    if (!e->elem.unchecked)
        check_index(f, list, index, e->span);
    if (change)
        return ll_emit(f, "call ptr %s(ptr %%ctx, ptr %s, i64 %s, i64 %u)",
                       ll_helper(f->g, "change"), list, index, size);
    return ll_emit(f, "call ptr %s(ptr %s, i64 %s, i64 %u)", ll_helper(f->g, "get"), list, index,
                   size);
}

static LVal slot(LFunc *f, HExpr *e, bool change)
{
    const Layout *l = ll_layout(f->g, e->slot.base->type);
    if (!change)
        return item(f, e->slot.base, e->slot.index, l->entry, l->value);
    LVal map = ll_address(f, e->slot.base, true), index = ll_value(f, e->slot.index);
    LVal at = ll_emit(f, "call ptr %s(ptr %%ctx, ptr %s, i64 %s, i64 %u)",
                      ll_helper(f->g, "change"), map, index, l->entry);
    return ll_offset(f, at, l->value);
}

/* Returns the address of the map key or set element at an index. */
static LVal keyed_at(LFunc *f, HExpr *e)
{
    HExpr *base = e->prim.args.data[0];
    uint32_t size = e->prim.op == HP_MAP_KEY_AT ? ll_layout(f->g, base->type)->entry
                                                : ll_layout(f->g, e->type)->size;
    return item(f, base, e->prim.args.data[1], size, 0);
}

static bool is_value(const LFunc *f, const HExpr *e)
{
    while (e->kind == HX_FIELD && !ll_in_memory(f->g, e->field.base->type))
        e = e->field.base; /* a record with one scalar field is represented as that scalar */
    return e->kind == HX_LOCAL && f->homes[e->local->index].kind == HOME_VALUE;
}

LVal ll_address(LFunc *f, HExpr *e, bool change)
{
    if (is_value(f, e))
        return ll_copied(f, e);
    switch ((int)e->kind) { /* the cast silences -Wswitch; other kinds go to a temporary */
    case HX_LOCAL: return f->homes[e->local->index].at;
    case HX_FIELD:
        return ll_offset(f, ll_address(f, e->field.base, change),
                         ll_layout(f->g, e->field.base->type)->offsets[e->field.index]);
    case HX_PAYLOAD: {
        const Layout *l = ll_layout(f->g, e->payload.base->type);
        return ll_offset(f, ll_address(f, e->payload.base, change),
                         l->payloads[e->payload.case_][e->payload.index]);
    }
    case HX_ELEM: return element(f, e, change);
    case HX_SLOT: return slot(f, e, change);
    case HX_GLOBAL:
        if (e->global->value)
            return ll_global(f->g, e->global);
        break;
    case HX_PRIM:
        if (e->prim.op == HP_MAP_KEY_AT || e->prim.op == HP_SET_AT)
            return keyed_at(f, e);
        break;
    default: break;
    }
    return ll_copied(f, e);
}

/* Whether `e` is stored in this function's own stack frame, so that no pointer from a caller can
   alias it. */
static bool is_own(const LFunc *f, const HExpr *e)
{
    switch ((int)e->kind) {
    case HX_FIELD: return is_own(f, e->field.base);
    case HX_PAYLOAD: return is_own(f, e->payload.base);
    case HX_LOCAL: return f->homes[e->local->index].kind != HOME_POINTER;
    case HX_ELEM:
    case HX_SLOT: return false;
    case HX_PRIM: return e->prim.op != HP_MAP_KEY_AT && e->prim.op != HP_SET_AT;
    default: return true;
    }
}

LVal ll_own_address(LFunc *f, HExpr *e)
{
    return is_own(f, e) ? ll_address(f, e, false) : ll_copied(f, e);
}
