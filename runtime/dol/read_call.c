/* Reads JSON inside a call, where the first error is a trap. */
#include "reader.h"

/* What a text has to contain: one value, or the arguments of a function. */
typedef struct Wanted {
    const dol_Type *type; /* NULL for arguments */
    void *out;
    const dol_Param *params;
    uint32_t count;
    void **args;
} Wanted;

static bool read_args_in_order(Reader *r, const Wanted *w)
{
    r->root_depth = UINT32_MAX; /* the brackets around the arguments do not count as nesting */
    bool good = dol_expect(r, '[');
    for (uint32_t i = 0; i < w->count && good; i++) {
        w->args[i] = dol_alloc(r->ctx, w->params[i].type->size);
        good = (!i || dol_expect(r, ',')) && dol_read_shape(r, w->params[i].type, w->args[i]);
    }
    return good && dol_expect(r, ']');
}

/* Reads the arguments like a record whose fields are the parameters. */
static bool read_args_by_name(Reader *r, const Wanted *w)
{
    dol_Field *fields = dol_alloc(r->ctx, (w->count + 1u) * sizeof *fields);
    uint32_t size = 0;
    for (uint32_t i = 0; i < w->count; i++) {
        const dol_Param *p = &w->params[i];
        fields[i] =
            (dol_Field){p->name, p->type, size, (uint32_t)strlen(p->name), NULL, p->name, 0};
        size += (p->type->size + 7u) & ~7u;
    }
    char *all = dol_alloc(r->ctx, size);
    for (uint32_t i = 0; i < w->count; i++)
        w->args[i] = all + fields[i].offset;
    return dol_read_object(r, fields, w->count, false, all);
}

static bool read_wanted(Reader *r, const Wanted *w)
{
    bool good = w->type             ? dol_read_shape(r, w->type, w->out)
                : dol_is_at(r, '{') ? read_args_by_name(r, w)
                                    : read_args_in_order(r, w);
    return good && dol_expect_end(r);
}

static void read_or_trap(dol_Context *ctx, dol_String text, const Wanted *w)
{
    Reader r = dol_reader(ctx, text, NULL);
    if (read_wanted(&r, w))
        return;
    r = dol_reader(ctx, text, NULL);
    r.locates_duplicates = true;
    read_wanted(&r, w);
    Position p = dol_locate(&r, r.failure.at);
    Text t = {ctx, NULL, 0, 0};
    dol_text_str(&t, "line ");
    dol_text_u64(&t, p.line);
    dol_text_str(&t, ", column ");
    dol_text_u64(&t, p.column);
    dol_text_str(&t, ": ");
    dol_text_str(&t, r.failure.text);
    dol_text_str(&t, r.failure.name);
    dol_trap_text(ctx, DOL_TRAP_INPUT, "", dol_text_end(&t));
}

void dol_json_read(dol_Context *ctx, const dol_Type *type, dol_String text, void *out)
{
    read_or_trap(ctx, text, &(Wanted){.type = type, .out = out});
}

void dol_json_read_args(dol_Context *ctx, const dol_Param *params, uint32_t count, dol_String text,
                        void **args)
{
    read_or_trap(ctx, text, &(Wanted){.params = params, .count = count, .args = args});
}

dol_String dol_json_compact(dol_Context *ctx, dol_String text)
{
    Reader r = dol_reader(ctx, text, NULL);
    dol_String compact;
    return dol_scan_raw(&r, &compact) && dol_expect_end(&r) ? compact : dol_str("");
}
