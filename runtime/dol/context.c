/* Contexts: memory, outermost calls, and undoing the changes of calls that trap. */
#include "dol_law.h"
#include "dol_verify.h"

#include <stdio.h>
#include <stdlib.h>

enum { CHUNK = DOL_CHUNK, LARGE_CHUNK = 1 << 20 };

static void *from_malloc(void *user, size_t size)
{
    (void)user;
    return malloc(size);
}

static void to_free(void *user, void *block, size_t size)
{
    (void)user;
    (void)size;
    free(block);
}

void *dol_take(const dol_Allocator *m, size_t size)
{
    return m->alloc(m->user, size);
}

dol_Context *dol_context_new(const dol_Allocator *allocator)
{
    dol_Allocator memory = {from_malloc, to_free, NULL};
    if (allocator)
        memory = *allocator;
    dol_Context *ctx = dol_take(&memory, sizeof *ctx);
    dol_Inner *inner = ctx ? dol_take(&memory, sizeof *inner) : NULL;
    if (!inner) {
        if (ctx)
            memory.release(memory.user, ctx, sizeof *ctx);
        return NULL;
    }
    memset(ctx, 0, sizeof *ctx);
    memset(inner, 0, sizeof *inner);
    inner->memory = memory;
    inner->last_change = inner->last_edit = SIZE_MAX;
    inner->region = &inner->temporary;
    dol_forget_all_finds(inner);
    ctx->inner = inner;
    inner->cache.memory = memory;
    ctx->serial = ctx->floor = inner->undo_floor = DOL_FIRST_SERIAL;
    ctx->depth_limit = DOL_CALLS_DEEP;
    ctx->max_growth = DOL_REUSE_AFTER - (size_t)1;
    return ctx;
}

void dol_buffer_free(const dol_Allocator *m, Buffer *b)
{
    if (b->data)
        m->release(m->user, b->data, b->cap);
    *b = (Buffer){NULL, 0, 0};
}

void dol_context_free(dol_Context *ctx)
{
    if (!ctx)
        return;
    dol_Inner *inner = ctx->inner;
    dol_Allocator memory = inner->memory;
    inner->region = NULL;
    dol_region_free(&memory, &inner->temporary);
    dol_region_free(&memory, &inner->failure);
    dol_region_free(&memory, &inner->law_memory);
    dol_region_free(&memory, &inner->results.latest);
    dol_region_free(&memory, &inner->results.before);
    dol_buffer_free(&memory, &inner->log);
    dol_buffer_free(&memory, &inner->differences);
    dol_buffer_free(&memory, &inner->places);
    dol_buffer_free(&memory, &inner->pairs);
    dol_buffer_free(&memory, &inner->counted);
    dol_buffer_free(&memory, &inner->shared);
    dol_buffer_free(&memory, &inner->effects);
    dol_buffer_free(&memory, &inner->parts);
    dol_buffer_free(&memory, &inner->marks);
    dol_buffer_free(&memory, &inner->slots);
    dol_buffer_free(&memory, &inner->todo);
    dol_buffer_free(&memory, &inner->hosts);
    memory.release(memory.user, inner, sizeof *inner);
    memory.release(memory.user, ctx, sizeof *ctx);
}

void dol_context_reset(dol_Context *ctx)
{
    dol_Inner *inner = ctx->inner;
    const dol_Chunk *latest = inner->temporary.chunks;
    bool unused = !latest || (ctx->next == (const char *)(latest + 1) && latest->size <= CHUNK &&
                              !latest->older);
    if (inner->call || unused)
        return;
    /* Keep one small chunk, because hosts often reset after every call. */
    dol_region_empty(&inner->memory, &inner->temporary);
    if (inner->temporary.used > CHUNK)
        dol_region_free(&inner->memory, &inner->temporary);
    dol_region_show(ctx);
}

void dol_context_set_depth(dol_Context *ctx, uint32_t calls)
{
    ctx->depth_limit = calls;
}

void dol_context_share_results(dol_Context *ctx)
{
    ctx->inner->share_results = true;
}

size_t dol_context_copied(const dol_Context *ctx)
{
    return ctx->inner->copied;
}

/* ---- regions ---- */

void dol_region_cut(const dol_Allocator *m, dol_Region *r, const dol_Chunk *stop)
{
    while (r->chunks != stop) {
        dol_Chunk *c = r->chunks;
        r->chunks = c->older;
        r->used -= c->size;
        m->release(m->user, c, c->size);
    }
}

void *dol_alloc_slow(dol_Context *ctx, size_t size)
{
    dol_Inner *inner = ctx->inner;
    dol_Region *r = inner->region;
    size_t chunk = CHUNK > 0 && r->used / 2 > CHUNK ? r->used / 2 : CHUNK;
    /* limit the chunk size, because smaller chunks let loops reclaim memory sooner */
    if (chunk > LARGE_CHUNK)
        chunk = LARGE_CHUNK;
    if (size > SIZE_MAX / 2 - CHUNK)
        dol_trap(ctx, DOL_TRAP_MEMORY, "");
    size_t need = (size + 7u) & ~(size_t)7u;
    if (chunk < need + sizeof(dol_Chunk))
        chunk = need + sizeof(dol_Chunk);
    dol_Chunk *c = dol_take(&inner->memory, chunk);
    if (!c)
        dol_trap(ctx, DOL_TRAP_MEMORY, "");
    dol_region_hide(ctx);
    *c = (dol_Chunk){r->chunks, chunk, (char *)(c + 1)};
    r->chunks = c;
    r->used += chunk;
    dol_region_show(ctx);
    ctx->next += need;
    return c + 1;
}

void dol_buffer_grow(dol_Context *ctx, Buffer *b, size_t more)
{
    const dol_Allocator *m = &ctx->inner->memory;
    size_t cap = b->cap * 2 + more + 256;
    char *data = cap > b->cap ? dol_take(m, cap) : NULL;
    if (!data)
        dol_trap(ctx, DOL_TRAP_MEMORY, "");
    size_t len = b->len;
    if (len)
        memcpy(data, b->data, len);
    dol_buffer_free(m, b);
    *b = (Buffer){data, len, cap};
}

/* ---- the undo log ---- */

void dol_log(dol_Context *ctx, ChangeKind kind, void *at, size_t size, size_t tail)
{
    if (!ctx->logging)
        return;
    dol_Inner *inner = ctx->inner;
    size_t start = inner->log.len, saved = kind == CHANGE_INSERTED ? 0 : size;
    size_t room = sizeof(Change) + ((saved + 7u) & ~(size_t)7u);
    Change c = {inner->last_change, at, size, tail, kind};
    char *place = dol_buffer_add(ctx, &inner->log, NULL, room);
    memcpy(place, &c, sizeof c);
    if (saved)
        memcpy(place + sizeof c, at, saved);
    inner->last_change = start;
    inner->may_shorten = true;
}

void dol_undo(dol_Context *ctx, size_t to)
{
    dol_Inner *inner = ctx->inner;
    dol_forget_all_finds(inner);
    while (inner->log.len > to) {
        const char *place = inner->log.data + inner->last_change;
        Change c;
        memcpy(&c, place, sizeof c);
        if (c.kind == CHANGE_ITEMS)
            dol_undo_edit(inner, (const ItemsChange *)(const void *)place);
        else if (c.kind == CHANGE_INSERTED)
            memmove(c.at, c.at + c.size, c.tail);
        else if (c.kind == CHANGE_REMOVED)
            memmove(c.at + c.size, c.at, c.tail);
        else if (c.kind == CHANGE_NODE)
            dol_drop_kept(ctx, (Head *)(void *)(c.at - offsetof(Head, count)));
        if (c.kind != CHANGE_ITEMS && c.kind != CHANGE_INSERTED)
            memcpy(c.at, place + sizeof c, c.size);
        inner->log.len = inner->last_change;
        inner->last_change = c.previous;
    }
}

/* Increments the running call's epoch, which invalidates all "already in the undo log" marks. This
   is needed at a savepoint: an item that was logged before the savepoint must be logged again when
   it is next edited. */
static void begin_epoch(const dol_Context *ctx)
{
    if (dol_running(ctx))
        dol_running(ctx)->epoch++;
}

dol_Mark dol_mark(dol_Context *ctx)
{
    begin_epoch(ctx);
    dol_Inner *inner = ctx->inner;
    dol_Mark m = {inner->undo_floor, inner->log.len, inner->effects.len, ctx->logging};
    ctx->logging = true;
    ctx->floor = inner->undo_floor = ctx->serial += 2;
    return m;
}

/* Resets ctx->floor to the serial of the enclosing savepoint. The floor never drops below the
   serial at the last call of dol_watch_blocks, because writes to blocks older than that call must
   still take the slow path. */
static void lower_floor(dol_Context *ctx, dol_Mark mark)
{
    uint64_t least = ctx->inner->looked_at;
    ctx->inner->undo_floor = mark.floor;
    ctx->floor = mark.floor > least ? mark.floor : least;
}

/* Restores ctx->logging to its value at the savepoint. If this turns logging off, no savepoint is
   left, so the undo records that were needed only for savepoints are dropped. */
static void stop_logging(dol_Context *ctx, dol_Mark mark)
{
    ctx->logging = mark.logging;
    if (!ctx->logging)
        dol_shorten_log(ctx->inner, mark.log);
}

void dol_keep(dol_Context *ctx, dol_Mark mark)
{
    lower_floor(ctx, mark);
    stop_logging(ctx, mark);
}

void dol_rollback(dol_Context *ctx, dol_Mark mark)
{
    dol_undo(ctx, mark.log);
    begin_epoch(ctx);
    ctx->inner->effects.len = mark.effects;
    lower_floor(ctx, mark);
    stop_logging(ctx, mark);
}

/* ---- outermost calls ---- */

static void open_call(dol_Context *ctx, Call *call, dol_System *system)
{
    dol_Inner *inner = ctx->inner;
    Results *results = system && !inner->share_results ? &system->results : &inner->results;
    /* set the fields one by one; a memset of the struct takes longer than a short DOL call */
    call->state = NULL;
    call->made = NULL;
    call->catcher = NULL;
    call->stored = call->unchecked = call->again = false;
    call->sent = 0;
    call->system = inner->system = system;
    call->outer = inner->region;
    call->region = system ? &results->latest : &inner->temporary;
    inner->call = call;
    inner->log.len = inner->effects.len = 0;
    inner->last_change = inner->last_edit = SIZE_MAX;
    inner->law_frames = NULL;
    inner->old_states = NULL;
    inner->copied = 0;
    memset(inner->flags, 0, sizeof inner->flags);
    inner->effects_end = NULL;
    inner->in_laws = inner->no_caching = inner->may_shorten = false;
    inner->instead = NULL;
    inner->unsent = SIZE_MAX;
    dol_forget_all_finds(inner);
    dol_region_empty(&inner->memory, &inner->law_memory);
    ctx->floor = inner->undo_floor = call->first = ctx->serial += 2;
    ctx->depth = 0;
    ctx->max_growth = DOL_REUSE_AFTER - (size_t)1;
    if (system) {
        dol_Region oldest = results->before;
        if (system->dead || system->dead_before || system->dead_blobs || system->dead_blobs_before)
            dol_reclaim(ctx, system);
        dol_region_empty(&system->heap.memory, &oldest);
        results->before = results->latest;
        results->latest = oldest;
        system->known_before = system->known;
        system->calls++;
        system->epoch++;
    }
    dol_region_enter(ctx, call->region);
    call->chunk = call->region->chunks;
    call->next = ctx->next;
    call->end = ctx->end;
}

/* Frees everything that the call has allocated in its region. */
static void drop_memory(dol_Context *ctx, const Call *call)
{
    dol_region_hide(ctx);
    dol_region_cut(&ctx->inner->memory, call->region, call->chunk);
    ctx->inner->region = call->region;
    ctx->next = call->next;
    ctx->end = call->end;
}

static void close_call(dol_Context *ctx, const Call *call)
{
    dol_Inner *inner = ctx->inner;
    inner->call = NULL;
    inner->system = NULL;
    inner->failing = false;
    ctx->logging = false;
    if (inner->cache.slabs)
        dol_empty_cache(inner);
    dol_region_enter(ctx, call->outer);
}

/* Points system->state back at the struct that the call has modified. While the call ran,
   system->state pointed to a backup copy. */
static void stop_working(dol_System *system)
{
    system->state = system->working;
    system->working = NULL;
}

/* Runs the body of a call. For a call on a system, first backs up the top-level struct of the
   state. */
static void run(dol_Context *ctx, Call *call, void (*body)(dol_Context *, void *), void *data)
{
    dol_System *system = call->system;
    if (system) {
        void *backup = dol_alloc(ctx, system->type->size);
        call->state = system->working = system->state;
        system->state = memcpy(backup, call->state, system->type->size);
        system->inner = ctx->inner;
        dol_verify_begin(call);
    }
    body(ctx, data);
    if (system) {
        dol_verify_state(ctx, call);
        dol_store(ctx, system, call->state, call->first);
        stop_working(system);
        dol_verify_stored(call);
        /* Clear the "edited" mark of all tree nodes at once: a node is marked only while its
           `edited` field equals this counter. */
        system->calls++;
        if (call->unchecked)
            dol_forget_known(system, NULL);
        system->doubtful |= call->unchecked;
    }
    call->stored = true;
}

/* Delivers the queued effects of the call to the host. If an effect traps, control jumps back into
   dol_protect, which calls this function again for the remaining effects. */
static void send_effects(dol_Context *ctx, Call *call)
{
    dol_Inner *inner = ctx->inner;
    while (call->sent < inner->effects.len) {
        Effect e;
        memcpy(&e, inner->effects.data + call->sent, sizeof e);
        call->sent += sizeof e;
        e.send(ctx, dol_host(ctx, e.key, e.module, e.at), e.args);
    }
}

#ifdef __wasm__
void dol_send_rest(dol_Context *ctx)
{
    dol_Inner *inner = ctx->inner;
    Call call = {.stored = true,
                 .again = true,
                 .sent = inner->unsent,
                 .outer = inner->region,
                 .region = &inner->temporary};
    if (inner->unsent >= inner->effects.len)
        return;
    inner->call = &call;
    dol_region_enter(ctx, call.region);
    send_effects(ctx, &call);
    close_call(ctx, &call);
    inner->unsent = SIZE_MAX;
}
#endif

DOL_FLAT bool dol_protect(dol_Context *ctx, dol_System *system, void (*body)(dol_Context *, void *),
                          void *data)
{
    Call call;
    open_call(ctx, &call, system);
    if (setjmp(call.jump) == 0) /* a trap in the body or in an effect jumps back here */
        run(ctx, &call, body, data);
    if (!call.stored)
        return false;
    if (ctx->inner->effects.len) {
        dol_region_enter(ctx, call.region);
        send_effects(ctx, &call);
    }
    close_call(ctx, &call);
    return true;
}

DOL_FLAT bool dol_call(dol_Context *ctx, dol_System *system, void (*body)(dol_Context *, void *),
                       void *data)
{
    dol_Inner *inner = ctx->inner;
    /* no nested calls: a host function that calls DOL code must use another context */
    if (inner->call)
        dol_trap_text(ctx, DOL_TRAP_HOST, "", dol_str("a context runs one call at a time"));
    if (inner->error.name) {
        dol_region_free(&inner->memory, &inner->failure);
        memset(&inner->error, 0, sizeof inner->error);
    }
    return dol_protect(ctx, system, body, data);
}

void *dol_state(dol_Context *ctx)
{
    return ctx->inner->call ? ctx->inner->call->state : NULL;
}

void dol_unwind(dol_Context *ctx)
{
    dol_Inner *inner = ctx->inner;
    Call *call = inner->call;
    if (!call) {
        fprintf(stderr, "dol: %s outside of dol_call at %s\n", inner->error.name, inner->error.at);
        abort();
    }
    inner->failing = false;
#ifndef __wasm__
    if (call->catcher)
        longjmp(*call->catcher, 1);
#endif
    if (call->made) {
        dol_forget(ctx, call->made);
        dol_system_free(call->made);
        call->system = inner->system = call->outer_system;
    }
    if (!call->stored) {
        dol_undo(ctx, 0);
        if (call->system) {
            if (call->system->working) {
                dol_verify_trap(call);
                memcpy(call->state, call->system->state, call->system->type->size);
                stop_working(call->system);
            }
            dol_forget(ctx, call->system);
            call->system->calls++;
        }
        drop_memory(ctx, call);
        /* Close the call first, because on WebAssembly the longjmp returns straight to the host. */
        close_call(ctx, call);
    }
#ifdef __wasm__
    else {
        inner->unsent = call->sent;
        if (call->again)
            inner->error = inner->first;
        else
            inner->first = inner->error;
        close_call(ctx, call);
    }
#endif
    longjmp(call->jump, 1);
}

/* ---- hosts and effects ---- */

bool dol_context_set_host(dol_Context *ctx, const void *key, const void *table)
{
    Buffer *b = &ctx->inner->hosts;
    for (size_t i = 0; i < b->len; i += sizeof(HostTable)) {
        HostTable *h = (HostTable *)(void *)(b->data + i);
        if (h->key == key) {
            h->table = table;
            return true;
        }
    }
    const dol_Allocator *m = &ctx->inner->memory;
    size_t cap = b->len + sizeof(HostTable);
    char *data = dol_take(m, cap);
    if (!data)
        return false;
    HostTable h = {key, table};
    if (b->len)
        memcpy(data, b->data, b->len);
    memcpy(data + b->len, &h, sizeof h);
    dol_buffer_free(m, b);
    *b = (Buffer){data, cap, cap};
    return true;
}

const void *dol_host(dol_Context *ctx, const void *key, const char *module, const char *at)
{
    const Buffer *b = &ctx->inner->hosts;
    for (size_t i = 0; i < b->len; i += sizeof(HostTable)) {
        HostTable h;
        memcpy(&h, b->data + i, sizeof h);
        if (h.key == key && h.table)
            return h.table;
    }
    Text t = {ctx, NULL, 0, 0};
    dol_text_str(&t, "no host functions were given for module ");
    dol_text_str(&t, module);
    dol_trap_text(ctx, DOL_TRAP_HOST, at, dol_text_end(&t));
    return NULL;
}

void dol_effect(dol_Context *ctx, const void *key, const char *module, const char *at,
                void (*send)(dol_Context *, const void *, const void *), const void *args,
                size_t size)
{
    dol_host(ctx, key, module, at);
    Effect e = {key, module, at, send, size ? dol_capture(ctx, args, size) : NULL};
    dol_buffer_add(ctx, &ctx->inner->effects, &e, sizeof e);
    ctx->inner->effects_next = ctx->next;
    ctx->inner->effects_end = ctx->end;
}
