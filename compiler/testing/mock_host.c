#include "testing/mock_host.h"

#include "eval/json.h"
#include "testing/text.h"

#include <string.h>

enum { ATTEMPTS_PER_RESULT = 20, MAX_PRINTED_CALLS = 8 };

static bool is_clock(const HHost *host)
{
    return strcmp(host->name, "prelude.now") == 0;
}

static Sample *timestamp(Arena *a, HType *t, uint64_t ms)
{
    Sample *s = sample_new(a, t, 1);
    s->parts[0] = sample_new(a, t->fields.data[0].type, 0);
    s->parts[0]->bits = ms;
    return s;
}

uint64_t random_duration_ms(uint64_t *random)
{
    uint32_t bits = random_below(random, random_below(random, 3) ? 16 : 33);
    return random_next(random) & ((UINT64_C(1) << bits) - 1);
}

/* Returns the time that passes before the next call of `now()`. A long gap is between 2^26 and 2^39
   ms, or 19 hours and 17 years. Long gaps stop after about 35 years, so that they cannot add up to
   a date that no real clock will show. */
static uint64_t random_gap_ms(MockHost *h)
{
    if (!h->allows_long_gaps || h->elapsed_ms >> 40 || random_below(&h->random, 4))
        return random_duration_ms(&h->random);
    uint64_t min_ms = UINT64_C(1) << (26 + random_below(&h->random, 13));
    return min_ms + random_next(&h->random) % min_ms;
}

static Sample *next_result(MockHost *h, const HHost *host)
{
    if (h->script) {
        while (h->next < h->script->n)
            if (h->script->hosts[h->next++] == host)
                return h->script->results[h->next - 1];
        return NULL;
    }
    if (is_clock(host)) {
        uint64_t ms = h->target_ms ? h->target_ms : h->elapsed_ms + random_gap_ms(h);
        h->target_ms = 0;
        return timestamp(h->arena, host->result, ms);
    }
    return h->choices ? h->choices[host->id][random_below(&h->random, MOCK_RESULTS)] : NULL;
}

static bool call(void *user, Eval *ev, const HHost *host, const EvalValue *args, uint32_t nargs,
                 EvalValue *result, const char **error)
{
    MockHost *h = user;
    Sample *s = next_result(h, host);
    (void)args;
    (void)nargs;
    if (!s) {
        *error = "no result of this type could be generated";
        return false;
    }
    if (is_clock(host) && s->parts[0]->bits < h->elapsed_ms) /* the clock must be monotonic */
        s = timestamp(h->arena, host->result, h->elapsed_ms);
    *result = sample_value(ev, s);
    if (is_clock(host)) {
        h->elapsed_ms = s->parts[0]->bits;
        h->clock_was_read = true;
        result->words[0] += MOCK_EPOCH_MS;
    }
    vec_push(h->arena, &h->hosts, host);
    vec_push(h->arena, &h->results, s);
    return true;
}

/* Generates the possible results of host functions in advance. They cannot be generated on demand,
   because the generator calls the evaluator, and a host function must not re-enter the
   evaluator. */
void mock_host_init(MockHost *h, const HProgram *p, const ValueGenerator *m, bool is_needed)
{
    ValueGenerator own = {
        .arena = m->arena, .ev = m->ev, .random = ~m->random, .reach = m->reach, .size = 3};
    *h = (MockHost){.callbacks = {.user = h, .call = call}, .arena = m->arena};
    h->random = random_next(&own.random);
    if (!is_needed)
        return;
    h->choices = arena_alloc(m->arena, p->hosts.len * sizeof *h->choices);
    for (uint32_t i = 0; i < p->hosts.len; i++) {
        const HHost *host = p->hosts.data[i];
        if (host->is_effect || is_clock(host) || !can_generate(host->result))
            continue;
        for (uint32_t k = 0; k < MOCK_RESULTS; k++) {
            own.left = ATTEMPTS_PER_RESULT;
            own.extremes = k % 4 == 3;
            h->choices[host->id][k] = generate_value(&own, host->result);
        }
    }
}

void mock_host_begin(MockHost *h, const HostCalls *script)
{
    h->script = script;
    h->next = h->hosts.len = h->results.len = 0;
}

HostCalls mock_host_calls(const MockHost *h, Arena *a)
{
    uint32_t n = h->hosts.len;
    HostCalls calls = {ARENA_ARRAY(a, const HHost *, n), ARENA_ARRAY(a, Sample *, n), n};
    for (uint32_t i = 0; i < n; i++) {
        calls.hosts[i] = h->hosts.data[i];
        calls.results[i] = h->results.data[i];
    }
    return calls;
}

bool mock_host_delay(MockHost *h, const HostCalls *calls, uint64_t delay_ms)
{
    for (uint32_t i = 0; i < calls->n; i++) {
        if (is_clock(calls->hosts[i])) {
            h->target_ms = calls->results[i]->parts[0]->bits + delay_ms;
            return true;
        }
    }
    return false;
}

bool host_calls_are_valid(Eval *ev, const HostCalls *calls)
{
    for (uint32_t i = 0; i < calls->n; i++)
        if (!sample_is_valid(ev, calls->results[i]))
            return false;
    return true;
}

/* ---- printing ---- */

/* Returns the result of host call `i` as the program saw it. For `now()`, this converts the stored
   relative time to an absolute one. */
static const Sample *returned(Arena *a, const HostCalls *calls, uint32_t i)
{
    const Sample *s = calls->results[i];
    return is_clock(calls->hosts[i]) ? timestamp(a, s->type, MOCK_EPOCH_MS + s->parts[0]->bits) : s;
}

static const char *short_name(const HHost *host)
{
    const char *dot = strrchr(host->name, '.');
    return dot ? dot + 1 : host->name;
}

void host_calls_text(Out *o, const HostCalls *calls)
{
    Arena *a = arena_new(0, NULL, NULL);
    for (uint32_t i = 0; i < calls->n && i < MAX_PRINTED_CALLS; i++) {
        out_printf(o, ", %s%s() returns ", i ? "" : "where ", short_name(calls->hosts[i]));
        text_value(o, returned(a, calls, i));
    }
    if (calls->n > MAX_PRINTED_CALLS)
        out_printf(o, ", and %u more host calls", (unsigned)(calls->n - MAX_PRINTED_CALLS));
    arena_free(a);
}

void host_calls_attributes(Out *o, Eval *ev, const HostCalls *calls, uint32_t n)
{
    Arena *a = arena_new(0, NULL, NULL);
    Map options = {0}; /* HHost -> Out */
    for (const HostCalls *c = calls; c < calls + n; c++) {
        for (uint32_t i = 0; i < c->n; i++) {
            Out *option = map_get(&options, map_key(c->hosts[i]));
            if (option) {
                out_char(option, ',');
            } else {
                option = ARENA_NEW(a, Out);
                option->arena = a;
                out_printf(option, "%s[]=[", short_name(c->hosts[i]));
                map_put(a, &options, map_key(c->hosts[i]), option);
            }
            eval_json(option, ev, sample_value(ev, returned(a, c, i)));
        }
    }
    for (uint32_t i = 0; i < options.len; i++) {
        Out *option = options.entries[i].value;
        out_char(option, ']');
        out_str(o, "#[host(");
        out_quoted(o, option->data, '"');
        out_str(o, ")]\n");
    }
    arena_free(a);
}
