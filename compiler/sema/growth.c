/* Reports polymorphic recursion: generic declarations that use themselves with ever larger types,
   such as `fun f<T>(x: T) { f([x]) }`. Monomorphization of such code would not terminate.

   The check builds a graph with one node for each type parameter. There is an edge from T to U if
   T's declaration passes a type that contains T as the argument for U. The edge "grows" if T is
   nested in a larger type, as in `List<T>`. A cycle that contains a growing edge is an error.

   Calls through traits are not resolved until lowering, so lower_fun.c checks those. */
#include "sema/check.h"

typedef struct Edge {
    uint32_t from, to;
    bool grows;
    Def *def;  /* the declaration to which the type parameter `to` belongs */
    Type *arg; /* the type argument for this parameter */
    Span at;
} Edge;

typedef struct Growth {
    Sema *sm;
    Map first; /* maps a Def to the graph node of its first type parameter, plus 1 */
    uint32_t nodes;
    VEC(Edge) edges;
    uint32_t *start; /* the edges of node i are order[start[i]] to order[start[i + 1] - 1] */
    uint32_t *order;
} Growth;

/* ---- nodes --------------------------------------------------------------------------------- */

/* Returns the type of `d`, whose type arguments are the type parameters of `d`. For an inline
   enumeration, returns the type of the enclosing gene, because the two share their type
   parameters. */
static const Type *generic_type(const Def *d)
{
    return d->kind == DEF_ENUM && d->parent && d->parent->type ? d->parent->type : d->type;
}

static uint32_t param_count(const Def *d)
{
    if (d->kind == DEF_FUN)
        return d->fun->tparams.len;
    const Type *t = generic_type(d);
    return t ? t->args.len : 0;
}

static const Def *param_at(const Def *d, uint32_t i)
{
    return d->kind == DEF_FUN ? d->fun->tparams.data[i] : generic_type(d)->args.data[i]->def;
}

static uint32_t node_of(Growth *g, const Def *d, uint32_t param)
{
    uintptr_t first = (uintptr_t)map_get(&g->first, map_key(d));
    if (!first) {
        first = g->nodes + 1;
        map_put(g->sm->a, &g->first, map_key(d), (void *)first);
        g->nodes += param_count(d);
    }
    return (uint32_t)first - 1 + param;
}

/* ---- edges --------------------------------------------------------------------------------- */

/* Adds an edge for each type parameter of `in` that occurs in `t`. Types are DAGs, so `seen`
   prevents visiting a shared part twice. */
static void add_params(Growth *g, const Def *in, const Type *t, const Edge *edge, Map *seen)
{
    if (!t->has_param || (t->kind != TY_PARAM && map_put(g->sm->a, seen, map_key(t), seen)))
        return;
    for (uint32_t i = 0; t->kind == TY_PARAM && i < param_count(in); i++)
        if (param_at(in, i) == t->def) {
            Edge e = *edge;
            e.from = node_of(g, in, i);
            vec_push(g->sm->a, &g->edges, e);
        }
    for (uint32_t i = 0; i < t->args.len; i++)
        add_params(g, in, t->args.data[i], edge, seen);
    if (t->result)
        add_params(g, in, t->result, edge, seen);
}

static void add_use(Growth *g, const Def *in, Def *used, Type *const *args, uint32_t n, Span at)
{
    if (!param_count(in))
        return;
    for (uint32_t i = 0; i < n && i < param_count(used); i++) {
        Type *t = type_zonk(g->sm->tt, args[i]);
        Edge e = {0, node_of(g, used, i), t->kind != TY_PARAM, used, t, at};
        Map seen = {0};
        add_params(g, in, t, &e, &seen);
    }
}

static void add_type(Growth *g, const Def *in, Type *t, Span at, Map *seen)
{
    if (!t || !t->has_param || map_put(g->sm->a, seen, map_key(t), seen))
        return;
    if (t->kind == TY_GENE || t->kind == TY_SYSTEM || t->kind == TY_ENUM)
        add_use(g, in, t->def, t->args.data, t->args.len, at);
    for (uint32_t i = 0; i < t->args.len; i++)
        add_type(g, in, t->args.data[i], at, seen);
    add_type(g, in, t->result, at, seen);
}

static void add_fields(Growth *g, const Def *in, const FieldInfo *f, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++) {
        Map seen = {0};
        add_type(g, in, f[i].type, f[i].decl ? f[i].decl->name.span : in->span, &seen);
    }
}

static void add_cases(Growth *g, const Def *in, const EnumInfo *e)
{
    for (uint32_t i = 0; e && i < e->variants.len; i++)
        add_fields(g, in, e->variants.data[i].fields.data, e->variants.data[i].fields.len);
}

static void add_declared(Growth *g, Def *d)
{
    if ((d->kind != DEF_GENE && d->kind != DEF_SYSTEM) || !d->info || !param_count(d))
        return;
    add_fields(g, d, d->info->fields.data, d->info->fields.len);
    add_cases(g, d, d->info->enumeration);
    for (uint32_t i = 0; i < d->info->fields.len; i++)
        if (d->info->fields.data[i].inline_enum)
            add_cases(g, d->info->fields.data[i].inline_enum->def,
                      d->info->fields.data[i].inline_enum);
}

/* Returns the declaration together with which the body `f` is instantiated. For a function, this is
   the function itself. For a constraint or a default value, it is the gene that contains it. */
static const Def *compiled_with(const FunInfo *f)
{
    return f->def && f->def->kind == DEF_FUN ? f->def : f->owner;
}

static void add_calls(Growth *g, const FunInfo *f)
{
    const Def *in = compiled_with(f);
    for (uint32_t i = 0; in && param_count(in) && i < f->calls.len; i++) {
        const CallTarget *t = f->calls.data[i];
        if (t->def && t->def->kind == DEF_FUN)
            add_use(g, in, t->def, t->targs.data, t->targs.len, f->body ? f->body->span : in->span);
    }
}

/* ---- cycles -------------------------------------------------------------------------------- */

static void sort_edges(Growth *g)
{
    g->start = ARENA_ARRAY(g->sm->a, uint32_t, g->nodes + 2);
    g->order = ARENA_ARRAY(g->sm->a, uint32_t, g->edges.len + 1);
    for (uint32_t i = 0; i < g->edges.len; i++)
        g->start[g->edges.data[i].from + 2]++;
    for (uint32_t i = 2; i < g->nodes + 2; i++)
        g->start[i] += g->start[i - 1];
    for (uint32_t i = 0; i < g->edges.len; i++)
        g->order[g->start[g->edges.data[i].from + 1]++] = i;
}

/* Sets live[i] if node i lies on a cycle or is reachable from one. It finds these nodes by
 * repeatedly removing nodes without incoming edges. In most programs, all nodes are removed. */
static void drop_acyclic(const Growth *g, bool *live)
{
    uint32_t *uses = ARENA_ARRAY(g->sm->a, uint32_t, g->nodes + 1);
    uint32_t *free_ = ARENA_ARRAY(g->sm->a, uint32_t, g->nodes + 1), n = 0;
    for (uint32_t i = 0; i < g->edges.len; i++)
        uses[g->edges.data[i].to]++;
    for (uint32_t i = 0; i < g->nodes; i++) {
        live[i] = uses[i] != 0;
        if (!live[i])
            free_[n++] = i;
    }
    while (n) {
        uint32_t node = free_[--n];
        for (uint32_t i = g->start[node]; i < g->start[node + 1]; i++) {
            uint32_t to = g->edges.data[g->order[i]].to;
            if (--uses[to] == 0) {
                live[to] = false;
                free_[n++] = to;
            }
        }
    }
}

static bool reaches(const Growth *g, uint32_t from, uint32_t to)
{
    bool *seen = ARENA_ARRAY(g->sm->a, bool, g->nodes + 1);
    uint32_t *next = ARENA_ARRAY(g->sm->a, uint32_t, g->nodes + 1), n = 0;
    next[n++] = from;
    seen[from] = true;
    while (n && !seen[to]) {
        uint32_t node = next[--n];
        for (uint32_t i = g->start[node]; i < g->start[node + 1]; i++) {
            uint32_t other = g->edges.data[g->order[i]].to;
            if (!seen[other])
                next[n++] = other;
            seen[other] = true;
        }
    }
    return seen[to];
}

static void report(Growth *g, const Edge *e)
{
    Diag *d = diag_add(g->sm->d, DIAG_GROWS, e->at, e->def->name->text);
    uint32_t i = e->to - node_of(g, e->def, 0);
    diag_note(g->sm->d, d,
              "its `%s` is `%s` here, and so on without end: it is compiled separately for each "
              "type",
              param_at(e->def, i)->name->text, type_name(g->sm->tt, e->arg));
}

void check_growth(Sema *sm)
{
    if (!sm->uses.len)
        return;
    Growth g = {.sm = sm};
    for (uint32_t i = 0; i < sm->uses.len; i++) {
        const GenericUse *u = &sm->uses.data[i];
        if (u->in && compiled_with(u->in))
            add_use(&g, compiled_with(u->in), u->def, u->args, u->n, u->at);
    }
    for (uint32_t i = 0; i < sm->p->bodies.len; i++)
        add_calls(&g, sm->p->bodies.data[i]);
    for (uint32_t i = 0; i < sm->p->modules.len; i++)
        for (uint32_t k = 0; k < sm->p->modules.data[i]->defs.len; k++)
            add_declared(&g, sm->p->modules.data[i]->defs.data[k]);
    sort_edges(&g);
    bool *live = ARENA_ARRAY(sm->a, bool, g.nodes + 1);
    drop_acyclic(&g, live);
    for (uint32_t i = 0; i < g.edges.len; i++) {
        const Edge *e = &g.edges.data[i];
        if (e->grows && live[e->from] && live[e->to] && reaches(&g, e->to, e->from)) {
            report(&g, e);
            return; /* report only one cycle; further reports would mostly repeat it */
        }
    }
}
