/* Measures how long specs/gateway takes to decide who answers a request: for each strategy, with 64
   and with 1,024 machines of which some are busy, the median of many decisions. */
#include <gateway/balancer.h> /* generated */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { MAX_PROVIDERS = 1024, ROUNDS = 2000 };

typedef struct Asking {
    gateway_balancer_RoutingInput input;
    gateway_balancer_Decision decision;
} Asking;

static void decide(dol_Context *ctx, void *data)
{
    Asking *asking = data;
    asking->decision = gateway_balancer_decide(ctx, &asking->input);
}

static double now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec * 1e6 + (double)time.tv_nsec / 1e3;
}

static int compare(const void *a, const void *b)
{
    double x = *(const double *)a, y = *(const double *)b;
    return (x > y) - (x < y);
}

static double median(dol_Context *ctx, Asking *asking)
{
    static double times[ROUNDS];
    uint64_t draw = 1;
    for (int i = 0; i < ROUNDS; i++) {
        draw = draw * UINT64_C(6364136223846793005) + 1442695040888963407;
        asking->input.draw = draw;
        asking->input.turn = (uint64_t)i;
        dol_context_reset(ctx);
        double start = now();
        if (!dol_call(ctx, NULL, decide, asking) || !asking->decision.provider.some)
            abort();
        times[i] = now() - start;
    }
    qsort(times, ROUNDS, sizeof *times, compare);
    return times[ROUNDS / 2];
}

int main(void)
{
    static const char *const names[] = {"RoundRobin", "LeastLoaded", "LatencyAware",
                                        "ModelAffinity"};
    static gateway_balancer_Provider providers[MAX_PROVIDERS];
    dol_Context *ctx = dol_context_new(NULL);
    for (uint32_t i = 0; i < MAX_PROVIDERS; i++)
        providers[i] =
            (gateway_balancer_Provider){.name = dol_str("machine"),
                                        .slots = 4,
                                        .busy = i * 7 % 5,
                                        .offers = true,
                                        .healthy = true,
                                        .loaded = i % 3 == 0,
                                        .speed = {.latency = 100 + i % 50, .measured = true}};
    for (uint32_t s = 0; s < 4; s++) {
        Asking asking = {{.request = {.model = dol_str("m"), .tokens = 100},
                          .strategy = (gateway_config_Strategy)s,
                          .overflow = {30000}}};
        asking.input.providers.data = providers;
        asking.input.providers.len = 64;
        double few = median(ctx, &asking);
        asking.input.providers.len = MAX_PROVIDERS;
        printf("  %-16s%12.2f%12.2f\n", names[s], few, median(ctx, &asking));
    }
    dol_context_free(ctx);
    return 0;
}
