/* Caches the verdicts of a whole program, so that an unchanged program need not even be lowered. */
#include "prove/inner.h"

#include <string.h>

static Digest key_of(const Session *s, const Program *program, const ProveOptions *o)
{
    Sha256 key = sha256_start();
    cache_key_options(&key, o);
    for (uint32_t i = 0; i < s->sources.files.len; i++) {
        const SourceFile *f = s->sources.files.data[i];
        const uint64_t len = f->len;
        sha256_add(&key, f->path, strlen(f->path) + 1);
        sha256_add(&key, &len, sizeof len);
        sha256_add(&key, f->text, f->len);
    }
    for (uint32_t i = 0; i < program->modules.len; i++)
        sha256_add(&key, &program->modules.data[i]->requested, sizeof(bool));
    return sha256_finish(&key);
}

/* Opens the cache file of a program. The file is named after the paths of the sources, so only the
   latest verdicts of each program are kept. */
static Cache *open_run(Arena *a, const Session *s, const ProveOptions *o)
{
    enum { NAME_BYTES = 8 };
    Sha256 paths = sha256_start();
    Out name = {.arena = a};
    for (uint32_t i = 0; i < s->sources.files.len; i++)
        sha256_add(&paths, s->sources.files.data[i]->path,
                   strlen(s->sources.files.data[i]->path) + 1);
    const Digest digest = sha256_finish(&paths);
    out_str(&name, "run-");
    for (uint32_t i = 0; i < NAME_BYTES; i++)
        out_printf(&name, "%02x", digest.bytes[i]);
    return cache_open(a, o->cache, name.data);
}

bool prove_cache_lookup(Session *s, const Program *program, const ProveOptions *o, Proof *out)
{
    if (!o->cache)
        return false;
    Prover p = {.arena = s->arena, .own = arena_new(0, NULL, NULL)};
    const Digest key = key_of(s, program, o);
    Findings all = {0};
    bool found = cache_find(open_run(p.own, s, o), &p, &key, 0, &all);
    *out = (Proof){0};
    for (uint32_t i = 0; i < all.len; i++)
        proof_add(s->arena, out, &all.data[i].property);
    arena_free(p.own);
    return found;
}

void prove_cache_store(Session *s, const Program *program, const ProveOptions *o,
                       const Proof *proof)
{
    if (!o->cache || !proof->is_final)
        return;
    Arena *a = arena_new(0, NULL, NULL);
    const Digest key = key_of(s, program, o);
    Cache *c = open_run(a, s, o);
    Findings all = {0};
    for (uint32_t i = 0; i < proof->properties.len; i++)
        vec_push(a, &all, ((Finding){.property = proof->properties.data[i]}));
    for (uint32_t i = 0; i < proof->remarks.len; i++)
        vec_push(a, &all, ((Finding){.property = proof->remarks.data[i]}));
    cache_add(c, &key, 0, &all);
    cache_close(c, 1);
    arena_free(a);
}
