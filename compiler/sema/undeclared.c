/* Reports undeclared names. For undeclared functions, it suggests the signature that their calls
   imply. */
#include "sema/check.h"

/* ---- names from other languages ------------------------------------------------------------ */

bool explain_elsewhere(Sema *sm, Diag *d, ElsewherePlace where, Sym name, Span at)
{
    const Elsewhere *row = elsewhere_word(NULL, where, name->text);
    if (!row)
        return false;
    if (row->instead)
        diag_fix(sm->d, d, FIX_MAYBE, at, row->instead, "it is written `%s`", row->instead);
    if (row->message)
        diag_note(sm->d, d, "%s", row->message);
    return true;
}

void report_no_static(Sema *sm, Type *t, Name name)
{
    Diag *d = diag_add(sm->d, DIAG_NO_MEMBER, name.span, type_name(sm->tt, t), name.sym->text);
    explain_elsewhere(sm, d, ELSEWHERE_STATIC, name.sym, name.span);
}

static bool has_method(Sema *sm, Type *t, const char *name)
{
    Sym sym = intern_z(sm->s->names, name);
    return has_builtin_method(sm, t, sym) || sema_method(t, sym);
}

const Elsewhere *method_elsewhere(Sema *sm, Sym name, Type *t)
{
    for (const Elsewhere *row = NULL; (row = elsewhere_word(row, ELSEWHERE_METHOD, name->text));)
        if (has_method(sm, t, row->instead))
            return row;
    return NULL;
}

/* ---- names --------------------------------------------------------------------------------- */

static uint64_t file_key(const Sema *sm, Sym name)
{
    return (uint64_t)(sm->scope.module->def->span.lo + 1) << 32 | name->id;
}

/* If another module exports `name`, reports the missing import, suggests the `use`, and treats the
   name as imported from then on. Returns the declaration, or NULL if no module exports the name. */
Def *import_anyway(Sema *sm, Name name)
{
    Def *found = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < sm->p->modules.len; i++) {
        Module *m = sm->p->modules.data[i];
        Def *d = m != sm->scope.module ? map_get(&m->names, map_key(name.sym)) : NULL;
        if (!d || !d->is_pub)
            continue;
        found = found ? found : d;
        count++;
    }
    if (!found)
        return NULL;
    Diag *d = NULL;
    /* Skip the error if the file has syntax errors, because the `use` may be present but
       unparsable. */
    if (!sm->scope.module->unit->syntax_errors) {
        d = diag_add(sm->d, DIAG_NOT_IMPORTED, name.span, name.sym->text,
                     found->module->name->text);
        fix_missing_import(sm, d, name.sym);
        note_reported(sm, name.sym, d);
    }
    Import *im = ARENA_NEW(sm->a, Import);
    im->name = name.sym;
    im->def = found;
    im->used = true;
    map_put(sm->a, &sm->scope.module->imports, map_key(name.sym), im);
    Slot *s = slot_of(sm, name.sym);
    s->global = found;
    s->global_epoch = sm->module_epoch;
    return found;
}

/* Whether an error about this name was already reported. If the current use is earlier in the file,
 * the error is moved to it. Uses are not visited in source order, because declarations are checked
 * before bodies. */
bool reported_before(Sema *sm, Name name)
{
    Diag *d = map_get(&sm->reported, file_key(sm, name.sym));
    if (d && name.span.lo < d->span.lo)
        d->span = name.span;
    return d != NULL;
}

void note_reported(Sema *sm, Sym name, Diag *d)
{
    map_put(sm->a, &sm->reported, file_key(sm, name), d);
}

/* ---- members ------------------------------------------------------------------------------- */

/* Whether a member of the type `d` has a syntax error. If so, a member that seems to be missing may
   just have failed to parse. */
bool is_broken(const Def *d)
{
    while (d && d->kind != DEF_GENE && d->kind != DEF_SYSTEM && d->kind != DEF_TRAIT)
        d = d->parent;
    if (!d || !d->decl)
        return false;
    const TypeDecl *td = d->decl->type;
    for (uint32_t i = 0; i < td->members.len; i++)
        if (td->members.data[i]->kind == MEM_ERROR)
            return true;
    return false;
}

static uint64_t member_key(const Def *owner, Name name)
{
    return ((uint64_t)(owner->span.lo + 1) << 32 | name.sym->id) * 2 + 1;
}

enum { MEMBER_PEERS = 8 };

/* Whether the same missing member was already reported. If so, adds this use to that report as a
   secondary location. */
bool reported_member(Sema *sm, const Def *owner, Name name)
{
    Diag *d = owner && owner->span.lo ? map_get(&sm->reported, member_key(owner, name)) : NULL;
    if (d && d->peers.len < MEMBER_PEERS)
        diag_peer(sm->d, d, name.span, "also here");
    return d != NULL;
}

void note_member(Sema *sm, const Def *owner, Name name, Diag *d)
{
    if (owner && owner->span.lo)
        map_put(sm->a, &sm->reported, member_key(owner, name), d);
}

/* ---- values -------------------------------------------------------------------------------- */

/* Returns the indentation of the line that contains `at`. */
static const char *indentation(Sema *sm, uint32_t at)
{
    const SourceFile *f = sources_find(&sm->s->sources, at);
    uint32_t lo = at - f->base, n = 0;
    while (lo > 0 && f->text[lo - 1] != '\n')
        lo--;
    while (f->text[lo + n] == ' ')
        n++;
    return arena_strndup(sm->a, f->text + lo, n);
}

/* Returns the statement that declared `local`, searching the enclosing blocks. */
static const Expr *declaring_statement(const Sema *sm, const Def *local)
{
    for (uint32_t b = sm->work.blocks.len; b-- > 0;) {
        const Expr *block = sm->work.blocks.data[b];
        for (uint32_t i = 0; i < block->block.stmts.len; i++) {
            const Expr *s = block->block.stmts.data[i];
            if (s->span.lo <= local->span.lo && local->span.hi <= s->span.hi)
                return s;
        }
    }
    return NULL;
}

/* If `name` is a local whose scope has ended, adds an explanation to `d` and returns true. An
   example is the last `x` in `if c { x = 1 } else { x = 2 } f(x)`. */
static bool explain_dead(Sema *sm, Diag *d, Sym name)
{
    Slot *s = slot_of(sm, name);
    if (s->dead_epoch != sm->body_epoch || !s->dead || !s->dead->type)
        return false;
    Def *dead = s->dead;
    diag_peer(sm->d, d, dead->span, "declared here, in a block that has ended");
    const Expr *st = declaring_statement(sm, dead);
    Type *t = type_zonk(sm->tt, dead->type);
    if (st && !is_error(t) && !dead->local->is_param) {
        const char *indent = indentation(sm, st->span.lo);
        const char *text = t->has_var || t->kind == TY_VAR
                               ? arena_printf(sm->a, "let %s\n%s", name->text, indent)
                               : arena_printf(sm->a, "let %s: %s\n%s", name->text,
                                              type_written(sm->tt, t), indent);
        diag_fix(sm->d, d, FIX_CERTAIN, (Span){st->span.lo, st->span.lo}, text,
                 "declare it before the block");
    }
    return true;
}

static bool explain_variant(Sema *sm, Diag *d, Sym name, Span at)
{
    EnumInfo *only = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; may_suggest(sm) && i < sm->scope.module->defs.len; i++) {
        Def *g = sm->scope.module->defs.data[i];
        if (g->kind != DEF_GENE || !g->info)
            continue;
        bool ambiguous;
        VariantInfo *v = gene_variant(g, name, &ambiguous);
        if (!v)
            continue;
        only = v->owner;
        count++;
        if (count > 1)
            break;
    }
    if (count != 1)
        return false;
    const Def *owner = only->def->kind == DEF_ENUM ? only->def->parent : only->def;
    diag_fix(sm->d, d, FIX_MAYBE, (Span){at.lo, at.lo},
             arena_printf(sm->a, "%s::", owner->name->text), "a variant of `%s`",
             owner->name->text);
    return true;
}

Def *this_field(Sema *sm, Sym name)
{
    const TypeInfo *info = sm->work.body->self ? sema_info(sm->work.body->self) : NULL;
    Def *m = info ? map_get(&info->members, map_key(name)) : NULL;
    return m && m->kind == DEF_FIELD ? m : NULL;
}

bool explain_missing_this(Sema *sm, Diag *d, Span at)
{
    const Body *b = sm->work.body;
    for (uint32_t i = b->field_lookalikes.len; i-- > 0;) {
        const Expr *e = b->field_lookalikes.data[i];
        if (at.lo < e->assign.value->span.lo || at.hi > e->assign.value->span.hi)
            continue;
        Name name = e->assign.place->name.name;
        diag_peer(sm->d, d, this_field(sm, name.sym)->span, "the field");
        diag_fix(sm->d, d, FIX_MAYBE, (Span){name.span.lo, name.span.lo}, "this.",
                 "`%s = …` declares a new variable; the field of that name is `this.%s`",
                 name.sym->text, name.sym->text);
        return true;
    }
    return false;
}

/* Detects `state = Closed` written in place of `this.state = Closed`. Returns true if the unknown
   `name` at `at` starts the right-hand side of such an assignment and is a variant of the field's
   type. Only the last entry of Body.field_lookalikes is examined. */
static bool is_variant_of_field(Sema *sm, Sym name, Span at)
{
    const Body *b = sm->work.body;
    const Expr *e =
        b->field_lookalikes.len ? b->field_lookalikes.data[b->field_lookalikes.len - 1] : NULL;
    if (!e || e->assign.value->span.lo != at.lo)
        return false;
    const Type *t = this_field(sm, e->assign.place->name.name.sym)->type;
    return t && find_variant(sema_enum(sm->p, t), name);
}

static void explain_unknown(Sema *sm, Diag *d, Sym name, Span at)
{
    const Def *m = this_field(sm, name);
    if (is_variant_of_field(sm, name, at) && explain_missing_this(sm, d, at))
        return;
    if (m) {
        diag_fix(sm->d, d, FIX_CERTAIN, (Span){at.lo, at.lo}, "this.", "the field of `this`");
        diag_peer(sm->d, d, m->span, "the field");
        return;
    }
    if (explain_dead(sm, d, name) || explain_variant(sm, d, name, at) ||
        explain_elsewhere(sm, d, ELSEWHERE_NAME, name, at))
        return;
    const char *near = suggest_value(sm, name);
    if (near)
        diag_fix(sm->d, d, FIX_MAYBE, at, near, "did you mean `%s`?", near);
}

/* Reports an unknown name once per file. The name gets the error type, which is compatible with all
   types. */
Type *unknown_name(Sema *sm, Expr *e, Name name)
{
    const FunDecl *f = sm->work.body->fun->decl;
    if (f && (f->flags & FUN_BROKEN)) /* the name may be a parameter that failed to parse */
        return fail(sm, e);
    if (reported_before(sm, name) || diag_lost_name(sm->d, name.span, name.sym->text))
        return fail(sm, e);
    Diag *d = diag_add(sm->d, DIAG_UNKNOWN_NAME, name.span, name.sym->text);
    note_reported(sm, name.sym, d);
    explain_unknown(sm, d, name.sym, name.span);
    return fail(sm, e);
}

/* ---- functions ----------------------------------------------------------------------------- */

Type *undeclared_call(Sema *sm, Expr *e, Name name, Type *hint)
{
    uint64_t key = file_key(sm, name.sym);
    Undeclared *u = map_get(&sm->undeclared_by_name, key);
    for (uint32_t i = 0; i < e->call.args.len; i++)
        check_any(sm, e->call.args.data[i], NULL);
    if (u) {
        if (name.span.lo < u->diag->span.lo)
            u->diag->span = name.span;
        return u->result;
    }
    u = ARENA_NEW(sm->a, Undeclared);
    u->name = name.sym;
    u->at = name.span;
    u->args.data = e->call.args.data;
    u->args.len = e->call.args.len;
    u->result =
        hint && !hint->has_var && !is_error(hint) ? hint : type_var(sm->tt, VAR_ANY, e->span);
    u->module = sm->scope.module;
    u->diag = diag_add(sm->d, DIAG_UNDECLARED_FUN, name.span, name.sym->text);
    map_put(sm->a, &sm->undeclared_by_name, key, u);
    vec_push(sm->a, &sm->work.undeclared, u);
    return u->result;
}

bool is_undeclared_result(Sema *sm, Type *var)
{
    for (uint32_t i = 0; i < sm->work.undeclared.len && var->kind == TY_VAR; i++)
        if (type_resolve(sm->work.undeclared.data[i]->result) == var) {
            var->bound = sm->type_error;
            return true;
        }
    return false;
}

/* Reports a member access on `base` at a point where the type of `base` has not been inferred
   yet. */
void report_open(Sema *sm, Expr *base, Type *var, Name member)
{
    if (is_undeclared_result(sm, var))
        return;
    if (diags_errors(sm->d) > sm->work.body->errors)
        return; /* probably caused by an earlier error in this body */
    Diag *d = diag_add(sm->d, DIAG_CANNOT_INFER, base->span);
    if (var->kind != TY_VAR || !explain_missing_this(sm, d, var->var_span))
        diag_note(sm->d, d, "its type must be known before `.%s`", member.sym->text);
}

static const char *argument_name(Sema *sm, const Expr *arg, uint32_t i)
{
    if (expr_is_bare(arg) && arg->name.name.sym && arg->name.def &&
        arg->name.def->kind == DEF_LOCAL)
        return arg->name.name.sym->text;
    if (arg->kind == EX_FIELD && arg->field.name.sym)
        return arg->field.name.sym->text;
    return arena_printf(sm->a, "arg%u", i + 1);
}

/* Returns the name of the type. A numeric literal whose type is still open is shown as Int64 or
   Float64. */
static const char *settled_name(Sema *sm, Type *t)
{
    t = type_zonk(sm->tt, t);
    if (t->kind == TY_VAR && t->var_class == VAR_INT)
        return "Int64";
    if (t->kind == TY_VAR && t->var_class == VAR_FLOAT)
        return "Float64";
    return type_written(sm->tt, t);
}

static const char *signature_text(Sema *sm, const Undeclared *u)
{
    Out o = {0};
    out_printf(&o, "extern fun %s(", u->name->text);
    for (uint32_t i = 0; i < u->args.len; i++) {
        const Expr *arg = u->args.data[i];
        out_printf(&o, "%s%s: %s", i ? ", " : "", argument_name(sm, arg, i),
                   arg->type ? settled_name(sm, arg->type) : "_");
    }
    out_char(&o, ')');
    Type *r = type_resolve(u->result);
    bool open = r->kind == TY_VAR && r->var_class == VAR_ANY;
    if (r->kind != TY_UNIT && !open)
        out_printf(&o, " -> %s", settled_name(sm, r));
    const char *text = arena_strndup(sm->a, o.data, o.len);
    out_free(&o);
    return text;
}

static uint32_t end_of_file(const Module *m)
{
    return m->unit->file->base + m->unit->file->len;
}

/* Finalizes the inferred result type of an undeclared function, for use in later bodies. */
static void settle_result(Sema *sm, Undeclared *u)
{
    Type *r = type_resolve(u->result);
    if (r->kind == TY_VAR && r->var_class == VAR_ANY)
        r->bound = sm->type_error; /* the calls do not determine the type */
    u->result = r->kind == TY_VAR ? sm->type_error : r;
}

/* Suggests `xs.len()` for `len(xs)`. */
static bool explain_method(Sema *sm, const Undeclared *u)
{
    if (!u->args.len || !u->args.data[0]->type)
        return false;
    const Expr *first = u->args.data[0];
    Type *t = type_resolve(first->type);
    const Elsewhere *row = method_elsewhere(sm, u->name, t);
    const char *method = has_method(sm, t, u->name->text) ? u->name->text
                         : row                            ? row->instead
                                                          : NULL;
    if (!method || is_error(t))
        return false;
    const SourceFile *f = u->module->unit->file;
    Out o = {.arena = sm->a};
    out_bytes(&o, f->text + (first->span.lo - f->base), first->span.hi - first->span.lo);
    out_printf(&o, ".%s(", method);
    uint32_t end = u->args.len > 1 ? u->args.data[1]->span.lo : first->span.hi;
    diag_fix(sm->d, u->diag, FIX_MAYBE, (Span){u->at.lo, end}, o.data, "`%s` is a method", method);
    return true;
}

/* Adds suggestions to the errors about undeclared functions called in the current body. It may
   suggest a declared function with a similar name, or an `extern fun` declaration whose signature
   is inferred from the calls. */
void report_undeclared(Sema *sm)
{
    for (uint32_t i = 0; i < sm->work.undeclared.len; i++) {
        Undeclared *u = sm->work.undeclared.data[i];
        if (explain_elsewhere(sm, u->diag, ELSEWHERE_FUNCTION, u->name, u->at) ||
            explain_method(sm, u)) {
            settle_result(sm, u);
            continue;
        }
        const char *near = suggest_value(sm, u->name);
        if (near)
            diag_fix(sm->d, u->diag, FIX_MAYBE, u->at, near, "did you mean `%s`?", near);
        const char *text = signature_text(sm, u);
        uint32_t end = end_of_file(u->module);
        const SourceFile *f = u->module->unit->file;
        bool newline = f->len && f->text[f->len - 1] == '\n';
        diag_fix(sm->d, u->diag, FIX_MAYBE, (Span){end, end},
                 arena_printf(sm->a, "%s\n%s\n", newline ? "" : "\n", text), "declare it: %s",
                 text);
        settle_result(sm, u);
    }
    sm->work.undeclared.len = 0;
}
