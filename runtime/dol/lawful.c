/* Recognises a state that has passed a law check before. A law with a parameter then needs to be
   checked only for the values that the next method changes (law.c).

   A state in a variable has no identity: it can be moved, overwritten or rolled back between two
   calls. It is therefore recognised by its fingerprint, an exact encoding of its value in which
   each tree is replaced by a version number. The number is cached in the root of the tree, so it is
   discarded when the tree is modified (parts.c). The fingerprint is cached in the root of the
   state's first tree. A state without trees is small, and is always checked in full. */
#include "dol_law.h"

/* The address of this variable is the key under which a tree's version number is cached. */
static const char version_key;

typedef struct Fingerprint {
    Text bytes;
    bool assign; /* whether to assign a version number to trees that have none */
} Fingerprint;

/* Returns the root of the first tree in a value, or NULL if it has none. */
static Head *first_tree(const dol_Type *t, const char *value)
{
    Head *root = NULL;
    if (dol_has_items(t)) {
        dol_List l = dol_list_load(value);
        if (l.cap == DOL_TREE)
            return dol_head(l.data);
        size_t offset = t->kind == DOL_KIND_MAP ? t->offset : 0;
        uint32_t n = dol_has_lists(t->elem) ? l.len : 0;
        for (uint32_t i = 0; i < n && !root; i++)
            root = first_tree(t->elem, dol_at(l.data, i, dol_step(t)) + offset);
        return root;
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(t, value, &p);
    for (uint32_t i = 0; i < p.count && !root; i++)
        if (f[i].type->flags & DOL_POINTS)
            root = first_tree(f[i].type, value + f[i].offset);
    return root;
}

static void add_bytes(Fingerprint *p, const void *bytes, size_t size)
{
    dol_text_add(&p->bytes, bytes, size);
}

static bool add_version(Fingerprint *p, Head *root)
{
    dol_Context *ctx = p->bytes.ctx;
    dol_String known = dol_recall(ctx, root, &version_key);
    if (known.len || !p->assign) {
        add_bytes(p, known.data, known.len);
        return known.len != 0;
    }
    /* Use the counter of the running system, if any, because a system outlives the context. */
    uint64_t version = dol_running(ctx) ? ++dol_running(ctx)->versions : ++ctx->inner->versions;
    add_bytes(p, &version, sizeof version);
    return dol_remember(ctx, root, &version_key,
                        (dol_String){(const char *)&version, sizeof version});
}

static bool add_value(Fingerprint *p, const dol_Type *t, const char *value);

static bool add_fields(Fingerprint *p, const dol_Field *f, uint32_t count, const char *value)
{
    for (uint32_t i = 0; i < count; i++)
        if (!add_value(p, f[i].type, value + f[i].offset))
            return false;
    return true;
}

static bool add_list(Fingerprint *p, const dol_Type *t, dol_List l)
{
    uint32_t header[] = {l.len, l.cap == DOL_TREE};
    add_bytes(p, header, sizeof header);
    if (l.cap == DOL_TREE)
        return add_version(p, dol_head(l.data));
    dol_Parts parts;
    const dol_Field *f = dol_item_parts(t, &parts);
    for (uint32_t i = 0; i < l.len; i++)
        if (!add_fields(p, f, parts.count, dol_at(l.data, i, dol_step(t))))
            return false;
    return true;
}

/* Appends the encoding of a value. Returns false if one of its trees has no version number. */
static bool add_value(Fingerprint *p, const dol_Type *t, const char *value)
{
    if (dol_has_items(t))
        return add_list(p, t, dol_list_load(value));
    if (t->kind == DOL_KIND_FUN) {
        const dol_Fun *f = (const void *)value;
        add_bytes(p, &f->code, sizeof f->code);
        return !f->code || !f->code->env || add_value(p, f->code->env, f->env);
    }
    if (t->kind == DOL_KIND_STRING) {
        const dol_String *s = (const void *)value;
        add_bytes(p, &s->len, sizeof s->len);
        add_bytes(p, s->data, s->len);
    } else if (t->kind < DOL_KIND_STRING) {
        add_bytes(p, value, t->kind == DOL_KIND_UNIT ? 0 : t->size);
    } else if (!dol_is_record(t)) {
        uint32_t tag = dol_tag_of(t, value);
        add_bytes(p, &tag, sizeof tag);
    }
    dol_Parts parts;
    const dol_Field *f = dol_parts(t, value, &parts);
    return add_fields(p, f, parts.count, value);
}

bool dol_is_lawful(dol_Context *ctx, const dol_Laws *laws, const void *state)
{
    const Head *root = first_tree(laws->state, state);
    dol_String known = root ? dol_recall(ctx, root, laws) : (dol_String){NULL, 0};
    Fingerprint p = {{ctx, NULL, 0, 0}, false};
    return known.len && add_value(&p, laws->state, state) &&
           dol_string_equal(known, dol_text_end(&p.bytes));
}

void dol_note_lawful(dol_Context *ctx, const dol_Laws *laws, const void *state)
{
    Head *root = first_tree(laws->state, state);
    Fingerprint p = {{ctx, NULL, 0, 0}, true};
    if (root && add_value(&p, laws->state, state))
        dol_remember(ctx, root, laws, dol_text_end(&p.bytes));
}
