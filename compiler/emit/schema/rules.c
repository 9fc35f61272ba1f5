/* Finds the conditions of a type's constraints, and lists the rules that the schema leaves out. */
#include "emit/schema/schema.h"

#include "hir/json_type.h"

static Rule *rule_of(Schema *s, const HConjunct *conjunct)
{
    Rule *rule = map_get(&s->rules, map_key(conjunct));
    if (!rule) {
        rule = ARENA_NEW(s->arena, Rule);
        rule->conjunct = conjunct;
        map_put(s->arena, &s->rules, map_key(conjunct), rule);
    }
    return rule;
}

const Cond *schema_constraints(Schema *s, Part *part)
{
    const Cond *all = cond_bool(true);
    for (uint32_t i = 0; i < part->type->constraints.len; i++) {
        const HConstraint *c = &part->type->constraints.data[i];
        if (strcmp(c->name, JSON_REST_ORDER) == 0)
            continue; /* see schema_drop_rest_order */
        for (uint32_t j = 0; j < c->conjuncts.len; j++) {
            Rule *rule = rule_of(s, &c->conjuncts.data[j]);
            const Cond *cond = cond_of_rule(s->program, rule, part);
            /* A strict schema has no way to reject every value. */
            if (s->strict && cond->kind == COND_FALSE)
                rule->unchecked = true;
            else
                all = cond_and(s->arena, all, cond);
        }
    }
    return all;
}

void schema_drop_rest_order(Schema *s, const HType *t)
{
    for (uint32_t i = 0; i < t->constraints.len; i++)
        if (strcmp(t->constraints.data[i].name, JSON_REST_ORDER) == 0)
            rule_of(s, t->constraints.data[i].conjuncts.data)->unchecked = true;
}

/* Appends to `list` the laws that a state of type `t` must satisfy when it is read. */
static void list_laws(Schema *s, Out *list, const HType *t)
{
    for (uint32_t i = 0; t->has_laws && i < s->program->systems.len; i++) {
        const HSystem *system = s->program->systems.data[i];
        for (uint32_t j = 0; system->state == t && j < system->laws.len; j++) {
            const HLaw *law = &system->laws.data[j];
            if (!law->holds || law->two_state)
                continue;
            out_printf(list, "\n- the law %s", law->name);
            vec_push(s->arena, &s->laws, law);
        }
    }
}

static void list_constraint(Schema *s, Out *list, const HConstraint *c)
{
    bool listed = false;
    for (uint32_t i = 0; i < c->conjuncts.len; i++) {
        const Rule *rule = map_get(&s->rules, map_key(&c->conjuncts.data[i]));
        if (!rule || !rule->unchecked)
            continue;
        if (!listed)
            out_printf(list, "\n- %s", c->name);
        out_printf(list, "%s`%s`", listed ? " and " : ": ", rule->conjunct->text);
        listed = true;
    }
    if (listed && c->doc)
        out_printf(list, ". %s", c->doc);
}

const char *schema_description(Schema *s, const HType *t)
{
    Out list = {.arena = s->arena};
    for (uint32_t i = 0; i < t->constraints.len; i++)
        list_constraint(s, &list, &t->constraints.data[i]);
    list_laws(s, &list, t);
    if (!list.len)
        return t->doc;
    return arena_printf(s->arena, "%s%sRules that this schema does not check:%s",
                        t->doc ? t->doc : "", t->doc ? "\n\n" : "", list.data);
}

void schema_report_rules(Schema *s)
{
    DiagBag *diags = s->program->session->diags;
    for (uint32_t i = 0; i < s->rules.len; i++) {
        const Rule *rule = s->rules.entries[i].value;
        if (!rule->unchecked)
            continue;
        Diag *d = diag_add(diags, DIAG_SCHEMA_RULE, rule->conjunct->span, "condition");
        if (rule->counts_bytes)
            diag_note(diags, d,
                      "`len()` counts bytes, but JSON Schema counts characters, as "
                      "`char_count()` does; the schema has a wider limit");
    }
    for (uint32_t i = 0; i < s->laws.len; i++)
        diag_add(diags, DIAG_SCHEMA_RULE, s->laws.data[i]->span, "law");
}
