#include "enr/cli/gateway_report.h"

#include "enr/cli/node_commands.h"

#include <inttypes.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { BAR_CELLS = 8, MIN_NAME_WIDTH = sizeof "PROVIDER" - 1 };

typedef enum Style { PLAIN, BOLD, RED = 31, GREEN } Style; /* parameters of ECMA-48's SGR */

static void set_style(Style style)
{
    const char *no_color = getenv("NO_COLOR");
    if (isatty(STDOUT_FILENO) && !(no_color && *no_color))
        printf("\033[%dm", (int)style);
}

static int widen(int width, dol_String cell)
{
    return (int)cell.len > width ? (int)cell.len : width;
}

static void print_heading(int width, const char *first, const char *others)
{
    putchar('\n');
    set_style(BOLD);
    printf("%-*s  %s", width, first, others);
    set_style(PLAIN);
    putchar('\n');
}

static void print_speed(dol_Option_UInt64 speed)
{
    if (speed.value)
        printf("  %8" PRIu64, speed.value);
    else
        printf("  %8s", speed.some ? "<1" : "-");
}

static void print_model(const gateway_status_ModelStatus *model, int width)
{
    printf("%-*.*s  ", width, ENR_TEXT(model->name));
    set_style(!model->providers.len && !model->is_on_demand ? RED : model->loaded ? GREEN : PLAIN);
    printf("%-11s", model->is_on_demand     ? "on demand"
                    : !model->providers.len ? "unavailable"
                    : model->loaded         ? "loaded"
                                            : "on disk");
    set_style(PLAIN);
    if (model->context_length)
        printf("  %7" PRIu64, model->context_length);
    else
        printf("  %7s", "-");
    print_speed(model->tokens_per_second);
    for (uint32_t i = 0; i < model->providers.len; i++)
        printf("%s%.*s", i ? ", " : "  ", ENR_TEXT(model->providers.data[i]));
    putchar('\n');
}

static void print_weights(const gateway_status_ModelStatus *model)
{
    for (uint32_t i = 0; i < model->other_names.len; i++)
        printf("%s%.*s%s", i ? ", " : "  The same weights as ",
               ENR_TEXT(model->other_names.data[i]), i + 1 == model->other_names.len ? ".\n" : "");
    if (model->conflict.len != 2)
        return;
    set_style(RED);
    printf("  %.*s and %.*s have different weights under this name, so it serves no embeddings.",
           ENR_TEXT(model->conflict.data[1]), ENR_TEXT(model->conflict.data[0]));
    set_style(PLAIN);
    putchar('\n');
}

static void print_bar(uint64_t used, uint64_t slots)
{
    set_style(GREEN);
    for (uint64_t cell = 0; cell < BAR_CELLS; cell++)
        fputs(cell * slots < used * BAR_CELLS ? "█" : "·", stdout);
    set_style(PLAIN);
    printf(" %2" PRIu64 "/%-2" PRIu64, used, slots);
}

static void print_provider(const gateway_status_ProviderStatus *provider, int width)
{
    const gateway_catalog_Hardware hardware = provider->hardware.value;
    printf("%-*.*s  ", width, ENR_TEXT(provider->name));
    print_bar(provider->in_flight, provider->slots);
    print_speed(provider->tokens_per_second);
    if (hardware.ram_bytes)
        printf("  %4.0f GiB  ", (double)hardware.ram_bytes / (1 << 30));
    else
        printf("  %8s  ", "-");
    set_style(provider->error.len ? RED : PLAIN);
    printf("%.*s%s%.*s", ENR_TEXT(provider->presence), provider->error.len ? ": " : "",
           ENR_TEXT(provider->error));
    set_style(PLAIN);
    putchar('\n');
    ENR_EACH (gateway_catalog_Gpu, gpu, hardware.gpus) {
        printf("  %.*s", ENR_TEXT(gpu->name));
        if (gpu->vram_bytes)
            printf(", %.0f GiB", (double)gpu->vram_bytes / (1 << 30));
        putchar('\n');
    }
    if (provider->price_per_1k_tokens)
        printf("  Credits for 1,000 tokens: %" PRIu64 "\n", provider->price_per_1k_tokens);
}

static void print_model_table(const gateway_status_GatewayStatus *gateway)
{
    int width = MIN_NAME_WIDTH;
    ENR_EACH (gateway_status_ModelStatus, model, gateway->models)
        width = widen(width, model->name);
    if (gateway->models.len)
        print_heading(width, "MODEL", "STATE        CONTEXT  TOKENS/S  PROVIDERS");
    ENR_EACH (gateway_status_ModelStatus, model, gateway->models) {
        print_model(model, width);
        print_weights(model);
    }
}

void enr_print_model_summary(const gateway_status_GatewayStatus *gateway)
{
    print_model_table(gateway);
    if (!gateway->models.len)
        puts("\nNo machine has a model yet. Start Ollama or llama.cpp on one, or see 'enr run "
             "--help'.");
    ENR_EACH (gateway_status_ProviderStatus, provider, gateway->providers)
        if (provider->error.len)
            printf("WARNING: The model server %.*s is unavailable: %.*s\n",
                   ENR_TEXT(provider->name), ENR_TEXT(provider->error));
    ENR_EACH (gateway_status_QueuedRequest, request, gateway->waiting)
        printf("A request for %.*s is queued. %.*s\n", ENR_TEXT(request->model),
               ENR_TEXT(request->reason));
}

void enr_print_models(const gateway_status_GatewayStatus *gateway)
{
    printf("Base URL: %.*s%s\n", ENR_TEXT(gateway->url),
           gateway->url.len ? "" : "none on this node; see gateway.address");
    if (gateway->lan_url.len)
        printf("From other devices, with an API key: %.*s\n", ENR_TEXT(gateway->lan_url));
    set_style(enr_is(gateway->status, "offline") ? RED : PLAIN);
    printf("%.*s", ENR_TEXT(gateway->message));
    set_style(PLAIN);
    putchar('\n');
    print_model_table(gateway);
    int width = MIN_NAME_WIDTH;
    ENR_EACH (gateway_status_ProviderStatus, provider, gateway->providers)
        width = widen(width, provider->name);
    if (gateway->providers.len)
        print_heading(width, "PROVIDER", "LOAD            TOKENS/S    MEMORY  STATE");
    ENR_EACH (gateway_status_ProviderStatus, provider, gateway->providers)
        print_provider(provider, width);
}

void enr_print_recent(const gateway_status_GatewayStatus *gateway, uint32_t max_count)
{
    int width = MIN_NAME_WIDTH;
    ENR_EACH (gateway_status_RecentRequest, request, gateway->recent)
        width = widen(width, request->model);
    if (gateway->recent.len)
        print_heading(width, "REQUEST", "TIME      STATUS  TOKENS  SECONDS  DETAIL");
    for (uint32_t i = 0; i < gateway->recent.len && i < max_count; i++) {
        const gateway_status_RecentRequest *request = &gateway->recent.data[i];
        char clock[16] = "";
        struct tm local;
        if (localtime_r(&(time_t){(time_t)(request->at / 1000)}, &local))
            strftime(clock, sizeof clock, "%T", &local);
        set_style(request->status == 200 ? PLAIN : RED);
        printf("%-*.*s  %s  %6" PRIu32 "  %6" PRIu64 "  %7.1f  %.*s", width,
               ENR_TEXT(request->model), clock, request->status, request->tokens,
               (double)request->duration_ms / 1000, ENR_TEXT(request->detail));
        set_style(PLAIN);
        putchar('\n');
    }
}
