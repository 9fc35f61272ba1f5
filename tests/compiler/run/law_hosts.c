/* Passes states of law_hosts.dol through each entry point of the C interface. See law_hosts.sh. */
#include "law_hosts.h"

#include <stdio.h>

static dol_Option_law_hosts_Till fetch(void *user, dol_Context *ctx, uint8_t n)
{
    (void)user, (void)ctx;
    return (dol_Option_law_hosts_Till){true, {n}};
}

static void publish(void *user, dol_Context *ctx, const law_hosts_Till *till)
{
    (void)user, (void)ctx, (void)till;
}

static void report(dol_Context *ctx, const char *what, uint8_t n, bool accepted)
{
    const char *why = accepted ? "" : dol_error(ctx)->kind == DOL_TRAP_LAW ? "law" : "constraint";
    printf("%s %d %s\n", what, n, accepted ? "accepted" : why);
}

static bool invoke(dol_Context *ctx, const char *name, void *argument)
{
    const dol_Module *module = &law_hosts_module;
    uint8_t result;
    return dol_invoke(ctx, NULL, dol_find(&module, 1, name), &argument, &result);
}

static bool is_created(dol_System *system)
{
    bool created = system != NULL;
    dol_system_free(system);
    return created;
}

static void create_inside(dol_Context *ctx, void *till)
{
    dol_system_free(dol_system_new(ctx, &law_hosts_Till_type, till));
}

int main(void)
{
    static const uint8_t values[] = {1, 7, 10};
    const law_hosts_host host = {.fetch = fetch, .publish = publish};
    const dol_Type *type = &law_hosts_Till_type;
    dol_Context *ctx = dol_context_new(NULL);
    dol_context_set_host(ctx, law_hosts_host_key, &host);
    for (size_t i = 0; i < sizeof values; i++) {
        uint8_t n = values[i];
        law_hosts_Till till = {n};
        dol_String packed = {(const char *)&n, 1};
        report(ctx, "result", n, invoke(ctx, "law_hosts.fetched", &n));
        report(ctx, "effect", n, invoke(ctx, "law_hosts.published", &n));
        report(ctx, "argument", n, invoke(ctx, "law_hosts.given", &till));
        report(ctx, "state", n, is_created(dol_system_restore(ctx, type, packed)));
        report(ctx, "new", n, is_created(dol_system_new(ctx, type, &till)));
        report(ctx, "inside", n, dol_call(ctx, NULL, create_inside, &till));
    }
    dol_context_free(ctx);
    return 0;
}
