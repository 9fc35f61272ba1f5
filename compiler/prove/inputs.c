/* Converts a solver's model into concrete values for the evaluator. */
#include "prove/inner.h"

#include "util/utf8.h"

#include <string.h>

typedef struct Input {
    SymExec *symex;
    const Model *model;
    bool failed;
} Input;

enum { MAX_STRING_BYTES = 100000, MAX_ELEMENTS = 1000, LETTERS = 26 };

static Sample *concretize(Input *m, const SVal *v);

static Sample *alloc_sample(Input *m, HType *t, uint32_t parts)
{
    return sample_new(m->symex->syms.arena, t, parts);
}

static Wide number(Input *m, const Formula *f)
{
    Wide v = 0;
    m->failed = !model_value(m->model, f, &v) || m->failed;
    return v;
}

static void set_string(Sample *s, const char *text, size_t len)
{
    s->text = text;
    s->len = (uint32_t)len;
}

/* Writes `id` in base LETTERS as a string of `bytes` bytes and, if possible, `characters`
   characters. */
static const char *spell(Arena *a, Wide id, Wide bytes, Wide characters)
{
    static const uint32_t first_of_width[] = {0, 'a', 0x430, 0x3041, 0x1F600};
    char *text = arena_alloc(a, (size_t)bytes + 1);
    for (; bytes > 0; id /= LETTERS, characters--) {
        Wide spare = characters > 0 && bytes > characters ? bytes - characters : 0;
        int width = spare < 3 ? (int)spare + 1 : 4;
        char letter[4];
        utf8_encode(first_of_width[width] + (uint32_t)(id % LETTERS), letter);
        bytes -= width;
        memcpy(text + (size_t)bytes, letter, (size_t)width);
    }
    return text;
}

/* Builds a concrete string for `v`. The solver's model gives only an integer identity and a length.
   Different identities yield different strings, provided that there are enough strings of that
   length. */
static Sample *concretize_string(Input *m, const SVal *v)
{
    SVals *s = &m->symex->syms;
    Sample *to = alloc_sample(m, v->type, 0);
    Wide id = number(m, v->value), length = number(m, sym_length(s, v));
    bool any_length = !v->length && !model_get(m->model, sym_length(s, v));
    if (id > 0 && id <= s->strings.len && (any_length || s->lengths.data[id - 1] == length)) {
        set_string(to, s->strings.data[id - 1], s->lengths.data[id - 1]);
        return to;
    }
    if (any_length && id != 0)
        length = 1;
    if (length > MAX_STRING_BYTES) {
        m->failed = true;
        length = 0;
    }
    to->text = symex_matching_string(m->symex, m->model, v, &to->len);
    to->has_pattern = to->text != NULL;
    if (to->text)
        return to;
    const Formula *count = sym_char_count(s, v);
    Wide characters = model_get(m->model, count) ? number(m, count) : length;
    set_string(to, spell(s->arena, id < 0 ? -id : id, length, characters), (size_t)length);
    return to;
}

/* The solver takes the text of a `Json` for any string, so it may have to be made valid. */
static Sample *as_valid(Input *m, Sample *s)
{
    if (!s->type->json.raw)
        return s;
    return sample_json(m->symex->syms.arena, s->type, s->parts[0]->text, s->parts[0]->len);
}

/* Returns the i-th dummy key, used to pad a map or set to the required size. Depending on `t`, the
   key is an integer, a letter, an enumeration case without payload, or a record whose first field
   is a dummy key. */
static Sample *filler_key(Input *m, HType *t, uint32_t i)
{
    Sample *s = alloc_sample(m, t, t->kind == HT_RECORD ? t->fields.len : 0);
    if (t->kind == HT_STRING)
        set_string(s, &"abcdefghijklmnopqrstuvwxyz"[i], 1);
    else if (type_is_integer(t))
        s->bits = i;
    else if (t->kind == HT_VARIANT && i < t->cases.len && !t->cases.data[i].fields.len)
        s->bits = i;
    else if (t->kind != HT_RECORD)
        m->failed = true;
    for (uint32_t k = 0; k < s->n; k++)
        s->parts[k] = filler_key(m, t->fields.data[k].type, k ? 0 : i);
    return as_valid(m, s);
}

static uint32_t length(Input *m, const SVal *v, uint32_t max)
{
    Wide n = number(m, sym_length(&m->symex->syms, v));
    m->failed = m->failed || n > max;
    return m->failed ? 0 : (uint32_t)n;
}

static Sample *concretize_list(Input *m, const SVal *v)
{
    uint32_t n = length(m, v, MAX_ELEMENTS);
    Sample *s = alloc_sample(m, v->type, n);
    for (uint32_t i = 0; i < n; i++)
        s->parts[i] = concretize(m, sym_element(&m->symex->syms, v, f_number(m->symex->syms.f, i)));
    return s;
}

/* Builds a concrete map or set. It contains each key that the code looked up and that the solver's
   model says is present, plus enough dummy keys to reach the length in the model. */
static Sample *concretize_map(Input *m, const SVal *v)
{
    SVals *s = &m->symex->syms;
    const SKeys *keys = sym_keys(s, v);
    uint32_t n = length(m, v, LETTERS), width = v->type->kind == HT_MAP ? 2 : 1, count = 0;
    uint32_t known = keys ? keys->keys.len : 0;
    Sample *to = alloc_sample(m, v->type, (n + known) * width);
    for (uint32_t i = 0; i < known; i++) {
        const SVal *key = keys->keys.data[i];
        if (!number(m, sym_has(s, v, key)))
            continue;
        to->parts[count++] = concretize(m, key);
        if (width == 2)
            to->parts[count++] = concretize(m, sym_entry(s, v, key));
    }
    for (uint32_t i = 0; count < n * width; i++) {
        to->parts[count++] = filler_key(m, sym_key_type(v->type), i);
        if (width == 2)
            to->parts[count++] = concretize(m, sym_fresh(s, v->type->elem, "entry"));
    }
    to->n = count;
    return to;
}

static Sample *concretize_fields(Input *m, const SVal *v)
{
    HType *t = v->type;
    uint32_t case_ = t->kind == HT_VARIANT ? (uint32_t)number(m, v->value) : 0;
    uint32_t first = t->kind == HT_VARIANT ? payload_index(t, case_, 0) : 0;
    Sample *s =
        alloc_sample(m, t, t->kind == HT_VARIANT ? t->cases.data[case_].fields.len : t->fields.len);
    s->bits = case_;
    for (uint32_t i = 0; i < s->n; i++)
        s->parts[i] = concretize(m, sym_part(&m->symex->syms, v, first + i));
    return as_valid(m, s);
}

static Sample *concretize(Input *m, const SVal *v)
{
    switch (v->type->kind) {
    case HT_STRING: return concretize_string(m, v);
    case HT_LIST: return concretize_list(m, v);
    case HT_MAP:
    case HT_SET: return concretize_map(m, v);
    case HT_RECORD:
    case HT_VARIANT: return concretize_fields(m, v);
    default: break;
    }
    Sample *s = alloc_sample(m, v->type, 0);
    if (v->type->kind == HT_FUN)
        m->failed = true;
    else
        s->bits = (Word)number(m, v->value);
    if (v->type->kind == HT_F64)
        s->bits = float_of_sym(number(m, v->value));
    else if (v->type->kind == HT_F32)
        s->bits = word_of_double((double)(float)double_of_word(float_of_sym(number(m, v->value))));
    return s;
}

Sample *input_from_model(SymExec *ex, const Model *m, const SVal *v)
{
    Input input = {ex, m, false};
    Sample *s = concretize(&input, v);
    return input.failed ? NULL : s;
}

bool inputs_trap(Eval *ev, HFunc *f, Sample *const *args)
{
    enum { MAX_ARGS = 256 };
    EvalValue values[MAX_ARGS], result;
    if (f->nparams > MAX_ARGS)
        return false;
    for (uint32_t i = 0; i < f->nparams; i++)
        values[i] = sample_value(ev, args[i]);
    if (eval_call(ev, f, values, f->nparams, &result))
        return false;
    eval_recover(ev, NULL, 0);
    return true;
}
