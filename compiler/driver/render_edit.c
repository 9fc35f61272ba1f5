/* Shows a suggested fix as edited source lines, so that a label such as "add it" is understandable
   without an editor. */
#include "driver/render.h"

#include <stdlib.h>
#include <string.h>

enum { MAX_LINES = 6 }; /* maximum number of lines shown for a fix */

typedef struct Inserted { /* a range of bytes in the new text */
    size_t lo, hi;
} Inserted;

/* A range of source lines that a fix changes, and the text that replaces them. */
typedef struct Hunk {
    SourceFile *file;
    uint32_t first, last; /* line numbers */
    Out text;             /* the lines after the edits */
    Inserted inserted[MAX_LINES];
    uint32_t count;
} Hunk;

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

static int by_place(const void *x, const void *y)
{
    const FixEdit *a = x, *b = y;
    return a->span.lo < b->span.lo ? -1 : a->span.lo > b->span.lo;
}

static uint32_t offset_of_line(SourceFile *f, uint32_t line)
{
    uint32_t len;
    return f->base + (uint32_t)(source_line(f, line, &len) - f->text);
}

/* Returns the byte range of the replacement `text` that should be marked as inserted. Trims any
   prefix or suffix that `text` shares with `old`, provided that something remains. Then trims
   surrounding whitespace. */
static Inserted new_bytes(const char *text, const char *old, size_t old_len)
{
    size_t hi = strlen(text), lo = 0, end = old_len;
    while (lo < hi && lo < end && text[lo] == old[lo])
        lo++;
    while (hi > lo && end > lo && text[hi - 1] == old[end - 1]) {
        hi--;
        end--;
    }
    if (lo == hi && old_len) {
        lo = 0;
        hi = strlen(text);
    }
    while (hi > lo && is_blank(text[hi - 1]))
        hi--;
    while (lo < hi && is_blank(text[lo]))
        lo++;
    return (Inserted){lo, hi};
}

static void note_inserted(Hunk *h, const char *text, const char *old, size_t old_len)
{
    size_t at = h->text.len;
    Inserted n = new_bytes(text, old, old_len);
    out_str(&h->text, text);
    if (n.lo == n.hi && old_len && memchr(old, '\n', old_len)) /* two lines were joined */
        n = (Inserted){strlen(text), strlen(text) + 1};
    if (n.lo < n.hi && h->count < MAX_LINES)
        h->inserted[h->count++] = (Inserted){at + n.lo, at + n.hi};
}

/* Builds the hunk `h`, starting with the edit e[0]. Subsequent edits are merged into the hunk as
   long as they begin on one of its lines. Returns the number of edits consumed, which is at least
   1. */
static uint32_t fill(Hunk *h, Session *s, const FixEdit *e, uint32_t n)
{
    Place p = render_place(s, e->span);
    h->file = p.file;
    h->first = p.from.line;
    h->last = p.to.line;
    uint32_t done = offset_of_line(p.file, p.from.line), i = 0, len;
    for (; i < n; i++) {
        p = render_place(s, e[i].span);
        if (p.file != h->file || p.from.line > h->last || e[i].span.lo < done)
            break;
        out_bytes(&h->text, h->file->text + (done - h->file->base), e[i].span.lo - done);
        note_inserted(h, e[i].text, h->file->text + (e[i].span.lo - h->file->base),
                      e[i].span.hi - e[i].span.lo);
        done = e[i].span.hi;
        h->last = p.to.line;
    }
    const char *end = source_line(h->file, h->last, &len) + len;
    const char *rest = h->file->text + (done - h->file->base);
    if (rest < end)
        out_bytes(&h->text, rest, (size_t)(end - rest));
    return i ? i : 1;
}

/* Finds the inserted text on one line of the hunk, and stores its range in m->from and m->to. The
   line is bytes [lo, hi) of h->text. Returns false if nothing was inserted on that line. */
static bool new_part(const Hunk *h, size_t lo, size_t hi, MarkedLine *m)
{
    bool found = false;
    for (uint32_t i = 0; i < h->count; i++) {
        Inserted x = h->inserted[i];
        if (x.hi <= lo || x.lo >= hi)
            continue;
        size_t from = x.lo > lo ? x.lo - lo : 0, to = (x.hi < hi ? x.hi : hi) - lo;
        while (from < to && is_blank(h->text.data[lo + from]))
            from++;
        if (!found)
            m->from = (uint32_t)from;
        m->to = (uint32_t)to;
        found = found || from < to;
    }
    return found;
}

static void show_new(Out *out, const Hunk *h, uint32_t *left, unsigned gutter, const char *color)
{
    uint32_t number = h->first;
    for (size_t lo = 0; lo < h->text.len; number++) {
        const char *end = memchr(h->text.data + lo, '\n', h->text.len - lo);
        size_t hi = end ? (size_t)(end - h->text.data) : h->text.len;
        MarkedLine m = {.text = h->text.data + lo, .len = (uint32_t)(hi - lo), .number = number};
        if (new_part(h, lo, hi, &m)) {
            if (*left == 0) {
                out_printf(out, " %*s ...\n", (int)gutter, "");
                return;
            }
            --*left;
            render_line(out, &m, '+', gutter, color, NULL);
        }
        lo = hi + 1;
    }
}

/* Shows the text that a fix removes, unless the diagnostic's own snippet already underlines it. */
static void show_removed(Out *out, Session *s, const Diag *d, const FixEdit *e, uint32_t n,
                         unsigned gutter, const char *color)
{
    for (uint32_t i = 0; i < n; i++) {
        Place p = render_place(s, e[i].span);
        bool marked = d->span.lo <= e[i].span.lo && e[i].span.hi <= d->span.hi;
        if (p.file && e[i].span.hi > e[i].span.lo && !marked)
            render_snippet(out, &p, '-', gutter, color, NULL);
    }
}

/* Whether the label already contains the new text, as in `did you mean 'x'?`. */
static bool label_shows(const Fix *f)
{
    const char *text = f->edits.data[0].text;
    size_t len = strlen(text);
    while (len && is_blank(text[len - 1]))
        len--;
    while (len && is_blank(*text)) {
        text++;
        len--;
    }
    for (const char *p = f->label; len && strlen(p) >= len; p++)
        if (memcmp(p, text, len) == 0)
            return true;
    return false;
}

void render_edits(Out *out, Session *s, const Diag *d, const Fix *f, unsigned gutter,
                  const char *color)
{
    uint32_t n = f->edits.len, left = MAX_LINES;
    if (!n || (n == 1 && label_shows(f)))
        return;
    FixEdit *edits = ARENA_ARRAY(s->arena, FixEdit, n);
    memcpy(edits, f->edits.data, n * sizeof *edits);
    qsort(edits, n, sizeof *edits, by_place);
    for (uint32_t i = 0; i < n && left;) {
        Hunk h = {0};
        if (!render_place(s, edits[i].span).file)
            return;
        uint32_t taken = fill(&h, s, edits + i, n - i);
        if (h.count)
            show_new(out, &h, &left, gutter, color);
        else
            show_removed(out, s, d, edits + i, taken, gutter, color);
        out_free(&h.text);
        i += taken;
    }
}
