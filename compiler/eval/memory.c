/* Memory for values: a heap that only grows during a call, and a stack of frames. */
#include "eval/interp.h"

#include <stdlib.h>

void *ev_alloc(Eval *ev, size_t bytes)
{
    return arena_alloc(ev->heap, bytes);
}

/* ---- the stack ---- */

enum { CHUNK_WORDS = 1 << 15 };

static StackChunk *chunk_for(Eval *ev, uint32_t words)
{
    StackChunk *c = ev->stack.chunk;
    /* Reuse the chunks that earlier, deeper calls have left allocated. */
    while (c && c->next) {
        c = c->next;
        if ((size_t)(c->end - c->words) >= words)
            return c;
    }
    uint32_t n = words > CHUNK_WORDS ? words : CHUNK_WORDS;
    StackChunk *fresh = ev_alloc_lasting(ev, sizeof *fresh + n * sizeof(Word));
    fresh->end = fresh->words + n;
    fresh->prev = c;
    if (c)
        c->next = fresh;
    return fresh;
}

Word *ev_push(Eval *ev, uint32_t words)
{
    WordStack *s = &ev->stack;
    if (!s->chunk || (size_t)(s->chunk->end - s->at) < words) {
        s->chunk = chunk_for(ev, words);
        s->at = s->chunk->words;
    }
    Word *p = s->at;
    s->at += words;
    memset(p, 0, words * sizeof *p);
    return p;
}

StackMark ev_mark(const Eval *ev)
{
    return (StackMark){ev->stack.chunk, ev->stack.at};
}

void ev_release(Eval *ev, StackMark m)
{
    /* If m.chunk is NULL, the mark was taken before any chunk was allocated. In that case, empty
       the stack but keep its chunks. */
    if (m.chunk) {
        ev->stack.chunk = m.chunk;
        ev->stack.at = m.at;
    } else if (ev->stack.chunk) {
        while (ev->stack.chunk->prev)
            ev->stack.chunk = ev->stack.chunk->prev;
        ev->stack.at = ev->stack.chunk->words;
    }
}

/* ---- strings ---- */

Str *ev_str_room(Eval *ev, uint64_t n)
{
    if (n > SIZE_MAX / 2)
        ev_trap(ev, HTRAP_MEMORY, ev->span);
    Str *s = ev_alloc(ev, sizeof *s + (size_t)n + 1);
    s->len = n;
    return s;
}

Str *ev_str(Eval *ev, const char *text, uint64_t n)
{
    Str *s = ev_str_room(ev, n);
    if (n)
        memcpy(s->text, text, (size_t)n);
    return s;
}

Out *ev_text(Eval *ev)
{
    if (ev->texts_open == ev->texts.len)
        vec_push(ev->tables, &ev->texts, ARENA_NEW(ev->tables, Out));
    Out *o = ev->texts.data[ev->texts_open++];
    o->len = 0;
    out_str(o, "");
    return o;
}

void ev_text_end(Eval *ev)
{
    ev->texts_open--;
}
