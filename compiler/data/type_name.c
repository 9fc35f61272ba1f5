/* Resolves a type name given on the command line: a gene, or a compound type such as List<Gene>. */
#include "data/data.h"

#include <string.h>

static bool is_data(const HType *t)
{
    bool own = t->kind == HT_RECORD &&
               (t->origin == HR_GENE || t->origin == HR_NAMED || t->origin == HR_SYSTEM);
    return own || (t->kind == HT_VARIANT && t->variant_origin == HV_ENUM);
}

/* Strips the module prefix from a type name, but not from its type arguments. */
static const char *bare(const char *name)
{
    size_t n = strcspn(name, "<");
    while (n && name[n - 1] != '.')
        n--;
    return name + n;
}

/* Finds a gene by its full name, or by its name without the module. */
static HType *gene_named(const HProgram *p, const char *name, const char **near)
{
    Arena *a = p->session->arena;
    VEC(const char *) names = {0};
    HType *found = NULL;
    unsigned matches = 0;
    for (uint32_t i = 0; i < p->types.len; i++) {
        HType *t = p->types.data[i];
        if (!is_data(t))
            continue;
        if (strcmp(hir_type_spelled(a, t), name) == 0)
            return t;
        vec_push(a, &names, t->name);
        vec_push(a, &names, bare(t->name));
        if (strcmp(bare(t->name), name) == 0) {
            found = t;
            matches++;
        }
    }
    *near = matches > 1 ? found->name : did_you_mean(name, names.data, names.len);
    return matches == 1 ? found : NULL;
}

/* ---- types made of others: "List<shop.Order>", "Map<String, (UInt8, Bool)>" ---- */

enum { DEEPEST = 100, MAX_PARTS = 32 };

typedef struct Reader {
    HProgram *program;
    const char *at, **near;
    uint32_t depth;
} Reader;

static HType *read_type(Reader *r);

static bool take(Reader *r, char c)
{
    r->at += strspn(r->at, " ");
    bool here = *r->at == c;
    r->at += here;
    return here;
}

/* Reads types separated by commas, up to the closing bracket. Returns their number, or 0 if there
   is a syntax error. */
static uint32_t read_parts(Reader *r, char close, HType *parts[static MAX_PARTS])
{
    uint32_t n = 0;
    do {
        parts[n] = n < MAX_PARTS ? read_type(r) : NULL;
        if (!parts[n++])
            return 0;
    } while (n < MAX_PARTS && take(r, ','));
    return take(r, close) ? n : 0;
}

static HType *scalar_named(HProgram *p, const char *name)
{
    for (int k = HT_UNIT; k <= HT_STRING; k++) {
        HType *t = hir_type(p, (HTypeKind)k);
        if (strcmp(hir_type_spelled(p->session->arena, t), name) == 0)
            return t;
    }
    return NULL;
}

static HType *container(HProgram *p, const char *word, HType *const *parts, uint32_t n)
{
    bool key = n && !parts[0]->has_float && !parts[0]->has_fun;
    if (n == 1 && strcmp(word, "List") == 0)
        return hir_list(p, parts[0]);
    if (n == 1 && strcmp(word, "Option") == 0)
        return hir_option(p, parts[0]);
    if (n == 1 && key && strcmp(word, "Set") == 0)
        return hir_set(p, parts[0]);
    if (n == 2 && key && strcmp(word, "Map") == 0)
        return hir_map(p, parts[0], parts[1]);
    return NULL;
}

static bool is_container(const char *word)
{
    static const char *const words[] = {"List", "Option", "Set", "Map"};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (strcmp(words[i], word) == 0)
            return true;
    return false;
}

/* Returns the position after the '>' that matches the '<' at `s`. */
static const char *arguments_end(const char *s)
{
    uint32_t open = 0;
    do {
        open += *s == '<';
        open -= *s == '>';
        s += *s != '\0';
    } while (open && *s);
    return s;
}

static HType *read_named(Reader *r)
{
    Arena *a = r->program->session->arena;
    const char *from = r->at + strspn(r->at, " ");
    size_t n = strcspn(from, "<>(), ");
    const char *word = arena_strndup(a, from, n);
    HType *parts[MAX_PARTS], *scalar = scalar_named(r->program, word);
    r->at = from + n;
    if (is_container(word) && take(r, '<'))
        return container(r->program, word, parts, read_parts(r, '>', parts));
    if (scalar)
        return scalar;
    if (*r->at == '<')
        r->at = arguments_end(r->at);
    return gene_named(r->program, arena_strndup(a, from, (size_t)(r->at - from)), r->near);
}

static HType *read_type(Reader *r)
{
    HType *parts[MAX_PARTS], *type;
    if (r->depth == DEEPEST)
        return NULL;
    r->depth++;
    if (take(r, '(')) {
        uint32_t n = read_parts(r, ')', parts);
        type = n > 1 ? hir_tuple(r->program, parts, n) : NULL;
    } else {
        type = read_named(r);
    }
    r->depth--;
    return type;
}

HType *data_type_named(HProgram *p, const char *name, const char **near)
{
    Reader r = {p, name, near, 0};
    uint32_t known = p->types.len;
    *near = NULL;
    HType *t = read_type(&r);
    hir_finish_new_types(p, known);
    return t && *r.at == '\0' ? t : NULL;
}
