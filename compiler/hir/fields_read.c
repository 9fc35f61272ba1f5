#include "hir/fields_read.h"

#include "hir/walk.h"

typedef struct Reads {
    const HLocal *value;
    uint64_t fields;
} Reads;

static void look(void *user, HExpr **e)
{
    Reads *r = user;
    HExpr *x = *e;
    if (x->kind == HX_FIELD && x->field.base->kind == HX_LOCAL && x->field.base->local == r->value)
        r->fields |= hir_field_bit(x->field.index);
    else if (x->kind == HX_LOCAL && x->local == r->value)
        r->fields = UINT64_MAX;
    else
        hir_operands(x, look, r);
}

static void look_in_block(void *user, HBlock *b)
{
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        hir_stmt_exprs(b->stmts.data[i], look, user);
        hir_stmt_blocks(b->stmts.data[i], look_in_block, user);
    }
}

static uint64_t fields_of(HFunc *f)
{
    Reads r = {.value = f->locals.data[0]};
    look_in_block(&r, &f->body);
    return r.fields;
}

uint64_t hir_fields_read(const HConstraint *k)
{
    uint64_t fields = fields_of(k->holds);
    for (uint32_t i = 0; i < k->conjuncts.len; i++) {
        const HConjunct *j = &k->conjuncts.data[i];
        fields |= fields_of(j->holds);
        for (uint32_t n = 0; n < j->values.len; n++)
            fields |= fields_of(j->values.data[n]);
    }
    return fields;
}

static void find_personal(void *user, HExpr **e)
{
    const HExpr *x = *e;
    if (x->kind == HX_FIELD && x->field.base->type->fields.data[x->field.index].personal)
        *(bool *)user = true;
}

bool hir_reads_personal(HFunc *f)
{
    bool found = f->result->has_personal;
    hir_block_exprs(&f->body, find_personal, &found);
    return found;
}

static void find_personal_type(void *found, HExpr **e)
{
    *(bool *)found |= (*e)->type->has_personal;
}

bool hir_handles_personal(HFunc *f)
{
    bool found = false;
    hir_block_exprs(&f->body, find_personal_type, &found);
    return found;
}
