/* The on-disk verdict cache: one file per module, with records keyed by fingerprint and a checksum
   at the end. A file that is corrupt, or was written by a different build of dolc, is treated as
   empty. Spans are stored relative to their function or gene, so moving it keeps its record
   valid. */
#include "prove/inner.h"

#include "util/fs.h"
#include "prove/identity.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_FILE_BYTES = 64 << 20 };

/* All properties of one function or gene. */
typedef struct Record {
    Fingerprint fingerprint;
    const char *text; /* the serialised properties */
    size_t len;
    bool used; /* looked up or added in this run */
} Record;

struct Cache {
    Arena *arena;
    const char *dir, *path;
    Map records; /* Fingerprint.a -> Record */
    bool changed;
};

static Fingerprint checksum(const char *text, size_t n)
{
    Fingerprint sum = {0, 0};
    fingerprint_add(&sum, text, n);
    return sum;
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
   validation, because the file's checksum has been verified. */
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
    while (at < end) {
        Record *r = ARENA_NEW(c->arena, Record);
        r->fingerprint.a = take_number(&at);
        r->fingerprint.b = take_number(&at);
        r->len = take_number(&at);
        r->text = at;
        at += r->len;
        map_put(c->arena, &c->records, r->fingerprint.a, r);
    }
}

static const char header[] = "dolc proofs " PROVER_IDENTITY "\n";

Cache *cache_open(Arena *a, const char *dir, const char *module)
{
    enum { CHECKSUM_BYTES = 34 }; /* two 16-digit numbers, a space and a newline */
    Cache *c = ARENA_NEW(a, Cache);
    char *text, sum[CHECKSUM_BYTES + 1];
    size_t n, first = sizeof header - 1;
    *c = (Cache){.arena = a, .dir = dir, .path = arena_printf(a, "%s/%s.proofs", dir, module)};
    if (fs_read(a, c->path, MAX_FILE_BYTES, &text, &n) || n < first + CHECKSUM_BYTES ||
        memcmp(text, header, first) != 0)
        return c;
    Fingerprint is = checksum(text, n - CHECKSUM_BYTES);
    snprintf(sum, sizeof sum, "%016" PRIx64 " %016" PRIx64 "\n", is.a, is.b);
    if (memcmp(sum, text + n - CHECKSUM_BYTES, CHECKSUM_BYTES) == 0)
        read_records(c, text + first, text + n - CHECKSUM_BYTES);
    return c;
}

static Span take_span(const char **at, uint32_t anchor)
{
    Span s = {.lo = (uint32_t)take_number(at) + anchor};
    s.hi = (uint32_t)take_number(at) + anchor;
    return s;
}

static void take_property(Prover *p, const char **at, uint32_t anchor)
{
    Verdict v = (Verdict)take_number(at);
    Span span = take_span(at, anchor);
    const char *about = take_text(p->arena, at);
    Property *c = property_add(p, v, span, about, take_text(p->arena, at));
    c->reason = take_text(p->arena, at);
    for (uint64_t n = take_number(at); n-- > 0;)
        vec_push(p->arena, &c->inputs, take_text(p->arena, at));
    for (uint64_t n = take_number(at); n-- > 0;)
        vec_push(p->arena, &c->conflict, take_span(at, anchor));
    c->call.function = take_text(p->arena, at);
    c->call.state = take_text(p->arena, at);
    c->call.args = take_text(p->arena, at);
    c->call.trap = take_text(p->arena, at);
    c->call.test = take_text(p->arena, at);
    c->call.is_confirmed = take_number(at) != 0;
}

bool cache_find(Cache *c, Prover *p, Fingerprint fingerprint, uint32_t anchor)
{
    Record *r = c ? map_get(&c->records, fingerprint.a) : NULL;
    if (!r || r->fingerprint.b != fingerprint.b)
        return false;
    r->used = true;
    for (const char *at = r->text; at < r->text + r->len;)
        take_property(p, &at, anchor);
    return true;
}

/* ---- writing ------------------------------------------------------------------------------- */

static void put_text(Out *o, const char *text)
{
    if (text)
        out_printf(o, "%zx:%s ", strlen(text), text);
    else
        out_str(o, "- ");
}

static void put_span(Out *o, Span s, uint32_t anchor)
{
    out_printf(o, "%" PRIx32 " %" PRIx32 " ", s.lo - anchor, s.hi - anchor);
}

static void put_property(Out *o, const Property *c, uint32_t anchor)
{
    out_printf(o, "%x ", (unsigned)c->verdict);
    put_span(o, c->span, anchor);
    put_text(o, c->about);
    put_text(o, c->text);
    put_text(o, c->reason);
    out_printf(o, "%" PRIx32 " ", c->inputs.len);
    for (uint32_t i = 0; i < c->inputs.len; i++)
        put_text(o, c->inputs.data[i]);
    out_printf(o, "%" PRIx32 " ", c->conflict.len);
    for (uint32_t i = 0; i < c->conflict.len; i++)
        put_span(o, c->conflict.data[i], anchor);
    put_text(o, c->call.function);
    put_text(o, c->call.state);
    put_text(o, c->call.args);
    put_text(o, c->call.trap);
    put_text(o, c->call.test);
    out_str(o, c->call.is_confirmed ? "1 " : "0 ");
}

void cache_add(Cache *c, Fingerprint fingerprint, uint32_t anchor, const Property *properties,
               uint32_t n)
{
    if (!c)
        return;
    Out o = {.arena = c->arena};
    for (uint32_t i = 0; i < n; i++)
        put_property(&o, &properties[i], anchor);
    Record *r = ARENA_NEW(c->arena, Record);
    *r = (Record){fingerprint, o.data, o.len, true};
    map_put(c->arena, &c->records, fingerprint.a, r);
    c->changed = true;
}

/* Writes up to *left of the records whose `used` flag equals `used`, and decrements *left. */
static void put_records(const Cache *c, Out *o, bool used, uint32_t *left)
{
    for (uint32_t i = 0; i < c->records.len && *left; i++) {
        const Record *r = c->records.entries[i].value;
        if (r->used != used)
            continue;
        out_printf(o, "%" PRIx64 " %" PRIx64 " %zx ", r->fingerprint.a, r->fingerprint.b, r->len);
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
    Fingerprint sum = checksum(o.data, o.len);
    out_printf(&o, "%016" PRIx64 " %016" PRIx64 "\n", sum.a, sum.b);
    fs_write_output(c->path, o.data, o.len); /* a failure only costs time in the next run */
    out_free(&o);
}
