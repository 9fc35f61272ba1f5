/* The on-disk verdict cache. There is one file per module, which holds records keyed by SHA-256 and
   ends with a checksum. A file that is corrupt, or was written by a different build of dolc, is
   treated as empty. Spans are stored relative to the enclosing function or gene, so moving a
   declaration does not invalidate its record. */
#include "prove/inner.h"

#include "util/fs.h"
#include "prove/identity.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_FILE_BYTES = 64 << 20 };

/* All findings of one function, gene or system. */
typedef struct Record {
    Digest key;
    const char *text; /* the serialised findings */
    size_t len;
    bool used; /* looked up or added in this run */
} Record;

struct Cache {
    Arena *arena;
    const char *dir, *path;
    Map records; /* index_of(key) -> Record */
    bool changed;
};

static uint64_t index_of(const Digest *key)
{
    uint64_t index;
    memcpy(&index, key->bytes, sizeof index);
    return index;
}

void cache_key_options(Sha256 *key, const ProveOptions *o)
{
    const uint32_t options[] = {o->unroll, o->trials, o->max_states};
    sha256_add(key, options, sizeof options);
}

/* ---- reading ------------------------------------------------------------------------------- */

static uint64_t take_number(const char **at)
{
    char *end;
    uint64_t v = strtoull(*at, &end, 16);
    *at = *end ? end + 1 : end;
    return v;
}

/* Parses a length-prefixed string such as "5:abcde ", or "- " for NULL. The input needs no
   validation, because the file's hash has been verified. */
static const char *take_text(Arena *a, const char **at)
{
    if (**at == '-') {
        *at += 2;
        return NULL;
    }
    size_t n = take_number(at);
    const char *text = arena_strndup(a, *at, n);
    *at += n + 1;
    return text;
}

static void read_records(Cache *c, const char *at, const char *end)
{
    while (end - at > SHA256_BYTES) {
        Record *r = ARENA_NEW(c->arena, Record);
        memcpy(r->key.bytes, at, SHA256_BYTES);
        at += SHA256_BYTES;
        r->len = take_number(&at);
        r->text = at;
        at += r->len;
        map_put(c->arena, &c->records, index_of(&r->key), r);
    }
}

static const char header[] = "dolc proofs " PROVER_IDENTITY "\n";

Cache *cache_open(Arena *a, const char *dir, const char *name)
{
    Cache *c = ARENA_NEW(a, Cache);
    char *text;
    size_t n, first = sizeof header - 1;
    *c = (Cache){.arena = a, .dir = dir, .path = arena_printf(a, "%s/%s.proofs", dir, name)};
    if (fs_read(a, c->path, MAX_FILE_BYTES, &text, &n) || n < first + SHA256_BYTES ||
        memcmp(text, header, first) != 0)
        return c;
    n -= SHA256_BYTES;
    const Digest sum = sha256(text, n);
    if (memcmp(sum.bytes, text + n, SHA256_BYTES) == 0)
        read_records(c, text + first, text + n);
    return c;
}

static Span take_span(const char **at, uint32_t anchor)
{
    Span s = {.lo = (uint32_t)take_number(at) + anchor};
    s.hi = (uint32_t)take_number(at) + anchor;
    return s;
}

static Property take_property(Arena *a, const char **at, uint32_t anchor)
{
    Property c = {.verdict = (Verdict)take_number(at)};
    c.remark = (Remark)take_number(at);
    c.span = take_span(at, anchor);
    c.about = take_text(a, at);
    c.caller = take_text(a, at);
    c.text = take_text(a, at);
    c.reason = take_text(a, at);
    c.trace = take_text(a, at);
    c.is_masked = take_number(at) != 0;
    for (uint64_t n = take_number(at); n-- > 0;)
        vec_push(a, &c.inputs, take_text(a, at));
    for (uint64_t n = take_number(at); n-- > 0;)
        vec_push(a, &c.conflict, take_span(at, anchor));
    c.test = take_text(a, at);
    return c;
}

static HFunc *take_function(Prover *p, const char **at)
{
    const char *name = take_text(p->own, at);
    return name ? content_find_function(p->contents, name) : NULL;
}

/* Parses one cached finding. The function and trap site that the finding refers to are guaranteed
   to exist, because the cache key includes that function's HIR. */
static Finding take_finding(Prover *p, const char **at, uint32_t anchor)
{
    Finding f = {.property = take_property(p->arena, at, anchor)};
    f.is_deferred = take_number(at) != 0;
    f.subject = take_function(p, at);
    HFunc *owner = take_function(p, at);
    if (owner) {
        f.site = outline_of(p->outlines, owner)->sites.all.data[take_number(at)];
        f.property.span = f.site->span;
    } else if (f.subject) {
        f.property.span = f.subject->span;
    }
    return f;
}

void findings_read(Prover *p, const char *text, size_t len, uint32_t anchor, Findings *out)
{
    for (const char *at = text; at < text + len;)
        vec_push(p->own, out, take_finding(p, &at, anchor));
}

bool cache_find(Cache *c, Prover *p, const Digest *key, uint32_t anchor, Findings *out)
{
    Record *r = map_get(&c->records, index_of(key));
    if (!r || memcmp(r->key.bytes, key->bytes, SHA256_BYTES) != 0)
        return false;
    r->used = true;
    findings_read(p, r->text, r->len, anchor, out);
    return true;
}

/* ---- writing ------------------------------------------------------------------------------- */

static void put_number(Out *o, uint32_t v)
{
    out_printf(o, "%" PRIx32 " ", v);
}

static void put_text(Out *o, const char *text)
{
    if (text)
        out_printf(o, "%zx:%s ", strlen(text), text);
    else
        out_str(o, "- ");
}

static void put_span(Out *o, Span s, uint32_t anchor)
{
    put_number(o, s.lo - anchor);
    put_number(o, s.hi - anchor);
}

static void put_property(Out *o, const Property *c, uint32_t anchor)
{
    put_number(o, c->verdict);
    put_number(o, c->remark);
    put_span(o, c->span, anchor);
    put_text(o, c->about);
    put_text(o, c->caller);
    put_text(o, c->text);
    put_text(o, c->reason);
    put_text(o, c->trace);
    put_number(o, c->is_masked);
    put_number(o, c->inputs.len);
    for (uint32_t i = 0; i < c->inputs.len; i++)
        put_text(o, c->inputs.data[i]);
    put_number(o, c->conflict.len);
    for (uint32_t i = 0; i < c->conflict.len; i++)
        put_span(o, c->conflict.data[i], anchor);
    put_text(o, c->test);
}

static void put_finding(Out *o, const Finding *f, uint32_t anchor)
{
    put_property(o, &f->property, anchor);
    put_number(o, f->is_deferred);
    put_text(o, f->subject ? f->subject->name : NULL);
    put_text(o, f->site ? f->site->fn->name : NULL);
    if (f->site)
        put_number(o, f->site->index);
}

void findings_write(Out *o, const Findings *findings, uint32_t anchor)
{
    for (uint32_t i = 0; i < findings->len; i++)
        put_finding(o, &findings->data[i], anchor);
}

void cache_add(Cache *c, const Digest *key, uint32_t anchor, const Findings *findings)
{
    Out o = {.arena = c->arena};
    findings_write(&o, findings, anchor);
    Record *r = ARENA_NEW(c->arena, Record);
    *r = (Record){*key, o.len ? o.data : "", o.len, true};
    map_put(c->arena, &c->records, index_of(key), r);
    c->changed = true;
}

/* Writes the records whose `used` flag equals `used`. Writes at most *left records, and subtracts
   their number from *left. */
static void put_records(const Cache *c, Out *o, bool used, uint32_t *left)
{
    for (uint32_t i = 0; i < c->records.len && *left; i++) {
        const Record *r = c->records.entries[i].value;
        if (r->used != used)
            continue;
        out_bytes(o, (const char *)r->key.bytes, SHA256_BYTES);
        out_printf(o, "%zx ", r->len);
        out_bytes(o, r->text, r->len);
        --*left;
    }
}

void cache_close(Cache *c, uint32_t max_records)
{
    if (!c->changed || fs_mkdirs(c->dir))
        return;
    Out o = {0};
    out_str(&o, header);
    put_records(c, &o, true, &max_records);
    put_records(c, &o, false, &max_records);
    const Digest sum = sha256(o.data, o.len);
    out_bytes(&o, (const char *)sum.bytes, SHA256_BYTES);
    /* errors are ignored: a missing cache only slows down the next run */
    fs_write_output(c->path, o.data, o.len);
    out_free(&o);
}
