/* Determines the place that an expression denotes: see flow_place.h. */
#include "sema/flow_place.h"

#include <string.h>

static const char *const signatures[] = {
#define BUILTIN(id, receiver, name, signature, text) signature,
    "",
#include "sema/builtin.def"
#undef BUILTIN
};

bool builtin_changes_receiver(uint16_t b)
{
    return signatures[b][0] == '!';
}

bool builtin_gives_place(uint16_t b)
{
    return strstr(signatures[b], "-> mut ") != NULL;
}

bool call_changes_receiver(const Expr *call)
{
    const CallTarget *t = call->call.target;
    const FunInfo *fun = flow_callee(t);
    return call->call.receiver && (t->kind == CALL_BUILTIN ? builtin_changes_receiver(t->builtin)
                                                           : fun && fun->self == SELF_MUT);
}

bool call_changes_argument(const Expr *call, uint32_t index)
{
    const FunInfo *fun = flow_callee(call->call.target);
    if (fun) {
        return index < fun->params.len && fun->params.data[index]->local->is_mut;
    }
    if (call->call.target->kind != CALL_VALUE || !call->call.callee->type) {
        return false;
    }
    const Type *value = type_resolve(call->call.callee->type);
    return value->kind == TY_FUN && type_takes_mut(value, index);
}

void place_step(Place *p, uint32_t step)
{
    /* In `m.get(k)?`, the call to `get` has already added a STEP_ELEMENT. Unwrapping the result
       refers to the same element, so it does not extend the path. */
    if (step == STEP_PAYLOAD && p->len && p->steps[p->len - 1] == STEP_ELEMENT) {
        return;
    }
    if (p->len == PLACE_STEPS || p->cut) {
        p->cut = true;
        return;
    }
    p->steps[p->len++] = step;
}

static Place root_of_def(Def *d)
{
    Place p = {.root = PLACE_NONE};
    if (!d) {
        return p;
    }
    if (d->kind == DEF_LOCAL) {
        if (d->local->is_alias && d->local->place) {
            p = *d->local->place;
            p.through = d;
            return p;
        }
        p.root = PLACE_LOCAL;
        p.def = d;
    } else if (d->kind == DEF_FIELD) {
        p.root = PLACE_THIS;
        place_step(&p, STEP_FIELD + d->field->index);
    } else if (d->kind == DEF_CONST) {
        p.root = d->constant->decl && d->constant->decl->is_var ? PLACE_GLOBAL : PLACE_CONST;
        p.def = d;
    }
    return p;
}

/* Splits off the last access of a chain such as `this.gates.get(k)?.state`: returns the expression
   before that access, and sets *step to its STEP_* code. Returns NULL if `e` is the root of the
   chain. */
static const Expr *link_of(const Expr *e, uint32_t *step)
{
    switch ((int)e->kind) {
    case EX_FIELD:
        *step = STEP_FIELD + e->field.index;
        return e->field.def && e->field.def->kind != DEF_FIELD ? NULL : e->field.base;
    case EX_TUPLE_INDEX: *step = STEP_FIELD + e->tuple_index.index; return e->tuple_index.base;
    case EX_INDEX: *step = STEP_ELEMENT; return e->index.base;
    case EX_TRY: *step = STEP_PAYLOAD; return e->try_.operand;
    case EX_CALL: {
        const CallTarget *t = e->call.target;
        if (!t || t->kind != CALL_BUILTIN ||
            (!builtin_gives_place(t->builtin) && t->builtin != BI_OPT_OK_OR)) {
            return NULL;
        }
        bool unwraps = t->builtin == BI_OPT_UNWRAP || t->builtin == BI_OPT_EXPECT ||
                       t->builtin == BI_RES_UNWRAP || t->builtin == BI_RES_EXPECT;
        *step = unwraps ? STEP_PAYLOAD : STEP_ELEMENT;
        return e->call.receiver;
    }
    default: return NULL;
    }
}

const Expr *place_base(const Expr *e)
{
    uint32_t step;
    for (const Expr *base = link_of(e, &step); base; base = link_of(e, &step)) {
        e = base;
    }
    return e;
}

const Def *place_foreign_system(const Expr *e, const Def *own)
{
    uint32_t step;
    for (const Expr *base = link_of(e, &step); base; base = link_of(e, &step)) {
        const Type *t = base->type ? type_resolve(base->type) : NULL;
        if (e->kind == EX_FIELD && base->kind != EX_THIS && t && t->def &&
            t->def->kind == DEF_SYSTEM && t->def != own) {
            return t->def;
        }
        e = base;
    }
    return NULL;
}

Def *place_base_local(const Expr *e)
{
    e = place_base(e);
    Def *d = e->kind == EX_NAME ? e->name.def : NULL;
    return d && d->kind == DEF_LOCAL ? d : NULL;
}

Place place_of(const Expr *e)
{
    /* The chain is walked from its last access to its root. This ring buffer therefore ends up
       holding the PLACE_STEPS steps nearest to the root, in reverse order. */
    uint32_t ring[PLACE_STEPS];
    uint32_t n = 0;
    uint32_t step = 0;
    for (const Expr *base = link_of(e, &step); base; base = link_of(e, &step)) {
        /* These calls do not extend the path. `iter_mut()` and `values_mut()` refer to the
           container itself, and the enclosing loop adds the step to the element. `o.ok_or(e)` has
           the same payload as `o`. */
        bool same = e->kind == EX_CALL && (e->call.target->builtin == BI_LIST_ITER_MUT ||
                                           e->call.target->builtin == BI_MAP_VALUES_MUT ||
                                           e->call.target->builtin == BI_OPT_OK_OR);
        if (!same) {
            ring[n++ % PLACE_STEPS] = step;
        }
        e = base;
    }
    Place p = {.root = PLACE_NONE};
    if (e->kind == EX_THIS) {
        p.root = PLACE_THIS;
    } else if (e->kind == EX_NAME) {
        p = root_of_def(e->name.def);
    } else if (e->kind == EX_FIELD) {
        p = root_of_def(e->field.def);
    }
    if (p.root == PLACE_NONE) {
        return p;
    }
    bool cut = n > PLACE_STEPS;
    for (uint32_t left = cut ? PLACE_STEPS : n; left > 0; left--) {
        place_step(&p, ring[--n % PLACE_STEPS]);
    }
    p.cut = p.cut || cut;
    return p;
}

/* ---- copies of places ------------------------------------------------------------------------ */

static uint16_t builtin_called(const Expr *e)
{
    const CallTarget *t = e->kind == EX_CALL ? e->call.target : NULL;
    return t && t->kind == CALL_BUILTIN ? t->builtin : (uint16_t)BI_NONE;
}

bool wraps_place(const Expr *e)
{
    uint16_t b = builtin_called(e);
    return b == BI_LIST_GET || b == BI_LIST_FIRST || b == BI_MAP_GET || b == BI_OPT_OK_OR;
}

/* Whether the built-in returns a copy of a part of its receiver. */
static bool gives_part(uint16_t b)
{
    switch ((int)b) {
    case BI_LIST_LAST:
    case BI_LIST_FIND:
    case BI_LIST_MIN:
    case BI_LIST_MAX:
    case BI_LIST_MIN_BY:
    case BI_LIST_MAX_BY:
    case BI_OPT_UNWRAP_OR:
    case BI_OPT_UNWRAP_OR_ELSE:
    case BI_OPT_FILTER:
    case BI_OPT_OR:
    case BI_RES_UNWRAP_OR:
    case BI_RES_MAP_ERR:
    case BI_RES_OK: return true;
    default: return false;
    }
}

/* Whether the built-in returns a new list that contains copies of its receiver's elements, as
   `filter` does. Mutating an element of that list does not change the receiver. */
static bool keeps_elements(uint16_t b)
{
    switch ((int)b) {
    case BI_LIST_ITER:
    case BI_LIST_COLLECT:
    case BI_LIST_FILTER:
    case BI_LIST_SORT:
    case BI_LIST_SORT_BY:
    case BI_LIST_REVERSE:
    case BI_LIST_TAKE:
    case BI_LIST_SKIP:
    case BI_LIST_TAKE_WHILE:
    case BI_LIST_SKIP_WHILE:
    case BI_LIST_DEDUP:
    case BI_MAP_VALUES:
    case BI_MAP_ENTRIES:
    case BI_SET_TO_LIST: return true;
    default: return false;
    }
}

bool gives_copy(const Expr *e)
{
    return place_of(e).root != PLACE_NONE || copies_place(e);
}

static bool branch_copies(const Expr *e)
{
    switch ((int)e->kind) {
    case EX_BLOCK:
        return e->block.stmts.len && gives_copy(e->block.stmts.data[e->block.stmts.len - 1]);
    case EX_IF: return gives_copy(e->if_.then) || (e->if_.else_ && gives_copy(e->if_.else_));
    case EX_MATCH:
        for (uint32_t i = 0; i < e->match.arms.len; i++) {
            const Expr *body = e->match.arms.data[i].body;
            if (body && gives_copy(body)) {
                return true;
            }
        }
        return false;
    default: return false;
    }
}

bool copies_place(const Expr *e)
{
    bool part = false; /* true once a field or element access has been seen */
    bool copied = false;
    for (;;) {
        uint32_t step;
        const Expr *base = link_of(e, &step);
        uint16_t b = builtin_called(e);
        if (base) {
            part = true;
        } else if (gives_part(b) || (part && keeps_elements(b))) {
            part = copied = true;
            base = e->call.receiver;
        } else if (e->kind == EX_BINARY && e->binary.op == OP_COALESCE) {
            part = copied = true;
            base = e->binary.left;
        } else {
            return branch_copies(e) || (copied && place_of(e).root != PLACE_NONE);
        }
        e = base;
    }
}

/* ---- patterns -------------------------------------------------------------------------------- */

/* The step code of a variant's payload field includes an offset that is a multiple of STEP_VARIANT.
   The offset distinguishes the field from the fields of other variants and of records. */
enum { STEP_VARIANT = 1 << 12 };

static uint32_t payload_step(const Pat *pat, uint32_t i)
{
    if (!pat->def || pat->def->kind != DEF_VARIANT) {
        return STEP_FIELD + i;
    }
    const VariantInfo *v = pat->def->variant;
    return v->decl ? STEP_FIELD + i + (v->index + 1) * STEP_VARIANT : STEP_PAYLOAD;
}

static uint32_t pattern_field(const Pat *pat, Sym name)
{
    const FieldInfo *fields = NULL;
    uint32_t n = 0;
    if (pat->def && pat->def->kind == DEF_VARIANT) {
        fields = pat->def->variant->fields.data;
        n = pat->def->variant->fields.len;
    } else if (pat->def && pat->def->kind == DEF_GENE) {
        fields = pat->def->info->fields.data;
        n = pat->def->info->fields.len;
    }
    uint32_t i = 0;
    while (i < n && fields[i].name != name) {
        i++;
    }
    return payload_step(pat, i);
}

/* Appends to `p` the path from the whole matched value to the part that `pat` binds to `target`.
   Returns false if `pat` does not bind `target`. */
static bool pattern_steps(Place *p, const Pat *pat, const Def *target)
{
    Place start = *p;
    switch (pat->kind) {
    case PAT_NAME: return pat->def == target;
    case PAT_CALL:
    case PAT_TUPLE:
        for (uint32_t i = 0; i < pat->ctor.args.len; i++) {
            *p = start;
            if (pat->kind == PAT_CALL || pat->ctor.args.len > 1) {
                place_step(p, payload_step(pat, i));
            }
            if (pattern_steps(p, pat->ctor.args.data[i], target)) {
                return true;
            }
        }
        return false;
    case PAT_STRUCT:
        for (uint32_t i = 0; i < pat->ctor.fields.len; i++) {
            const PatField *f = &pat->ctor.fields.data[i];
            *p = start;
            place_step(p, pattern_field(pat, f->name.sym));
            if (f->pat ? pattern_steps(p, f->pat, target) : f->local == target) {
                return true;
            }
        }
        return false;
    case PAT_OR:
        for (uint32_t i = 0; i < pat->alt.alts.len; i++) {
            *p = start;
            if (pattern_steps(p, pat->alt.alts.data[i], target)) {
                return true;
            }
        }
        return false;
    case PAT_ERROR:
    case PAT_WILD:
    case PAT_LITERAL:
    case PAT_RANGE:
    case PAT_PATH: break;
    }
    return false;
}

Place place_in_pattern(Place subject, const Pat *pat, const Def *target)
{
    if (subject.root != PLACE_NONE) {
        pattern_steps(&subject, pat, target);
    }
    return subject;
}

static bool same_root(const Place *a, const Place *b)
{
    return a->root == b->root && a->def == b->def && a->root != PLACE_NONE;
}

bool place_is_prefix(const Place *a, const Place *b)
{
    if (!same_root(a, b) || a->len > b->len) {
        return false;
    }
    return memcmp(a->steps, b->steps, a->len * sizeof a->steps[0]) == 0;
}

bool place_overlaps(const Place *a, const Place *b)
{
    return place_is_prefix(a, b) || place_is_prefix(b, a);
}

bool place_hangs_on(const Place *outer, const Place *inner)
{
    for (uint32_t i = outer->len; i < inner->len; i++) {
        if (inner->steps[i] < STEP_FIELD || inner->steps[i] >= STEP_FIELD + STEP_VARIANT) {
            return true;
        }
    }
    return inner->cut;
}

bool place_changeable(const Place *p)
{
    switch (p->root) {
    case PLACE_NONE:
    case PLACE_CONST: return false;
    case PLACE_LOCAL: return p->def->local->is_alias || p->def->local->is_fresh;
    case PLACE_THIS:
    case PLACE_GLOBAL: return true;
    }
    return false;
}
