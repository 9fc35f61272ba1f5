/* Effects are sent after the state is stored, with the values that they had at the time of their
   call. If one fails, the state is kept and the others are still sent. */
#include <effects.h>
#include <stdio.h>
#include <string.h>

static int failures;

static void check(bool good, const char *what)
{
    printf("%s effects: %s\n", good ? "ok" : "not ok", what);
    failures += !good;
}

typedef struct Seen {
    char sent[200];
    uint64_t told; /* the numbers that were sent, as decimal digits */
    const effects_Office *state;
    uint64_t n_when_told;
} Seen;

static void send(void *user, dol_Context *ctx, const effects_Box *box, dol_List_UInt64 xs,
                 dol_Map_UInt64_UInt64 m)
{
    Seen *seen = user;
    dol_String a = dol_json_write(ctx, &effects_Box_type, box);
    snprintf(seen->sent, sizeof seen->sent, "%.*s %u %u", (int)a.len, a.data, (unsigned)xs.data[0],
             (unsigned)m.len);
}

static void tell(void *user, dol_Context *ctx, uint64_t n)
{
    Seen *seen = user;
    seen->told = seen->told * 10 + n;
    seen->n_when_told = seen->state->n;
    if (n == 2)
        dol_trap_text(ctx, DOL_TRAP_HOST, "", dol_str("nobody listens"));
}

static void change_after(dol_Context *ctx, void *data)
{
    (void)data;
    effects_Office_change_after_sending(ctx, dol_state(ctx));
}

static void change_around(dol_Context *ctx, void *data)
{
    (void)data;
    effects_Office_change_before_and_after(ctx, dol_state(ctx));
}

int main(void)
{
    Seen seen = {"", 0, NULL, 0};
    const effects_host host = {&seen, send, tell};
    dol_Context *ctx = dol_context_new(NULL);
    dol_context_set_host(ctx, effects_host_key, &host);
    effects_Office empty = {{{NULL, 0, 0}, {NULL, 0, 0}}, 0};
    dol_System *system = dol_system_new(ctx, &effects_Office_type, &empty);
    dol_system_free(system);

    static uint64_t xs[] = {1, 2, 3};
    static dol_Map_UInt64_UInt64_entry m[] = {{1, 10}};
    effects_Office first = {{{xs, 3, 0}, {m, 1, 0}}, 0};
    system = dol_system_new(ctx, &effects_Office_type, &first);
    seen.state = dol_system_state(system);
    check(dol_call(ctx, system, change_after, NULL) &&
              strcmp(seen.sent, "{\"xs\":[1,2,3],\"m\":{\"1\":10}} 1 1") == 0,
          "what changes after an effect was called is not sent");
    check(dol_call(ctx, system, change_around, NULL) &&
              strcmp(seen.sent, "{\"xs\":[4,2,3],\"m\":{\"1\":11,\"2\":20}} 4 2") == 0,
          "nor what changes once more");
    check(effects_Office_tell_three_call(ctx, system) && seen.told == 123 && seen.state->n == 1 &&
              seen.n_when_told == 1,
          "an effect that fails leaves the state and the other effects alone");
    check(dol_error(ctx)->kind == DOL_TRAP_HOST, "and is told");
    dol_system_free(system);
    dol_context_free(ctx);
    return failures != 0;
}
