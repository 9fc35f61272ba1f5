/* The pretty-printer for C code. As code is appended, the printer marks the possible break points
   in the current line. If the finished line is too long, it is wrapped at those marks. A bracketed
   group that does not fit is split across lines, with as many items on each line as fit. */
#include "emit/c/c.h"

#include <assert.h>
#include <limits.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum { COLUMNS = 100, STEP = 4 };

/* ---- marks ---- */

static void note(CText *o, CMarkKind kind)
{
    if (o->nmarks == o->capacity) {
        o->capacity = o->capacity ? o->capacity * 2 : 64;
        o->marks = realloc(o->marks, o->capacity * sizeof *o->marks);
        if (!o->marks)
            abort();
    }
    o->marks[o->nmarks++] = (CMark){.at = o->out.len - o->line, .kind = kind};
}

static void note_open(CText *o)
{
    note(o, C_OPEN);
    o->marks[o->nmarks - 1].other = o->open;
    o->open = o->nmarks;
}

/* Marks a closing bracket before it is written. The matching opening bracket may be on an earlier
   line. */
static void note_close(CText *o)
{
    if (!o->open)
        return;
    CMark *partner = &o->marks[o->open - 1];
    o->open = partner->other;
    partner->other = o->nmarks;
    partner->kind = C_GROUP;
    note(o, C_CLOSE);
}

void c_infix(CText *o, const char *operator, int level)
{
    out_char(&o->out, ' ');
    note(o, C_BREAK);
    o->marks[o->nmarks - 1].level = level;
    out_str(&o->out, operator);
    out_char(&o->out, ' ');
}

void c_align(CText *o)
{
    assert(o->open == o->nmarks && o->open);
    o->marks[o->open - 1].aligned = true;
}

/* ---- layout of a line that is too long ---- */

typedef struct Layout {
    const char *text;
    const CMark *marks;
    Out *out;
    size_t column;
    bool ascii; /* every byte is one column */
} Layout;

/* A range of the line being wrapped, and the range of marks that lie within it. */
typedef struct Part {
    size_t from, to;
    uint32_t first, end;
} Part;

/* Returns the width in columns. UTF-8 continuation bytes have no width. */
static size_t width(const char *s, size_t n)
{
    size_t columns = 0;
    for (size_t i = 0; i < n; i++)
        columns += ((unsigned char)s[i] & 0xC0u) != 0x80;
    return columns;
}

static size_t columns(const Layout *l, size_t from, size_t to)
{
    return l->ascii ? to - from : width(l->text + from, to - from);
}

static void put(Layout *l, size_t from, size_t to)
{
    out_bytes(l->out, l->text + from, to - from);
    l->column += columns(l, from, to);
}

static void new_line(Layout *l, size_t indent)
{
    while (l->out->len && l->out->data[l->out->len - 1] == ' ')
        l->out->len--;
    out_char(l->out, '\n');
    out_repeat(l->out, ' ', indent);
    l->column = indent;
}

/* Returns the index of the mark after mark `i`. If mark `i` opens a group, the whole group is
   skipped. */
static uint32_t next(const Layout *l, uint32_t i)
{
    return l->marks[i].kind == C_GROUP ? l->marks[i].other + 1 : i + 1;
}

/* Returns the index of the first mark of this kind in [i, end), not looking inside groups. Returns
   `end` if there is none. */
static uint32_t find(const Layout *l, uint32_t i, uint32_t end, CMarkKind kind)
{
    while (i < end && l->marks[i].kind != kind)
        i = next(l, i);
    return i;
}

/* Returns the index of the first break point with precedence `level` in [i, end), not looking
   inside groups. Returns `end` if there is none. */
static uint32_t piece_end(const Layout *l, uint32_t i, uint32_t end, int level)
{
    while (i < end && !(l->marks[i].kind == C_BREAK && l->marks[i].level == level))
        i = next(l, i);
    return i;
}

/* Returns the lowest precedence level of any break point in [i, end). Commas have the lowest. */
static int lowest_level(const Layout *l, uint32_t i, uint32_t end)
{
    int level = INT_MAX;
    for (; i < end; i = next(l, i))
        if (l->marks[i].kind == C_BREAK && l->marks[i].level < level)
            level = l->marks[i].level;
    return level;
}

static void fill(Layout *l, Part p, size_t indent, size_t after);

/* Breaks the line after " = " if the text up to offset `stop` is an assignment that does not fit.
   Returns the offset of the first byte that remains to be written. */
static size_t break_behind_equals(Layout *l, const Part *p, size_t stop, size_t indent)
{
    uint32_t i = find(l, p->first, p->end, C_ASSIGN);
    bool before = i < p->end && l->marks[i].at < stop;
    if (!before || l->column + columns(l, p->from, stop) <= COLUMNS)
        return p->from;
    put(l, p->from, l->marks[i].at);
    new_line(l, indent + STEP);
    return l->marks[i].at;
}

/* Returns the width of the unbreakable text that starts at offset `from`. That text ends at the
   first mark of `p`. If `p` has no marks, it runs to the end of `p`, and the `after` columns that
   follow `p` are added. */
static size_t bound(const Layout *l, const Part *p, size_t from, size_t after)
{
    return p->first < p->end ? columns(l, from, l->marks[p->first].at)
                             : columns(l, from, p->to) + after;
}

/* Returns the indentation for the continuation lines of a bracketed group. `after` is the width of
   the text that follows the group's last item. */
static size_t inner_indent(const Layout *l, const CMark *open, Part items, size_t indent,
                           size_t after)
{
    if (!open->aligned)
        return indent + STEP;
    bool fits = l->column <= COLUMNS / 2;
    while (fits && items.from < items.to) {
        uint32_t i = find(l, items.first, items.end, C_BREAK);
        size_t next = i < items.end ? l->marks[i].at : items.to;
        size_t size = columns(l, items.from, next) + (next == items.to ? after : 0);
        fits = l->column + size <= COLUMNS;
        items.from = next;
        items.first = i + 1;
    }
    return fits ? l->column : indent + (size_t)2 * STEP;
}

/* Writes a part that has no top-level break points, wrapping inside each bracketed group that does
   not fit. `after` is the number of columns to leave free on the last line. */
static void open_groups(Layout *l, Part p, size_t indent, size_t after)
{
    while (p.from < p.to) {
        uint32_t i = find(l, p.first, p.end, C_GROUP);
        if (i == p.end) {
            p.from = break_behind_equals(l, &p, p.to, indent);
            put(l, p.from, p.to);
            return;
        }
        const CMark *open = &l->marks[i];
        size_t close = l->marks[open->other].at, end = close < p.to ? close + 1 : close;
        Part items = {open->at, close, i + 1, open->other};
        /* whether the bracket directly follows the previous mark, such as " = " */
        bool follows = i > p.first && l->marks[i - 1].at + 1 == open->at;
        bool cast = follows && l->text[open->at - 1] == '(';
        p.from = break_behind_equals(l, &p, cast ? end : open->at, indent);
        p.first = open->other + 1;
        size_t tail = bound(l, &p, end, after);
        if (l->column + columns(l, p.from, end) + tail <= COLUMNS) {
            put(l, p.from, end);
        } else {
            put(l, p.from, open->at);
            fill(l, items, inner_indent(l, open, items, indent, 1 + tail), 1 + tail);
            put(l, close, end);
        }
        p.from = end;
    }
}

/* Splits a part at its break points of lowest precedence and writes the pieces, as many on each
   line as fit. `after` is the number of columns to leave free on the last line. */
static void fill(Layout *l, Part p, size_t indent, size_t after)
{
    /* `broken` is true if the previous piece was wrapped over several lines */
    bool first = true, broken = false;
    int level = lowest_level(l, p.first, p.end);
    while (p.from < p.to) {
        uint32_t i = piece_end(l, p.first, p.end, level);
        bool last = i == p.end;
        Part piece = {p.from, last ? p.to : l->marks[i].at, p.first, i};
        size_t behind = last ? after : 0, stop = piece.to;
        while (stop > piece.from && l->text[stop - 1] == ' ')
            stop--;
        size_t size = columns(l, piece.from, stop) + behind;
        bool here = l->column + size <= COLUMNS, alone = indent + size <= COLUMNS;
        if ((!here && l->column > indent && (alone || !first)) || (broken && level > 0))
            new_line(l, indent);
        broken = l->column + size > COLUMNS;
        if (!broken)
            put(l, piece.from, piece.to);
        else if (find(l, piece.first, piece.end, C_BREAK) < piece.end)
            fill(l, piece, indent + STEP, behind);
        else
            open_groups(l, piece, indent, behind);
        p.from = piece.to;
        p.first = last ? i : i + 1;
        first = false;
    }
}

static void break_line(CText *o)
{
    const char *text = o->out.data + o->line;
    size_t len = o->out.len - o->line, wide = width(text, len), indent = 0;
    if (wide <= COLUMNS)
        return;
    while (text[indent] == ' ')
        indent++;
    while (o->open) /* treat brackets that are still open as closed at the end of the line */
        note_close(o);
    o->broken.len = 0;
    Layout l = {text, o->marks, &o->broken, indent, wide == len};
    out_repeat(&o->broken, ' ', indent);
    Part all = {indent, len, 0, o->nmarks};
    if (find(&l, 0, o->nmarks, C_BREAK) == o->nmarks)
        open_groups(&l, all, indent, 0);
    else
        fill(&l, all, text[len - 1] == ',' ? indent : indent + STEP, 0);
    o->out.len = o->line;
    out_bytes(&o->out, o->broken.data, o->broken.len);
}

/* ---- lines ---- */

/* Decides whether to add or drop a blank line before a new line is appended to `text`. `next` is
   the first character of the new line. Returns 1 to insert a blank line (after a function), -1 to
   drop the new line (a redundant blank line), or 0 for no change. */
static int missing_blank(const char *text, size_t len, char next)
{
    if (next == '\n')
        return len == 0 || (len > 1 && text[len - 1] == '\n' && text[len - 2] == '\n') ? -1 : 0;
    return len > 2 && next != '#' && memcmp(text + len - 3, "\n}\n", 3) == 0;
}

static void end_line(CText *o)
{
    size_t len = o->out.len - o->line;
    char next = len ? o->out.data[o->line] : '\n';
    int blank =
        o->line > o->start ? missing_blank(o->out.data + o->start, o->line - o->start, next) : 0;
    if (len > COLUMNS && o->nmarks && next != '#')
        break_line(o);
    if (blank > 0) {
        out_char(&o->out, '\n');
        memmove(o->out.data + o->line + 1, o->out.data + o->line, o->out.len - 1 - o->line);
        o->out.data[o->line] = '\n';
    }
    if (blank >= 0)
        out_char(&o->out, '\n');
    o->line = o->out.len;
    o->nmarks = o->open = 0;
}

/* ---- writing ---- */

/* Characters that the printer treats specially. */
static const bool special[256] = {
    ['\0'] = true, ['%'] = true, ['\n'] = true, [','] = true, ['='] = true, ['('] = true,
    [')'] = true,  ['['] = true, [']'] = true,  ['{'] = true, ['}'] = true,
};

/* Writes the punctuation character at `s`, such as a bracket or comma. Returns a pointer to the
   rest of the string. */
static const char *punctuation(CText *o, const char *s)
{
    if (*s == '\n') {
        end_line(o);
        return s + 1;
    }
    bool opens = *s == '(' || *s == '[' || *s == '{', comma = *s == ',' && s[1] == ' ';
    bool assigns = *s == '=' && s[1] == ' ' && o->out.len && o->out.data[o->out.len - 1] == ' ';
    if (*s == ')' || *s == ']' || *s == '}')
        note_close(o);
    out_bytes(&o->out, s, comma || assigns ? 2 : 1);
    if (opens)
        note_open(o);
    else if (comma || assigns)
        note(o, comma ? C_BREAK : C_ASSIGN);
    return s + (comma || assigns ? 2 : 1);
}

const char *c_code_before_percent(CText *o, const char *s)
{
    for (;;) {
        size_t n = 0;
        while (!special[(unsigned char)s[n]])
            n++;
        out_bytes(&o->out, s, n);
        s += n;
        if (*s == '\0' || *s == '%')
            return s;
        s = punctuation(o, s);
    }
}

void c_code(CText *o, const char *text)
{
    while (*(text = c_code_before_percent(o, text)))
        out_char(&o->out, *text++);
}

void c_printf(CText *o, const char *format, ...)
{
    va_list ap;
    va_start(ap, format);
    while (*(format = c_code_before_percent(o, format))) {
        switch (format[1]) {
        case 's': out_str(&o->out, va_arg(ap, const char *)); break;
        case 'u': out_u64(&o->out, va_arg(ap, unsigned)); break;
        case 'd': out_i64(&o->out, va_arg(ap, int)); break;
        default: assert(false && "a conversion that c_printf does not know");
        }
        format += 2;
    }
    va_end(ap);
}

void c_add(CText *o, const CText *text)
{
    size_t before = o->out.len - o->line;
    uint32_t base = o->nmarks;
    assert(!text->open && (!text->line || !text->nmarks));
    out_bytes(&o->out, text->out.data, text->out.len);
    for (uint32_t i = 0; i < text->nmarks; i++) {
        CMark m = text->marks[i];
        note(o, m.kind);
        o->marks[base + i].at = before + m.at;
        o->marks[base + i].other = base + m.other;
    }
    if (text->line)
        o->line = o->out.len - (text->out.len - text->line);
}

void c_add_lines(CText *o, const char *lines)
{
    assert(o->line == o->out.len);
    out_str(&o->out, lines);
    o->line = o->out.len;
}

void c_cut(CText *o, size_t len)
{
    assert(len <= o->out.len && (!len || o->out.data[len - 1] == '\n'));
    o->out.len = o->line = len;
    o->nmarks = o->open = 0;
}

void c_free(CText *o)
{
    out_free(&o->out);
    out_free(&o->broken);
    free(o->marks);
    *o = (CText){0};
}

void c_join(Out *o, const char *lines, size_t len)
{
    if (!len)
        return;
    int blank = missing_blank(o->data, o->len, *lines);
    if (blank > 0)
        out_char(o, '\n');
    out_bytes(o, lines + (blank < 0), len - (blank < 0));
}
