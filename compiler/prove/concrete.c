/* Concrete testing for the prover. Random and exhaustive inputs find counterexamples and
   cross-check the solvers' proofs. */
#include "prove/inner.h"

/* Each batch of test calls has its own arena. Testing is limited by evaluator steps and by argument
   memory rather than by time, so that the results are the same on every machine. */
enum { BATCH = 1000, TRIES = 4, BASE_BYTES = 2 << 20, BYTES_PER_CALL = 2048 };
enum { BASE_STEPS = 2000000, STEPS_PER_CALL = 1000, MAX_ENUMERATION_STEPS = 30000000 };

/* Returns a random value generator for one batch of calls. Its maximum magnitude (`reach`) is large
   enough to cover every integer type. */
static ValueGenerator new_batch(const Prover *p, uint32_t first, const HFunc *f, const HType *t)
{
    ValueGenerator m = {.arena = arena_new(0, NULL, NULL),
                        .ev = p->eval,
                        .random = first,
                        .reach = 0x1p100,
                        .left = BATCH * TRIES};
    if (p->contents)
        content_add_constants(p->contents, f, t, &m);
    return m;
}

static bool generate_inputs(ValueGenerator *m, const HFunc *f, uint32_t constraint, Sample **args)
{
    if (constraint == UINT32_MAX)
        return !generate_arguments(m, f, 0, args);
    args[0] = generate_fields(m, f->locals.data[0]->type);
    return args[0] != NULL;
}

void concrete_run(Prover *p, HFunc *f, uint32_t constraint, uint32_t count, ConcreteFn *trapped,
                  void *user)
{
    for (uint32_t i = 0; i < f->nparams; i++)
        if (f->locals.data[i]->type->has_fun)
            return;
    uint64_t steps = 0, max_steps = BASE_STEPS + (uint64_t)count * STEPS_PER_CALL;
    size_t used = 0, max_bytes = BASE_BYTES + (size_t)count * BYTES_PER_CALL;
    for (uint32_t first = 0; first < count && steps < max_steps && used < max_bytes;
         first += BATCH) {
        ValueGenerator m = new_batch(p, first, f, NULL);
        Sample **args = ARENA_ARRAY(m.arena, Sample *, f->nparams);
        for (uint32_t i = 0; i < BATCH && first + i < count && m.left; i++) {
            if (steps >= max_steps || used + arena_used(m.arena) > max_bytes)
                break;
            m.size = 1 + i % 4;
            if (i % 32 == 0)
                eval_settle(p->eval, NULL, 0);
            if (!generate_inputs(&m, f, constraint, args))
                continue;
            bool traps = inputs_trap(p->eval, f, args);
            steps += eval_steps(p->eval);
            if (traps)
                trapped(user, args);
        }
        /* If the generator ran out of attempts, valid arguments are too rare: use up the budget to
           stop. */
        used += m.left ? arena_used(m.arena) : max_bytes;
        arena_free(m.arena);
    }
}

/* ---- enumerating small types ----------------------------------------------------------------- */

enum { FEW_VALUES = 1 << 16, MANY_VALUES };

/* Returns the number of values of the type, or MANY_VALUES if it exceeds FEW_VALUES. */
static uint32_t count_values(const HType *t);

static uint32_t count_pairs(uint32_t a, uint32_t b)
{
    uint64_t all = (uint64_t)a * b;
    return all <= FEW_VALUES ? (uint32_t)all : MANY_VALUES;
}

static uint32_t count_fields(const HField *fields, uint32_t n)
{
    uint32_t all = 1;
    for (uint32_t i = 0; i < n && all <= FEW_VALUES; i++)
        all = count_pairs(all, count_values(fields[i].type));
    return all;
}

static uint32_t count_values(const HType *t)
{
    uint32_t all = 0;
    switch ((int)t->kind) {
    case HT_UNIT: return 1;
    case HT_BOOL: return 2;
    case HT_I8:
    case HT_U8: return 1 << 8;
    case HT_I16:
    case HT_U16: return 1 << 16;
    case HT_RECORD: return count_fields(t->fields.data, t->fields.len);
    case HT_VARIANT:
        for (uint32_t i = 0; i < t->cases.len && all <= FEW_VALUES; i++)
            all += count_fields(t->cases.data[i].fields.data, t->cases.data[i].fields.len);
        return all <= FEW_VALUES ? all : MANY_VALUES;
    default: return MANY_VALUES;
    }
}

/* Decodes one digit of a mixed-radix number: with n values in type `t`, returns the value with
   index *number % n, and divides *number by n. */
static Sample *value_at(Arena *a, HType *t, uint32_t *number)
{
    const HField *fields = t->fields.data;
    uint32_t n = count_values(t), own = *number % n, case_ = 0, len = t->fields.len;
    if (t->kind == HT_VARIANT) {
        uint32_t of = 0;
        while (own >= (of = count_fields(t->cases.data[case_].fields.data,
                                         t->cases.data[case_].fields.len))) {
            own -= of;
            case_++;
        }
        fields = t->cases.data[case_].fields.data;
        len = t->cases.data[case_].fields.len;
    }
    bool scalar = t->kind != HT_VARIANT && t->kind != HT_RECORD;
    Sample *s = sample_new(a, t, scalar ? 0 : len);
    s->bits = t->kind == HT_I8    ? (Word)(int8_t)own
              : t->kind == HT_I16 ? (Word)(int16_t)own
              : scalar            ? own
                                  : case_;
    *number /= n;
    for (uint32_t i = 0; i < s->n; i++)
        s->parts[i] = value_at(a, fields[i].type, &own);
    return s;
}

static uint32_t count_arguments(const HFunc *f)
{
    uint32_t all = 1;
    for (uint32_t i = 0; i < f->nparams && all <= FEW_VALUES; i++)
        all = count_pairs(all, count_values(f->locals.data[i]->type));
    return all;
}

bool concrete_all(Prover *p, HFunc *f, ConcreteFn *trapped, void *user)
{
    uint32_t n = count_arguments(f);
    uint64_t steps = 0;
    bool ended = true;
    if (n > FEW_VALUES || f->effects & HEFF_HOST)
        return false;
    for (uint32_t first = 0; first < n && ended; first += BATCH) {
        Arena *a = arena_new(0, NULL, NULL);
        Sample **args = ARENA_ARRAY(a, Sample *, f->nparams);
        eval_settle(p->eval, NULL, 0);
        for (uint32_t i = first; i < first + BATCH && i < n && ended; i++) {
            uint32_t number = i;
            for (uint32_t k = 0; k < f->nparams; k++)
                args[k] = value_at(a, f->locals.data[k]->type, &number);
            bool traps = inputs_trap(p->eval, f, args);
            steps += eval_steps(p->eval);
            ended = steps < MAX_ENUMERATION_STEPS;
            if (!traps)
                continue;
            HTrap kind = eval_trap(p->eval)->kind;
            ended = ended && kind != HTRAP_STEPS && kind != HTRAP_DEPTH && kind != HTRAP_MEMORY &&
                    kind != HTRAP_HOST;
            trapped(user, args);
        }
        arena_free(a);
    }
    return ended;
}

static bool has_value(Prover *p, HType *t, ValueFn *wanted, void *user)
{
    Arena *a = arena_new(0, NULL, NULL);
    uint32_t n = count_values(t);
    bool found = false;
    for (uint32_t i = 0; i < n && !found; i++) {
        uint32_t number = i;
        const Sample *s = value_at(a, t, &number);
        if (i % BATCH == 0)
            eval_settle(p->eval, NULL, 0);
        found = sample_is_valid(p->eval, s) && wanted(user, s);
    }
    arena_free(a);
    return found;
}

/* ---- random values ------------------------------------------------------------------------- */

bool concrete_value(Prover *p, HType *t, uint32_t count, ValueFn *wanted, void *user)
{
    bool found = false;
    if (count_values(t) <= FEW_VALUES)
        return has_value(p, t, wanted, user);
    ValueGenerator m = new_batch(p, 0, NULL, t);
    for (uint32_t i = 0; i < count && m.left && !found && !t->has_fun; i++) {
        m.size = 1 + i % 4;
        if (i % 32 == 0)
            eval_settle(p->eval, NULL, 0);
        const Sample *s = generate_value(&m, t);
        found = s && wanted(user, s);
    }
    arena_free(m.arena);
    return found;
}

void concrete_arguments(Prover *p, HFunc *f, HFunc *other, uint32_t count, ArgumentsFn *wanted,
                        void *user)
{
    bool found = false;
    ValueGenerator m = new_batch(p, 0, f, NULL);
    generator_add_function(&m, other);
    Sample **args = ARENA_ARRAY(m.arena, Sample *, f->nparams);
    for (uint32_t i = 0; i < count && m.left && !found; i++) {
        m.size = 1 + i % 4;
        if (i % 32 == 0)
            eval_settle(p->eval, NULL, 0);
        found = generate_inputs(&m, f, UINT32_MAX, args) && wanted(user, args);
    }
    arena_free(m.arena);
}
