/* One run: its fuel, its host calls, and the strings that cross the module's boundary. Every
   address from the module is checked against its memory. */
#include "enr/base/common/span.h"
#include "enr/platform/worker/inner.h"

#include <errno.h>

enum {
    DIGITS_BYTES = 24,
    POINTER_BYTES = 4,
    STRING_BYTES = 2 * POINTER_BYTES, /* an address and a length */
    DIAGNOSIS_FUEL = 100000           /* is not charged */
};

/* ---- fuel ---- */

static uint64_t fuel_left(const Worker *worker)
{
    return worker->spare + engine_fuel(worker->engine);
}

/* Sets the fuel that is left, and gives the engine up to `share` of it. */
static void set_fuel(Worker *worker, uint64_t left, uint64_t share)
{
    share = share < left ? share : left;
    engine_set_fuel(worker->engine, share);
    worker->spare = left - share;
}

static bool run_out(Worker *worker)
{
    set_fuel(worker, 0, 0);
    return worker_fail(worker, "it has used all of its %" PRIu64 " fuel (limits.fuel)",
                       worker->limit);
}

static bool charge(Worker *worker, uint64_t fuel)
{
    if (fuel > fuel_left(worker))
        return run_out(worker);
    set_fuel(worker, fuel_left(worker) - fuel, worker->slice);
    return true;
}

static void report(Worker *worker, sandbox_Frame frame)
{
    frame.fuel = worker->limit - fuel_left(worker);
    worker_send(worker, &frame);
}

/* ---- memory ---- */

/* Returns NULL after a failure. The result is valid until the module runs. */
static uint8_t *locate(Worker *worker, int64_t address, uint64_t len)
{
    size_t size;
    uint8_t *memory = engine_memory(worker->engine, &size);
    if ((uint32_t)address + len <= size)
        return memory + (uint32_t)address;
    worker_fail(worker,
                "it has passed %" PRIu64 " bytes at address %" PRIu32 ", outside its memory", len,
                (uint32_t)address);
    return NULL;
}

static bool load_string(Worker *worker, int64_t place, dol_String *string)
{
    const uint8_t *words = locate(worker, place, STRING_BYTES);
    if (!words)
        return false;
    size_t len = node_load_le(words + POINTER_BYTES, POINTER_BYTES);
    const uint8_t *data = locate(worker, (int64_t)node_load_le(words, POINTER_BYTES), len);
    if (data)
        *string = (dol_String){(const char *)data, len};
    return data;
}

static bool store_word(Worker *worker, int64_t place, int64_t word)
{
    uint8_t *to = locate(worker, place, POINTER_BYTES);
    if (to)
        node_store_le(to, (uint32_t)word, POINTER_BYTES);
    return to;
}

/* ---- traps ---- */

/* Returns the result of an export without parameters, or 0. */
static int64_t inquire(Worker *worker, const char *name)
{
    uint64_t fuel = engine_fuel(worker->engine);
    engine_set_fuel(worker->engine, DIAGNOSIS_FUEL);
    EngineStep step = engine_call(worker->engine, name, (int64_t[ENGINE_MAX_ARGS]){0});
    engine_set_fuel(worker->engine, fuel);
    return step.state == ENGINE_DONE ? (uint32_t)step.values[0] : 0;
}

/* A module from dolc ends every trap with `unreachable`, and keeps the details. */
static bool explain_dol_trap(Worker *worker, const char *fallback)
{
    static const char *const messages[] = {
#define DOL_TRAP_KIND(id, kind, message) [DOL_TRAP_##id] = message,
#include <dol/dol_traps.h>
#undef DOL_TRAP_KIND
    };
    int64_t kind = inquire(worker, "dol_error_kind"), at = inquire(worker, "dol_error_at"),
            details = inquire(worker, "dol_error_text");
    dol_String text = dol_str("");
    size_t size;
    const char *memory = (const char *)engine_memory(worker->engine, &size);
    if (!at || (size_t)at >= size || (size_t)kind >= DOL_COUNT(messages) || !messages[kind])
        return worker_fail(worker, "trap: %s", fallback);
    worker->has_bad_input = kind == DOL_TRAP_INPUT;
    if (details)
        load_string(worker, details, &text);
    return worker_fail(worker, "trap%s%.*s: %s%s%.*s", memory[at] ? " at " : "",
                       (int)(size - (size_t)at), memory + at,
                       kind == DOL_TRAP_USER && text.len ? "" : messages[kind],
                       kind != DOL_TRAP_USER && text.len ? ": " : "", (int)text.len, text.data);
}

static bool explain_failure(Worker *worker)
{
    const char *why = engine_error(worker->engine);
    if (strstr(why, "unreachable"))
        return explain_dol_trap(worker, "it has executed `unreachable`");
    if (strstr(why, "growth operation limited") || strstr(why, "resource limiter"))
        return worker_fail(worker,
                           "it needs more than %" PRIu64
                           " MiB of memory (limits.memory_mb), or too large a table",
                           worker->memory_bytes >> 20);
    /* A colon is followed by the engine's internals. */
    return worker_fail(worker, "trap: %.*s", (int)strcspn(why, ":"), why);
}

/* ---- strings for the module ---- */

/* The call cannot be resumed, so it gets all the fuel. */
static bool allocate(Worker *worker, size_t len, int64_t *address)
{
    set_fuel(worker, fuel_left(worker), UINT64_MAX);
    EngineStep step =
        engine_call(worker->engine, "dol_alloc", (int64_t[ENGINE_MAX_ARGS]){(int64_t)len});
    *address = step.values[0];
    switch (step.state) {
    case ENGINE_DONE: return charge(worker, (uint64_t)len * SANDBOX_FUEL_PER_BYTE);
    case ENGINE_NO_FUEL: return run_out(worker);
    case ENGINE_HOST_CALL: return worker_fail(worker, "dol_alloc has called a host function");
    default: return explain_failure(worker);
    }
}

static bool copy_in(Worker *worker, dol_String string, int64_t *address)
{
    uint8_t *to =
        allocate(worker, string.len, address) ? locate(worker, *address, string.len) : NULL;
    return to && memcpy(to, string.data, string.len);
}

static bool store_string(Worker *worker, int64_t place, dol_String string)
{
    int64_t address;
    return copy_in(worker, string, &address) && store_word(worker, place, address) &&
           store_word(worker, place + POINTER_BYTES, (int64_t)string.len);
}

/* ---- host calls ---- */

static bool check_size(Worker *worker, size_t bytes)
{
    return bytes <= SANDBOX_MAX_DATA_BYTES ||
           worker_fail(worker, "it has passed more than %d MiB at once",
                       SANDBOX_MAX_DATA_BYTES >> 20);
}

static bool read_arguments(Worker *worker, const char *types, const int64_t *args,
                           sandbox_Frame *call)
{
    dol_String *string = call->strings;
    int64_t *number = call->numbers + 1;
    size_t total = 0;
    for (; *types; types++) {
        if (*types != 's') {
            *number++ = *args++;
            continue;
        }
        total += string->len = (uint32_t)args[1];
        if (!(string->data = (const char *)locate(worker, args[0], string->len)))
            return false;
        string++;
        args += 2;
    }
    return check_size(worker, total);
}

/* This work grows with the input, so it must not block the node. */
static bool get_from_json(Worker *worker, dol_String json, dol_String path, int64_t place)
{
    node_Bytes steps = {0}, value = {0};
    uint64_t passes = 0;
    for (size_t i = 0; i < path.len; i++)
        passes += path.data[i] == '/';
    if (!charge(worker, passes * json.len))
        return false;
    node_bytes_append(&steps, path.data, path.len);
    node_bytes_append(&steps, "", 1);
    span_extract((Span){json.data, json.len}, (char *)steps.data, &value);
    bool ok = store_string(worker, place, sandbox_string(&value));
    node_bytes_free(&steps);
    node_bytes_free(&value);
    return ok;
}

static bool call_host(Worker *worker, const EngineStep *step, int64_t *result)
{
    sandbox_Frame call = {.kind = SANDBOX_CALL, .numbers = {worker->imports[step->import]}};
    const sandbox_HostCall *function = &sandbox_host_calls[call.numbers[0]];
    bool has_status = function->result == 'r', is_in_memory = has_status || function->result == 's';
    int64_t place = step->values[0], offset = has_status ? POINTER_BYTES : 0;
    if ((is_in_memory && !locate(worker, place, (uint64_t)offset + STRING_BYTES)) ||
        !read_arguments(worker, function->parameters, step->values + is_in_memory, &call) ||
        !charge(worker, sandbox_call_fuel(&call)))
        return false;
    if (call.numbers[0] == HOST_json_get)
        return get_from_json(worker, call.strings[0], call.strings[1], place);
    report(worker, call);
    sandbox_Frame reply = worker_receive(worker, SANDBOX_REPLY);
    *result = reply.numbers[0];
    return !is_in_memory || (store_string(worker, place + offset, reply.strings[0]) &&
                             (!has_status || store_word(worker, place, *result)));
}

static bool execute(Worker *worker, const char *name, const int64_t args[ENGINE_MAX_ARGS],
                    int64_t *result)
{
    for (EngineStep step = engine_start(worker->engine, name, args);;
         step = engine_resume(worker->engine, *result)) {
        *result = step.values[0];
        if (step.state == ENGINE_DONE)
            return true;
        if (step.state == ENGINE_FAILED)
            return explain_failure(worker);
        if (step.state == ENGINE_HOST_CALL) {
            if (!call_host(worker, &step, result))
                return false;
        } else if (worker->spare) {
            /* Slices add up, because one instruction may need more than a slice. */
            set_fuel(worker, fuel_left(worker), engine_fuel(worker->engine) + worker->slice);
            report(worker, (sandbox_Frame){.kind = SANDBOX_PROGRESS});
        } else {
            return run_out(worker);
        }
    }
}

/* ---- entries ---- */

static bool enter_with_json(Worker *worker, dol_String input, dol_String *output)
{
    node_Bytes array = {0};
    node_bytes_append(&array, "[", 1);
    node_bytes_append(&array, input.data, input.len);
    node_bytes_append(&array, "]", 1);
    int64_t result,
        args[ENGINE_MAX_ARGS] = {0, (int64_t)strlen(worker->entry), 0, (int64_t)array.len};
    bool ok = copy_in(worker, dol_str(worker->entry), &args[0]) &&
              copy_in(worker, sandbox_string(&array), &args[2]);
    node_bytes_free(&array);
    return ok && execute(worker, "dol_call", args, &result) &&
           (result ? load_string(worker, result, output)
                   : explain_dol_trap(worker, "the entry is not a function of the module"));
}

/* Without input, all arguments are 0. */
static bool parse_integers(Worker *worker, const char *text, int64_t *args)
{
    size_t count = strcspn(worker->signature, ":");
    bool ok = true;
    if (!*text || !count)
        return true;
    for (size_t i = 0; ok && i < count; i++) {
        char *end;
        errno = 0;
        args[i] = strtoll(text, &end, 10);
        ok = end != text && !errno &&
             (worker->signature[i] != 'i' || args[i] == (int32_t)args[i]) &&
             (worker->signature[i] != 'u' || args[i] >= 0);
        text = end;
    }
    worker->has_bad_input = !ok || text[strspn(text, " \n")];
    return !worker->has_bad_input ||
           worker_fail(worker, "the input of %s must be %zu %s", worker->entry, count,
                       NODE_PLURAL(count, "integer"));
}

static bool enter(Worker *worker, dol_String input, char digits[DIGITS_BYTES], dol_String *output)
{
    if (worker->takes_json)
        return enter_with_json(worker, input, output);
    char type = strchr(worker->signature, ':')[1];
    int64_t args[ENGINE_MAX_ARGS] = {0}, *own = args + (type == 's'), result;
    bool ok = (type != 's' || allocate(worker, STRING_BYTES, args)) &&
              (*worker->signature == 's'
                   ? allocate(worker, STRING_BYTES, own) && store_string(worker, *own, input)
                   : parse_integers(worker, input.data, own)) &&
              execute(worker, worker->entry, args, &result);
    if (!ok || !type)
        return ok;
    if (type == 's')
        return load_string(worker, *args, output);
    if (type == 'u')
        snprintf(digits, DIGITS_BYTES, "%" PRIu64, (uint64_t)result);
    else
        snprintf(digits, DIGITS_BYTES, "%" PRId64, result);
    *output = dol_str(digits);
    return true;
}

void worker_run(Worker *worker, const sandbox_Frame *run)
{
    char digits[DIGITS_BYTES];
    sandbox_Frame done = {.kind = SANDBOX_DONE};
    worker->has_bad_input = false;
    worker->limit = worker->spare = run->fuel;
    worker->memory_bytes = (uint64_t)run->numbers[0];
    worker->slice = (uint64_t)run->numbers[1];
    bool ok =
        (engine_instantiate(worker->engine, worker->memory_bytes) || explain_failure(worker)) &&
        charge(worker, 0) && enter(worker, run->strings[0], digits, done.strings) &&
        check_size(worker, done.strings[0].len);
    sandbox_Frame failed = sandbox_message(SANDBOX_FAILED, worker->error);
    failed.numbers[0] = worker->has_bad_input;
    report(worker, ok ? done : failed);
    engine_drop_instance(worker->engine);
}
