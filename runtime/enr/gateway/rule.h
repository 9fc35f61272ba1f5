/* The rule that chooses who answers: specs/routing, or a function of the user. */
#ifndef ENR_GATEWAY_RULE_H
#define ENR_GATEWAY_RULE_H

#include <node/node.h> /* generated */

/* A value of the type fun(Question) -> Decision. Without code it is the rule of specs/routing. */
typedef dol_Fun gateway_Rule;

/* Must be called inside of a dol_call, like every compiled function. */
static inline gateway_balancer_Decision
gateway_decide(dol_Context *ctx, gateway_Rule rule, const gateway_balancer_RoutingInput *question)
{
    typedef gateway_balancer_Decision Call(dol_Context *, const void *,
                                           const gateway_balancer_RoutingInput *);
    return rule.code ? ((Call *)rule.code->call)(ctx, rule.env, question)
                     : gateway_balancer_decide(ctx, question);
}

/* Loads the rule of a user from a DOL file. Returns false after reporting an error. */
typedef bool gateway_Load(const char *path, gateway_Rule *rule);

#endif
