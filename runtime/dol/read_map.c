/* Reads maps and sets from JSON. Their entries may be in any order, and are sorted at the end. */
#include "reader.h"

/* The place of an entry in the text. */
typedef struct Origin {
    Step step;
    const char *at;
} Origin;

static char *add_entry(Reader *r, Entries *e, const char *at)
{
    size_t size = dol_step(e->type);
    if (r->locates_duplicates)
        *(Origin *)dol_list_add(r->ctx, &e->origins, sizeof(Origin)) = (Origin){*r->path, at};
    return memset(dol_list_add(r->ctx, &e->items, size), 0, size);
}

/* An entry whose key could not be read cannot be sorted. */
static void drop_entry(const Reader *r, Entries *e)
{
    e->items.len--;
    e->origins.len -= r->locates_duplicates;
}

static bool convert_key(Reader *r, const dol_Type *type, dol_String key, const char *at, void *out)
{
    type = dol_named(type);
    if (type->kind == DOL_KIND_ENUM)
        return dol_select_case(r, type, key, at, out);
    if (type->kind != DOL_KIND_STRING)
        return dol_read_quoted_integer(r, type, key, at, out);
    key.data = key.len ? dol_copy_bytes(dol_alloc(r->ctx, key.len), key.data, key.len) : NULL;
    *(dol_String *)out = key;
    return true;
}

bool dol_read_member(Reader *r, Entries *e, const char *at)
{
    const dol_Type *map = e->type;
    char *entry = add_entry(r, e, at);
    if (!convert_key(r, map->key, r->path->key, at, entry)) {
        if (!dol_goes_on(r))
            return false;
        r->lost++;
        drop_entry(r, e); /* its memory can still receive the value */
    } else if (r->report && map->key->flags & DOL_VALIDATED) {
        uint32_t first = r->report->count;
        dol_report_value(r->report, r->path, map->key, entry);
        if (r->report->count > first)
            dol_locate_issues(r, first, at);
    }
    return dol_expect(r, ':') && dol_read_part(r, map->elem, entry + map->offset);
}

/* Reads an element of a set, or the key of a pair. */
static bool read_whole_key(Reader *r, Entries *e, const dol_Type *type, char *entry)
{
    size_t lost = r->lost;
    bool good = dol_read_part(r, type, entry);
    if (r->lost != lost)
        drop_entry(r, e);
    return good;
}

/* Reads an entry that is written as [key, value]. */
static bool read_pair(Reader *r, Entries *e)
{
    if (r->report && !dol_has_parts(r, '[', 2)) {
        dol_fail(r, DOL_ISSUE_TYPE, r->p, "expected a pair [key, value]", "");
        r->lost++;
        return dol_goes_on(r) && dol_skip_value(r);
    }
    char *entry = add_entry(r, e, r->p);
    Step step = {.up = r->path, .kind = STEP_INDEX};
    r->path = &step;
    bool good = dol_open(r, '[') && read_whole_key(r, e, e->type->key, entry) && dol_expect(r, ',');
    step.index = 1;
    good = good && dol_read_part(r, e->type->elem, entry + e->type->offset) && dol_close(r, ']');
    r->path = step.up;
    return good;
}

static bool read_entry(Reader *r, Entries *e, Step *step)
{
    dol_skip_space(r);
    const char *at = r->p;
    if (step->kind == STEP_KEY)
        return dol_scan_string(r, &step->key) && dol_read_member(r, e, at);
    if (e->type->kind == DOL_KIND_MAP)
        return read_pair(r, e);
    return read_whole_key(r, e, e->type->elem, add_entry(r, e, at));
}

bool dol_read_keyed(Reader *r, const dol_Type *type, void *out)
{
    bool object =
        type->kind == DOL_KIND_MAP && (dol_key_is_text(type->key) || dol_key_is_integer(type->key));
    Entries e = {.type = type};
    if (!dol_open(r, object ? '{' : '['))
        return false;
    Step step = {.up = r->path, .kind = object ? STEP_KEY : STEP_INDEX};
    bool good = true;
    r->path = &step;
    for (; good && !dol_closes(r, object ? '}' : ']'); step.index++)
        good = (!step.index || dol_expect(r, ',')) && read_entry(r, &e, &step);
    r->path = step.up;
    return good && dol_finish_entries(r, &e, out);
}

/* Fails for each entry that has the same key as an earlier one. `sorted` has each key once. */
static bool fail_duplicates(Reader *r, const Entries *e, const dol_List *sorted)
{
    const char *text = e->type->kind == DOL_KIND_MAP ? "duplicate key" : "duplicate element";
    if (!r->locates_duplicates)
        return dol_fail(r, DOL_ISSUE_DUPLICATE_KEY, r->p, text, "");
    const Step *path = r->path;
    const Origin *origins = e->origins.data;
    bool *seen = memset(dol_alloc(r->ctx, sorted->len), 0, sorted->len), good = true;
    for (uint32_t i = 0; i < e->items.len && good; i++) {
        const char *entry = dol_at(e->items.data, i, dol_step(e->type));
        int64_t index = dol_map_find(r->ctx, e->type, sorted, entry);
        if (seen[index]) {
            r->path = &origins[i].step;
            dol_fail(r, DOL_ISSUE_DUPLICATE_KEY, origins[i].at, text, "");
            good = dol_goes_on(r);
        }
        seen[index] = true;
    }
    r->path = path;
    return good;
}

bool dol_finish_entries(Reader *r, const Entries *e, void *out)
{
    const dol_Type *t = e->type;
    dol_List all = e->items;
    uint32_t again =
        dol_list_order(r->ctx, t->kind == DOL_KIND_MAP ? t->key : t->elem, dol_step(t), &all);
    dol_list_store(out, all);
    return again == UINT32_MAX || fail_duplicates(r, e, &all);
}
