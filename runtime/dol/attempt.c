/* Runs rules so that a trap ends only the rule, and not the call. */
#include "issues.h"

#ifdef __wasm__

DOL_FLAT bool dol_attempt(dol_Context *ctx, Replay *replay, void (*body)(dol_Context *, void *),
                          void *data, Trapped *why)
{
    Replay unused = {0};
    Replay *r = replay ? replay : &unused;
    if (r->given_up) {
        *why = (Trapped){DOL_TRAP_STEPS, "", {NULL, 0}};
        return false;
    }
    r->attempts++;
    if (r->known && r->known->attempt == r->attempts) {
        *why = r->known->why;
        r->known = r->known->next;
        r->given_up = r->last && !r->known;
        return false;
    }
    r->running = true;
    body(ctx, data);
    r->running = false;
    return true;
}

#else

/* The state that generated code and libdol restore when a function returns, but not after a
   trap. */
typedef struct Saved {
    dol_Region *region;
    dol_LawFrame *law_frames;
    struct OldState *old_states;
    const Instead *instead;
    jmp_buf *catcher;
    uint64_t floor, undo_floor;
    size_t log, last_change, last_edit, max_growth;
    uint32_t depth;
    uint8_t flags[3];
    bool logging, in_laws, no_caching;
} Saved;

static Saved save(const dol_Context *ctx)
{
    const dol_Inner *inner = ctx->inner;
    return (Saved){.region = inner->region,
                   .law_frames = inner->law_frames,
                   .old_states = inner->old_states,
                   .instead = inner->instead,
                   .catcher = inner->call->catcher,
                   .floor = ctx->floor,
                   .undo_floor = inner->undo_floor,
                   .log = inner->log.len,
                   .last_change = inner->last_change,
                   .last_edit = inner->last_edit,
                   .max_growth = ctx->max_growth,
                   .depth = ctx->depth,
                   .flags = {inner->flags[0], inner->flags[1], inner->flags[2]},
                   .logging = ctx->logging,
                   .in_laws = inner->in_laws,
                   .no_caching = inner->no_caching};
}

/* The new undo records are dropped, because they concern only the temporaries of the rule. */
static void restore(dol_Context *ctx, const Saved *s)
{
    dol_Inner *inner = ctx->inner;
    dol_region_enter(ctx, s->region);
    inner->law_frames = s->law_frames;
    inner->old_states = s->old_states;
    inner->instead = s->instead;
    inner->call->catcher = s->catcher;
    ctx->floor = s->floor > inner->looked_at ? s->floor : inner->looked_at;
    inner->undo_floor = s->undo_floor;
    inner->log.len = s->log;
    inner->last_change = s->last_change;
    inner->last_edit = s->last_edit;
    ctx->max_growth = s->max_growth;
    ctx->depth = s->depth;
    memcpy(inner->flags, s->flags, sizeof inner->flags);
    ctx->logging = s->logging;
    inner->in_laws = s->in_laws;
    inner->no_caching = s->no_caching;
    dol_forget_all_finds(inner);
}

/* Moves the latest error to *why, so that the call can go on. */
static void take_error(dol_Context *ctx, Trapped *why)
{
    dol_Inner *inner = ctx->inner;
    if (inner->error.kind == DOL_TRAP_MEMORY)
        dol_unwind(ctx);
    Text message = {ctx, NULL, 0, 0};
    dol_text_add(&message, inner->error.message.data, inner->error.message.len);
    *why = (Trapped){inner->error.kind, inner->error.at, dol_text_end(&message)};
    dol_region_free(&inner->memory, &inner->failure);
    memset(&inner->error, 0, sizeof inner->error);
}

bool dol_attempt(dol_Context *ctx, Replay *replay, void (*body)(dol_Context *, void *), void *data,
                 Trapped *why)
{
    const Saved saved = save(ctx);
    jmp_buf jump;
    (void)replay;
    ctx->inner->call->catcher = &jump;
    if (setjmp(jump) == 0) {
        body(ctx, data);
        ctx->inner->call->catcher = saved.catcher;
        return true;
    }
    restore(ctx, &saved);
    take_error(ctx, why);
    return false;
}

#endif

typedef struct Validity {
    const dol_Type *type;
    const void *value;
    bool valid;
} Validity;

static void test_validity(dol_Context *ctx, void *data)
{
    Validity *v = data;
    v->valid = dol_valid(ctx, v->type, v->value);
}

bool dol_is_valid(dol_Context *ctx, Replay *replay, const dol_Type *type, const void *value)
{
    Validity v = {type, value, false};
    Trapped why;
    return !(type->flags & DOL_VALIDATED) ||
           (dol_attempt(ctx, replay, test_validity, &v, &why) && v.valid);
}
