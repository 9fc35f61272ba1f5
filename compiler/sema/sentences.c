/* Checks ontology sentences, such as `account has owner`. Resolves the words that name
   declarations, and checks that the targets of `uses` and `requires` exist in the requested
   version. See "both spellings" in language.md. */
#include "sema/check.h"
#include "syntax/token.h"

#include <string.h>

/* ---- versions ------------------------------------------------------------------------------ */

static int compare_versions(Version a, Version b)
{
    if (a.major != b.major)
        return a.major < b.major ? -1 : 1;
    if (a.minor != b.minor)
        return a.minor < b.minor ? -1 : 1;
    return a.patch == b.patch ? 0 : a.patch < b.patch ? -1 : 1;
}

static bool is_type_decl(const Def *d)
{
    return (d->kind == DEF_GENE || d->kind == DEF_SYSTEM || d->kind == DEF_TRAIT) && d->decl;
}

/* Returns the version of a module or declaration. A declaration without a version inherits its
   module's version. */
Version def_version(const Def *d)
{
    if (d->kind == DEF_MODULE)
        return d->mod->version;
    if (is_type_decl(d) && d->decl->type->version.span.lo)
        return d->decl->type->version;
    return d->module->version;
}

static bool satisfies(Version have, Name relation, Version want)
{
    int c = compare_versions(have, want);
    const char *r = relation.sym ? relation.sym->text : "=";
    if (r[0] == '>')
        return r[1] == '=' ? c >= 0 : c > 0;
    if (r[0] == '<')
        return r[1] == '=' ? c <= 0 : c < 0;
    return c == 0;
}

static void check_version(Sema *sm, const Sentence *s, const Def *d, const char *name)
{
    Version have = def_version(d), want = s->version;
    if (!have.span.lo) {
        Diag *g = diag_add(sm->d, DIAG_NO_VERSION, s->version.span, name);
        diag_peer(sm->d, g, d->span, "declared here, without a version");
        return;
    }
    if (satisfies(have, s->relation, want))
        return;
    Diag *g = diag_add(sm->d, DIAG_WRONG_VERSION, s->version.span, name, have.major, have.minor,
                       have.patch, s->relation.sym ? s->relation.sym->text : "=", want.major,
                       want.minor, want.patch);
    diag_peer(sm->d, g, have.span, "its version");
}

/* ---- names --------------------------------------------------------------------------------- */

static Def *member_of(const Def *owner, Sym name)
{
    if (!owner)
        return NULL;
    if (owner->kind == DEF_TRAIT)
        return map_get(&owner->trait->members, map_key(name));
    if (owner->kind == DEF_CONSTRAINT || !owner->info)
        return NULL;
    Def *d = map_get(&owner->info->members, map_key(name));
    return d ? d : map_get(&owner->info->statics, map_key(name));
}

/* Resolves one word of an ontology sentence. The word may name a member of `owner`, a top-level
   declaration, a module, or a declaration in a module (`module.name`). */
static Def *sentence_def(Sema *sm, const Def *owner, Sym name)
{
    Def *d = member_of(owner, name);
    if (!d)
        d = lookup_global(sm, name);
    if (d)
        return d;
    Module *m = use_module(sm, name, NULL);
    if (m)
        return m->def;
    const char *dot = NULL;
    for (const char *c = name->text; *c; c++)
        dot = *c == '.' ? c : dot;
    if (!dot)
        return NULL;
    Sym item = intern_z(sm->s->names, dot + 1);
    m = use_module(sm, intern(sm->s->names, name->text, (size_t)(dot - name->text)), item);
    return m ? module_export(sm, m, item) : NULL;
}

/* Resolves the words of a sentence, and returns how many of them name a declaration. */
static uint32_t resolve_words(Sema *sm, const Def *owner, const Name *words, uint32_t n)
{
    uint32_t known = 0;
    for (uint32_t i = 0; i < n; i++) {
        Def *d = words[i].sym ? sentence_def(sm, owner, words[i].sym) : NULL;
        if (!d)
            continue;
        d->used = true;
        add_ref(sm, words[i].span, d);
        known++;
    }
    return known;
}

/* ---- sentences without a declared name ----------------------------------------------------- */

/* Whether the word names a built-in type. Used to detect sentences such as `amount has UInt64`,
   which were probably meant to be field declarations. */
static bool is_type_word(Sema *sm, Name word)
{
    return word.sym && slot_of(sm, word.sym)->type_code;
}

static void report_type_word(Sema *sm, Name subject, Name type, Span at)
{
    Diag *d = diag_add(sm->d, DIAG_TYPE_IN_SENTENCE, type.span, type.sym->text);
    const char *name = subject.sym ? subject.sym->text : "name";
    diag_fix(sm->d, d, FIX_MAYBE, at, arena_printf(sm->a, "has %s: %s", name, type.sym->text),
             "a field is written `has %s: %s`", name, type.sym->text);
}

/* Whether the subject contains a reserved word such as `this` or `if`, which cannot name a
   concept. */
static bool has_reserved_word(const Sentence *s)
{
    for (uint32_t i = 0; i < s->subject.len; i++)
        if (s->subject.data[i].sym && (token_class[s->subject.data[i].sym->keyword] & TC_WORD))
            return true;
    return false;
}

/* Whether `s` has the structure of an ontology sentence: `subject has thing`,
   `all events is logged`. */
static bool is_well_formed(const Sentence *s)
{
    switch (s->kind) {
    case SENT_OTHER: return false;
    case SENT_HAS:
    case SENT_IS:
    case SENT_EMITS:
    case SENT_NEVER: return s->object.len == 1 && !has_reserved_word(s);
    default: return !has_reserved_word(s);
    }
}

/* Whether the word is a component of the dotted name, ignoring case: `account` matches `Account`
   and `user.Account`. */
static bool is_part_of(const char *word, const char *name)
{
    while (*name) {
        uint32_t i = 0;
        while (word[i] && name[i] && (word[i] | 0x20) == (name[i] | 0x20))
            i++;
        if (!word[i] && (!name[i] || name[i] == '.'))
            return true;
        name += strcspn(name, ".");
        name += *name == '.';
    }
    return false;
}

static bool speaks_of_owner(const Def *owner, const Sentence *s)
{
    for (uint32_t i = 0; owner && owner->name && i < s->subject.len; i++)
        if (s->subject.data[i].sym && is_part_of(s->subject.data[i].sym->text, owner->name->text))
            return true;
    return false;
}

static void check_meaning(Sema *sm, const Def *owner, const Sentence *s, uint32_t known)
{
    if (s->kind == SENT_HAS && s->subject.len == 1 && s->object.len == 1 &&
        is_type_word(sm, s->object.data[0])) {
        report_type_word(sm, s->subject.data[0], s->object.data[0], s->span);
        return;
    }
    if (known || is_well_formed(s) || speaks_of_owner(owner, s))
        return;
    Diag *d = diag_add(sm->d, DIAG_IDLE_SENTENCE, s->span);
    diag_note(sm->d, d,
              "it contains no declared word, and is not a sentence such as `subject has "
              "thing` or `subject is state`; a comment begins with `//`");
}

static void check_sentence(Sema *sm, const Def *owner, const Sentence *s)
{
    uint32_t known = resolve_words(sm, owner, s->subject.data, s->subject.len);
    known += resolve_words(sm, owner, s->object.data, s->object.len);
    check_meaning(sm, owner, s, known);
    bool depends = s->kind == SENT_USES || (s->kind == SENT_REQUIRES && s->version.span.lo) ||
                   (s->kind == SENT_REQUIRES && !s->subject.len);
    if (!depends || s->object.len != 1 || s->subject.len || !s->object.data[0].sym)
        return;
    Name name = s->object.data[0];
    const Def *d = sentence_def(sm, owner, name.sym);
    if (!d) {
        Diag *g = diag_add(sm->d, DIAG_REQUIRES_UNKNOWN, name.span, name.sym->text);
        uint32_t fixes = g->fixes.len;
        fix_missing_import(sm, g, name.sym);
        const char *near = g->fixes.len == fixes ? suggest_type(sm, name.sym) : NULL;
        if (near)
            diag_fix(sm->d, g, FIX_MAYBE, name.span, near, "did you mean `%s`?", near);
    } else if (s->version.span.lo && d->kind != DEF_ERROR) {
        check_version(sm, s, d, name.sym->text);
    }
}

static void check_list(Sema *sm, const Def *owner, Sentence *const *list, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++)
        check_sentence(sm, owner, list[i]);
}

static void check_members(Sema *sm, const Def *owner, const ConstraintDecl *cd)
{
    for (uint32_t i = 0; i < cd->members.len; i++)
        if (cd->members.data[i]->kind == MEM_SENTENCE)
            check_sentence(sm, owner, cd->members.data[i]->sentence);
}

/* Reports `has UInt64`, which parses as an untyped field named UInt64. */
static void check_untyped(Sema *sm, const TypeInfo *info)
{
    for (uint32_t i = 0; i < info->fields.len; i++) {
        const FieldDecl *f = info->fields.data[i].decl;
        if (f && !f->type && !f->value && is_type_word(sm, f->name))
            report_type_word(sm, (Name){0}, f->name, f->span);
    }
}

void check_sentences(Sema *sm, Module *m)
{
    enter_module(sm, m);
    for (uint32_t i = 0; i < m->defs.len; i++) {
        Def *d = m->defs.data[i];
        switch (d->kind) {
        case DEF_GENE:
        case DEF_SYSTEM:
            check_list(sm, d, d->info->sentences.data, d->info->sentences.len);
            check_untyped(sm, d->info);
            for (uint32_t k = 0; k < d->info->constraints.len; k++)
                if (d->info->constraints.data[k]->decl)
                    check_members(sm, d, d->info->constraints.data[k]->decl);
            break;
        case DEF_TRAIT: check_list(sm, d, d->trait->sentences.data, d->trait->sentences.len); break;
        case DEF_CONSTRAINT: check_members(sm, NULL, d->constraint->decl); break;
        default: break;
        }
    }
}
