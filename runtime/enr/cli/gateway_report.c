#include "enr/cli/gateway_report.h"

#include "enr/cli/node_commands.h"

#include <inttypes.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { BAR_CELLS = 8 };

typedef enum Style { PLAIN, BOLD, RED = 31, GREEN } Style; /* parameters of ECMA-48's SGR */

static void set_style(Style style)
{
    const char *no_color = getenv("NO_COLOR");
    if (isatty(STDOUT_FILENO) && !(no_color && *no_color))
        printf("\033[%dm", (int)style);
}

int enr_column_width(const JsonValue *rows, const char *key, const char *heading)
{
    size_t width = strlen(heading);
    for (uint32_t i = 0; i < rows->len; i++)
        if (strlen(client_string(&rows->items[i], key)) > width)
            width = strlen(client_string(&rows->items[i], key));
    return (int)width;
}

static void print_heading(int width, const char *first, const char *others)
{
    putchar('\n');
    set_style(BOLD);
    printf("%-*s  %s", width, first, others);
    set_style(PLAIN);
    putchar('\n');
}

static const char *speed_of(const JsonValue *row)
{
    const char *speed = client_string(row, "tokens_per_second");
    return !*speed ? "-" : !strcmp(speed, "0") ? "<1" : speed;
}

static void print_model(const JsonValue *model, int width)
{
    const JsonValue *providers = client_array(model, "providers");
    bool is_loaded = client_is_true(model, "loaded");
    printf("%-*s  ", width, client_string(model, "name"));
    bool is_on_demand = client_is_true(model, "is_on_demand");
    set_style(!providers->len && !is_on_demand ? RED : is_loaded ? GREEN : PLAIN);
    printf("%-11s", is_on_demand      ? "on demand"
                    : !providers->len ? "unavailable"
                    : is_loaded       ? "loaded"
                                      : "on disk");
    set_style(PLAIN);
    printf("  %7s  %8s",
           client_u64(model, "context_length") ? client_string(model, "context_length") : "-",
           speed_of(model));
    for (uint32_t i = 0; i < providers->len; i++)
        printf("%s%s", i ? ", " : "  ", providers->items[i].text);
    putchar('\n');
}

static void print_weights(const JsonValue *model)
{
    const JsonValue *others = client_array(model, "other_names"),
                    *conflict = client_array(model, "conflict");
    for (uint32_t i = 0; i < others->len; i++)
        printf("%s%s%s", i ? ", " : "  The same weights as ", others->items[i].text,
               i + 1 == others->len ? ".\n" : "");
    if (conflict->len != 2)
        return;
    set_style(RED);
    printf("  %s and %s have different weights under this name, so it serves no embeddings.",
           conflict->items[1].text, conflict->items[0].text);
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

static double gibibytes(const JsonValue *object, const char *key)
{
    return (double)client_u64(object, key) / (1 << 30);
}

static void print_provider(const JsonValue *provider, int width)
{
    const JsonValue *hardware = client_member(provider, "hardware");
    const JsonValue *gpus = client_array(hardware, "gpus");
    const char *error = client_string(provider, "error");
    printf("%-*s  ", width, client_string(provider, "name"));
    print_bar(client_u64(provider, "in_flight"), client_u64(provider, "slots"));
    printf("  %8s  ", speed_of(provider));
    if (client_u64(hardware, "ram_bytes"))
        printf("%4.0f GiB  ", gibibytes(hardware, "ram_bytes"));
    else
        printf("%8s  ", "-");
    set_style(*error ? RED : PLAIN);
    printf("%s%s%s", client_string(provider, "presence"), *error ? ": " : "", error);
    set_style(PLAIN);
    putchar('\n');
    for (const JsonValue *gpu = gpus->items; gpus->len && gpu < gpus->items + gpus->len; gpu++) {
        printf("  %s", client_string(gpu, "name"));
        if (client_u64(gpu, "vram_bytes"))
            printf(", %.0f GiB", gibibytes(gpu, "vram_bytes"));
        putchar('\n');
    }
    if (client_u64(provider, "price_per_1k_tokens"))
        printf("  Credits for 1,000 tokens: %s\n", client_string(provider, "price_per_1k_tokens"));
}

static void print_model_table(const JsonValue *gateway)
{
    const JsonValue *models = client_array(gateway, "models");
    int width = enr_column_width(models, "name", "PROVIDER");
    if (models->len)
        print_heading(width, "MODEL", "STATE        CONTEXT  TOKENS/S  PROVIDERS");
    for (uint32_t i = 0; i < models->len; i++) {
        print_model(&models->items[i], width);
        print_weights(&models->items[i]);
    }
}

void enr_print_model_summary(const JsonValue *gateway)
{
    const JsonValue *providers = client_array(gateway, "providers"),
                    *waiting = client_array(gateway, "waiting");
    if (!client_member(gateway, "providers"))
        return;
    print_model_table(gateway);
    if (!client_array(gateway, "models")->len)
        puts(
            "\nNo machine has a model yet. Start Ollama or llama.cpp on one, or see 'enr run --help'.");
    for (uint32_t i = 0; i < providers->len; i++)
        if (*client_string(&providers->items[i], "error"))
            printf("WARNING: The model server %s is unavailable: %s\n",
                   client_string(&providers->items[i], "name"),
                   client_string(&providers->items[i], "error"));
    for (uint32_t i = 0; i < waiting->len; i++)
        printf("A request for %s is queued. %s\n", client_string(&waiting->items[i], "model"),
               client_string(&waiting->items[i], "reason"));
}

void enr_print_models(const JsonValue *gateway)
{
    const JsonValue *providers = client_array(gateway, "providers");
    const char *url = client_string(gateway, "url");
    printf("Base URL: %s\n", *url ? url : "none on this node; see gateway.address");
    if (*client_string(gateway, "lan_url"))
        printf("From other devices, with an API key: %s\n", client_string(gateway, "lan_url"));
    set_style(strcmp(client_string(gateway, "status"), "offline") ? PLAIN : RED);
    fputs(client_string(gateway, "message"), stdout);
    set_style(PLAIN);
    putchar('\n');
    print_model_table(gateway);
    int width = enr_column_width(providers, "name", "PROVIDER");
    if (providers->len)
        print_heading(width, "PROVIDER", "LOAD            TOKENS/S    MEMORY  STATE");
    for (uint32_t i = 0; i < providers->len; i++)
        print_provider(&providers->items[i], width);
}

void enr_print_recent(const JsonValue *gateway, uint32_t max_count)
{
    const JsonValue *requests = client_array(gateway, "recent");
    int width = enr_column_width(requests, "model", "PROVIDER");
    if (requests->len)
        print_heading(width, "REQUEST", "TIME      STATUS  TOKENS  SECONDS  DETAIL");
    for (uint32_t i = 0; i < requests->len && i < max_count; i++) {
        const JsonValue *request = &requests->items[i];
        char clock[16] = "";
        struct tm local;
        if (localtime_r(&(time_t){(time_t)(client_u64(request, "at") / 1000)}, &local))
            strftime(clock, sizeof clock, "%T", &local);
        set_style(client_u64(request, "status") == 200 ? PLAIN : RED);
        printf("%-*s  %s  %6s  %6s  %7.1f  %s", width, client_string(request, "model"), clock,
               client_string(request, "status"), client_string(request, "tokens"),
               (double)client_u64(request, "duration_ms") / 1000, client_string(request, "detail"));
        set_style(PLAIN);
        putchar('\n');
    }
}
