/* Builds a nondeterministic automaton from the syntax tree, from its end to its start.
   K. Thompson, "Regular expression search algorithm", 1968. */
#include "regex/inner.h"

enum { MAX_STATES = 200000 };

static uint32_t add_state(RxCompiler *c, RxState state)
{
    vec_push(c->arena, &c->nfa, state);
    return c->nfa.len - 1;
}

static uint32_t add_fork(RxCompiler *c, uint32_t one, uint32_t other)
{
    return add_state(c, (RxState){.kind = RX_ALTERNATIVE, .next = one, .other = other});
}

static bool prepend(RxCompiler *c, const RxNode *node, uint32_t *state);

static bool prepend_alternatives(RxCompiler *c, const RxNode *node, uint32_t *state)
{
    uint32_t after = *state;
    for (uint32_t i = 0; i < node->parts.len; i++) {
        uint32_t branch = after;
        if (!prepend(c, node->parts.data[i], &branch))
            return false;
        *state = i ? add_fork(c, branch, *state) : branch;
    }
    return true;
}

static bool prepend_loop(RxCompiler *c, const RxNode *operand, bool may_skip, uint32_t *state)
{
    uint32_t loop = add_fork(c, *state, *state), body = loop;
    if (!prepend(c, operand, &body))
        return false;
    c->nfa.data[loop].other = body;
    *state = may_skip ? loop : body;
    return true;
}

/* x{1,3} becomes x(x(x)?)? and not xx?x?, in which a string could be at many states at once. */
static bool prepend_repeat(RxCompiler *c, const RxNode *node, uint32_t *state)
{
    const RxNode *operand = node->parts.data[0];
    uint32_t after = *state, copies = node->max;
    if (node->max == RX_UNBOUNDED) {
        if (!prepend_loop(c, operand, node->min == 0, state))
            return false;
        copies = node->min ? node->min - 1 : 0;
    }
    for (; copies; copies--) {
        if (!prepend(c, operand, state))
            return false;
        if (copies > node->min)
            *state = add_fork(c, *state, after);
    }
    return true;
}

/* Adds states that match `node` and continue at *state, and sets *state to the first of them. */
static bool prepend(RxCompiler *c, const RxNode *node, uint32_t *state)
{
    if (c->nfa.len > MAX_STATES)
        return rx_too_large(c, "its repetitions expand to more than 200000 states");
    if (!rx_charge(c, 1))
        return false;
    if (node->kind == RX_ALTERNATIVE)
        return prepend_alternatives(c, node, state);
    if (node->kind == RX_REPEAT)
        return prepend_repeat(c, node, state);
    if (node->kind != RX_SEQUENCE)
        *state = add_state(c, (RxState){.kind = node->kind, .next = *state, .node = node});
    for (uint32_t i = node->parts.len; i-- > 0;)
        if (!prepend(c, node->parts.data[i], state))
            return false;
    return true;
}

bool rx_nfa(RxCompiler *c, const RxNode *root)
{
    c->nfa_start = add_state(c, (RxState){.kind = RX_MATCH});
    return prepend(c, root, &c->nfa_start);
}
