/* Checks the imports and the entry of a module. */
#include "enr/platform/worker/inner.h"

enum { MAX_EXPORTS = 10000 };

/* A string is an address and a length. A result in memory is stored at the first argument. */
static void lower(const sandbox_HostCall *call, char signature[SIGNATURE_BYTES])
{
    if (call->result == 's' || call->result == 'r')
        *signature++ = 'i';
    for (const char *type = call->parameters; *type; type++)
        signature = stpcpy(signature, *type == 's' ? "ii" : *type == 'i' ? "i" : "l");
    snprintf(signature, sizeof ":i", "%s",
             call->result == 'i'   ? ":i"
             : call->result == 'l' ? ":l"
                                   : ":");
}

/* Returns the signature that ends the description of an import or export, if the rest is `name`. */
static const char *signature_of(const char *description, const char *name)
{
    const char *space = strrchr(description, ' ');
    return (size_t)(space - description) == strlen(name) &&
                   !strncmp(description, name, strlen(name))
               ? space + 1
               : NULL;
}

static bool bind_import(Worker *worker, const char *import, uint64_t granted,
                        sandbox_HostCallId *id)
{
    for (*id = 0; *id < SANDBOX_HOST_CALLS; ++*id) {
        const sandbox_HostCall *call = &sandbox_host_calls[*id];
        char name[NAME_BYTES], expected[SIGNATURE_BYTES];
        snprintf(name, sizeof name, "enr.spirit %s", call->name);
        const char *found = signature_of(import, name);
        if (!found)
            continue;
        lower(call, expected);
        if (strcmp(found, expected) != 0)
            return worker_fail(worker, "the module imports %s with a wrong type; see enr_spirit.h",
                               call->name);
        return (granted >> *id & 1) ||
               worker_fail(worker, "the module imports %s, but its manifest lists no \"%s\"",
                           call->name, call->capability);
    }
    return worker_fail(
        worker, "unknown import \"%.*s\"; a Spirit can import only from enr.spirit, and not WASI",
        (int)(strrchr(import, ' ') - import), import);
}

static char letter_of(const char *type)
{
    static const char *const types[] = {"string", "i32", "i64", "u64", "->", "unit"};
    for (size_t i = 0; i < DOL_COUNT(types); i++)
        if (!strcmp(type, types[i]))
            return "silu:"[i];
    return '?';
}

/* Sets the signature from the types that dolc has recorded. Returns false if there are none. */
static bool read_dol_signature(Worker *worker)
{
    char key[NAME_BYTES + 4], types[NAME_BYTES], *rest = NULL;
    snprintf(key, sizeof key, "\"%s\":\"", worker->entry);
    const char *found = strstr(engine_section(worker->engine, "dol.exports"), key), *type;
    if (!found)
        return false;
    found += strlen(key);
    snprintf(types, sizeof types, "%.*s", (int)strcspn(found, "\""), found);
    memset(worker->signature, 0, sizeof worker->signature);
    for (int i = 0; i < ENGINE_MAX_ARGS && (type = strtok_r(i ? NULL : types, ", ", &rest)); i++)
        worker->signature[i] = letter_of(type);
    return true;
}

static bool is_callable(const char *signature)
{
    size_t count = *signature == 's' ? 1 : strspn(signature, "ilu");
    const char *result = signature + count + 1;
    return count < ENGINE_MAX_ARGS - 1 && signature[count] == ':' && strlen(result) <= 1 &&
           strchr("silu", *result);
}

/* Tries the exact name, and then MODULE.NAME as dolc exports it. */
static bool find_entry(Worker *worker, const char *name)
{
    char others[NAME_BYTES] = "", found[NAME_BYTES] = "";
    const char *export;
    for (uint32_t i = 0; i < MAX_EXPORTS && (export = engine_export(worker->engine, i)); i++) {
        const char *dot = strrchr(export, '.');
        size_t len = strlen(others);
        if (strlen(export) < sizeof found &&
            (signature_of(export, name) || (!*found && dot && signature_of(dot + 1, name))))
            snprintf(found, sizeof found, "%s", export);
        else if (strncmp(export, "dol_", 4) != 0)
            snprintf(others + len, sizeof others - len, "%s%.*s", len ? ", " : "",
                     (int)strcspn(export, " "), export);
    }
    char *signature = strrchr(found, ' ');
    if (!signature)
        return worker_fail(worker, "the module exports no function \"%s\"; it exports: %s", name,
                           *others ? others : "none");
    *signature++ = 0;
    snprintf(worker->entry, sizeof worker->entry, "%s", found);
    if (!read_dol_signature(worker))
        snprintf(worker->signature, sizeof worker->signature, "%s",
                 strcmp(signature, "ii:") ? signature : "s:s");
    return is_callable(worker->signature) ||
           worker_fail(worker,
                       "the entry %s can take one String or integers (Int32, Int64, UInt64), "
                       "and return one of them; for other types, set json = true",
                       found);
}

bool worker_load(Worker *worker, const sandbox_Frame *load)
{
    const char *import;
    if (!engine_load(worker->engine, (const uint8_t *)load->strings[0].data, load->strings[0].len))
        return worker_fail(worker, "invalid WebAssembly module: %s", engine_error(worker->engine));
    for (uint32_t i = 0; (import = engine_import(worker->engine, i)); i++) {
        if (i == MAX_IMPORTS)
            return worker_fail(worker, "the module has more than %d imports", MAX_IMPORTS);
        if (!bind_import(worker, import, (uint64_t)load->numbers[0], &worker->imports[i]))
            return false;
    }
    worker->takes_json = load->numbers[1];
    if (!worker->takes_json)
        return find_entry(worker, load->strings[1].data);
    snprintf(worker->entry, sizeof worker->entry, "%s", load->strings[1].data);
    return read_dol_signature(worker) ||
           worker_fail(worker, "the entry \"%s\" is not a public DOL function", worker->entry);
}
