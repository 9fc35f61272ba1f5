/* The routing rule: the default in specs/gateway/balancer.dol, or a custom DOL function. */
#ifndef ENR_GATEWAY_RULE_H
#define ENR_GATEWAY_RULE_H

#include <node/node.h> /* generated */

/* A DOL function of type fun(RoutingInput) -> Decision. A zeroed value selects the default rule. */
typedef dol_Fun gateway_Rule;

/* Runs the rule. Must be called inside dol_call. */
static inline gateway_balancer_Decision gateway_decide(dol_Context *ctx, gateway_Rule rule,
                                                       const gateway_balancer_RoutingInput *input)
{
    typedef gateway_balancer_Decision Call(dol_Context *, const void *,
                                           const gateway_balancer_RoutingInput *);
    return rule.code ? ((Call *)rule.code->call)(ctx, rule.env, input)
                     : gateway_balancer_decide(ctx, input);
}

/* Loads a custom rule from a DOL file. Returns false after reporting an error. */
typedef bool gateway_Load(const char *path, gateway_Rule *rule);

#endif
