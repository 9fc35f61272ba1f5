/* Caches the verdicts of a whole program, so that an unchanged program need not even be lowered. */
#include "prove/inner.h"

#include <inttypes.h>
#include <string.h>

/* Returns a fingerprint of all sources and options. *names receives a fingerprint of the file paths
   alone. It selects the cache file, so each program keeps only its latest verdicts. */
static Fingerprint sources_of(const Session *s, const Program *program, const ProveOptions *o,
                              Fingerprint *names)
{
    Fingerprint all = {o->trials, o->unroll};
    *names = (Fingerprint){0, 0};
    for (uint32_t i = 0; i < s->sources.files.len; i++) {
        const SourceFile *f = s->sources.files.data[i];
        fingerprint_add(names, f->path, strlen(f->path));
        fingerprint_add(&all, f->path, strlen(f->path));
        fingerprint_add(&all, f->text, f->len);
    }
    for (uint32_t i = 0; i < program->modules.len; i++)
        fingerprint_add(&all, &program->modules.data[i]->requested, sizeof(bool));
    return all;
}

static Cache *open_run(Arena *a, const ProveOptions *o, Fingerprint names)
{
    return cache_open(a, o->cache, arena_printf(a, "run-%016" PRIx64, names.a));
}

bool prove_cache_lookup(Session *s, const Program *program, const ProveOptions *o, Proof *out)
{
    Fingerprint names, all;
    if (!o->cache)
        return false;
    Prover p = {.arena = s->arena, .proof = out, .own = arena_new(0, NULL, NULL)};
    *out = (Proof){0};
    all = sources_of(s, program, o, &names);
    bool found = cache_find(open_run(p.own, o, names), &p, all, 0);
    arena_free(p.own);
    for (uint32_t i = 0; o->confirm && i < out->properties.len; i++)
        found = found && !property_is_unconfirmed(&out->properties.data[i]);
    return found;
}

void prove_cache_store(Session *s, const Program *program, const ProveOptions *o,
                       const Proof *proof)
{
    Fingerprint names, all;
    if (!o->cache || !proof->is_final)
        return;
    Arena *a = arena_new(0, NULL, NULL);
    all = sources_of(s, program, o, &names);
    Cache *c = open_run(a, o, names);
    cache_add(c, all, 0, proof->properties.data, proof->properties.len);
    cache_close(c, 1);
    arena_free(a);
}
