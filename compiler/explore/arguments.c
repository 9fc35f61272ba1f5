/* Combines the domains of an action's parameters into the argument lists for one state. */
#include "explore/model.h"

#include "testing/generator.h"

#include <assert.h>

enum {
    MAX_CALLS = 1 << 16, /* maximum calls of one action in one state */
    /* number of calls to sample if there are too many argument combinations */
    MAX_SAMPLED_CALLS = 128,
    /* maximum number of values taken from the state to extend a sampled domain */
    MAX_FROM_STATE = 4
};

/* Returns the encodings of the integers from `lo` to `hi`. */
static PackedList integers(Arguments *args, const HType *t, int64_t lo, int64_t hi)
{
    PackedList *all = &args->integers[is_signed(t)];
    assert(lo >= 0 && hi < MAX_ENUMERATED);
    while (all->len <= hi) {
        Out o = {.arena = args->arena};
        encode_scalar(&o, t, all->len);
        vec_push(args->arena, all, ((Packed){o.data, o.len}));
    }
    return lo > hi ? (PackedList){0} : (PackedList){all->data + lo, (uint32_t)(hi - lo + 1), 0};
}

/* Stores in *out the values that satisfy the state-dependent bound of `d` in `state`. Returns false
   if `d` has no such bound, or if too many values satisfy it. */
static bool bounded_values(Arguments *args, HType *type, Packed state, const Domain *d,
                           PackedList *buffer, PackedList *out)
{
    if (d->bound.kind == BOUND_NONE)
        return false;
    Packed field = packed_field(&type, state, &d->bound.field);
    if (d->bound.kind == BOUND_MEMBER) {
        packed_members(args->arena, type, field, buffer);
        *out = *buffer;
        return true;
    }
    if (d->bound.kind == BOUND_PART) {
        packed_parts(args->arena, type, field, d->parameter->type, MAX_ENUMERATED, buffer);
        *out = *buffer;
        return buffer->len < MAX_ENUMERATED;
    }
    int64_t limit = decode_size(type, field);
    int64_t hi = limit < 0 ? -1 : limit - (d->bound.kind == BOUND_BELOW);
    hi = hi < d->range.hi ? hi : d->range.hi;
    if (hi >= MAX_ENUMERATED)
        return false;
    *out = integers(args, d->parameter->type, d->range.lo, hi);
    return true;
}

/* Stores in *out the values to try for one parameter, using `buffer` as storage if they depend on
   the state. Returns true if they include every value that the preconditions can accept. */
static bool values_in(Arguments *args, const Model *m, const Action *a, Packed state,
                      const Domain *d, PackedList *buffer, PackedList *out)
{
    buffer->len = 0;
    if (bounded_values(args, m->system->state, state, d, buffer, out)) {
        if (out->len || !a->guard_may_trap)
            return true;
        /* No value satisfies the bound, but try one anyway: an earlier precondition may trap before
           the value is rejected. */
        *out = (PackedList){d->values.data, d->values.len > 0, 0};
        return out->len > 0;
    }
    *out = d->values;
    if (d->is_complete || is_constructor(a->fn))
        return d->is_complete;
    buffer->len = 0;
    for (uint32_t i = 0; i < d->values.len; i++)
        vec_push(args->arena, buffer, d->values.data[i]);
    packed_parts(args->arena, m->system->state, state, d->parameter->type,
                 buffer->len + MAX_FROM_STATE, buffer);
    *out = *buffer;
    return false;
}

void arguments_prepare(Arguments *args, const Model *m, Action *a, Packed state)
{
    const char *unbounded = NULL;
    uint64_t total = 1;
    while (args->buffers.len < a->domains.len) {
        vec_push(args->arena, &args->buffers, (PackedList){0});
        vec_push(args->arena, &args->selected, (Packed){0});
    }
    args->values.len = 0;
    for (uint32_t i = 0; i < a->domains.len; i++) {
        const Domain *d = &a->domains.data[i];
        PackedList values;
        if (!values_in(args, m, a, state, d, &args->buffers.data[i], &values) && !unbounded)
            unbounded = d->parameter->name;
        vec_push(args->arena, &args->values, values);
        total *= values.len;
        total = total > MAX_CALLS ? MAX_CALLS + 1 : total;
    }
    args->is_subset = total > (unbounded ? MAX_SAMPLED_CALLS : MAX_CALLS);
    args->count = args->is_subset ? MAX_SAMPLED_CALLS : (uint32_t)total;
    if (a->incomplete)
        return;
    if (unbounded)
        a->incomplete = arena_printf(m->arena, "`%s` of `%s` has too many values", unbounded,
                                     model_name(a->fn));
    else if (args->is_subset)
        a->incomplete = arena_printf(m->arena, "`%s` has too many combinations of arguments",
                                     model_name(a->fn));
}

const Packed *arguments_select(Arguments *args, uint32_t choice)
{
    uint64_t random = choice;
    assert(choice < args->count);
    for (uint32_t i = args->values.len; i-- > 0;) {
        const PackedList *v = &args->values.data[i];
        args->selected.data[i] =
            v->data[args->is_subset ? random_below(&random, v->len) : choice % v->len];
        choice /= v->len;
    }
    return args->selected.data;
}
