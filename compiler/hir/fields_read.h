/* Determines which fields the functions of a constraint read. */
#ifndef DOLC_HIR_FIELDS_READ_H
#define DOLC_HIR_FIELDS_READ_H

#include "hir/hir.h"

/* The bit of a field in the result of hir_fields_read. The fields from 63 on share one. */
static inline uint64_t hir_field_bit(uint32_t field)
{
    return UINT64_C(1) << (field < 63 ? field : 63);
}

/* Returns the fields that checking `k` and reporting a violation may read. A report also shows the
   operands that the optimiser has removed from the condition. A use of the whole value sets every
   bit. */
uint64_t hir_fields_read(const HConstraint *k);
/* Whether the operand that `f` computes comes from a `@personal` field, or contains one. */
bool hir_reads_personal(HFunc *f);
/* Whether the body of `f` handles a value that contains a `@personal` field. */
bool hir_handles_personal(HFunc *f);

#endif
