#include "enr/platform/config/config.h"

#include "enr/core/format.h"
#include "enr/base/os/files.h"
#include "util/spelling.h"
#include "util/toml.h"

#include <node/settings.h>

#include <assert.h>
#include <dol/dol.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_FILE_BYTES = 1 << 20, MAX_NESTING = 32 };

/* The state for reading one configuration file. libdol decodes only JSON, so the TOML is converted
   to JSON first. Each JSON value is put on its own line, so that the line number in a decoding
   error can be mapped back to a position in enr.toml. */
typedef struct Reader {
    const char *path;
    /* `text` is the TOML source and `json` its translation. `offsets` maps each JSON value back to
       its position in `text`. */
    node_Bytes text, json, offsets;
    const dol_Type *type;
    void *value; /* for enr.toml, the address of `config` */
    node_config_EnrConfig config;
    enr_types_NodeRecord record;
    dol_List_Violation violations;
    Arena *arena;
    const JsonValue *tree;
    bool is_json; /* the caller has put JSON into `text` */
    bool good;
} Reader;

static void report_error(const Reader *r, uint32_t offset, const char *key, const char *why)
{
    unsigned line = 1;
    for (uint32_t i = 0; i < offset && i < r->text.len; i++)
        line += r->text.data[i] == '\n';
    fprintf(stderr, "%s:%u: %s%s%s\n", r->path, line, key, *key ? ": " : "", why);
}

/* ---- JSON ---- */

static void put(Reader *r, const char *text, size_t len)
{
    node_bytes_append(&r->json, text, len);
}

static void put_string(Reader *r, const JsonValue *v)
{
    static const char hex[] = "0123456789abcdef";
    put(r, "\"", 1);
    for (uint32_t i = 0; i < v->len; i++) {
        unsigned char c = (unsigned char)v->text[i];
        char escape[6] = {'\\', 'u', '0', '0', hex[c >> 4], hex[c & 15]};
        if (c < 0x20 || c == '"' || c == '\\')
            put(r, escape, sizeof escape);
        else
            put(r, (const char *)&c, 1);
    }
    put(r, "\"", 1);
}

static const dol_Type *type_of_member(const dol_Type *type, const JsonValue *key)
{
    for (uint32_t i = 0; type && type->kind == DOL_KIND_RECORD && i < type->count; i++)
        if (type->fields[i].key_len == key->len &&
            !memcmp(type->fields[i].key, key->text, key->len))
            return type->fields[i].type;
    return NULL;
}

static void put_value(Reader *r, const JsonValue *v, const dol_Type *type);

static void put_members(Reader *r, const JsonValue *v, const dol_Type *type)
{
    bool object = v->kind == JSON_OBJECT;
    put(r, object ? "{" : "[", 1);
    for (uint32_t i = 0; i < v->len << object; i++) {
        bool value = object && i % 2;
        if (i)
            put(r, value ? ":" : ",", 1);
        put_value(r, &v->items[i], value ? type_of_member(type, &v->items[i - 1]) : NULL);
    }
    put(r, object ? "}" : "]", 1);
}

/* Appends a value as JSON. `type` is the expected DOL type, or NULL if unknown. */
static void put_value(Reader *r, const JsonValue *v, const dol_Type *type)
{
    static const char *const literals[] = {
        [JSON_NULL] = "null", [JSON_FALSE] = "false", [JSON_TRUE] = "true"};
    if (type && type->kind == DOL_KIND_OPTION)
        type = type->elem;
    /* A bare number is shorthand for a record with one field: 1000 means { amount = 1000 }. */
    bool bare = v->kind == JSON_NUMBER && type && type->kind == DOL_KIND_RECORD && type->count == 1;
    if (bare) {
        put(r, "{\"", 2);
        put(r, type->fields->key, type->fields->key_len);
        put(r, "\":", 2);
    }
    put(r, "\n", 1);
    node_bytes_append(&r->offsets, &v->offset, sizeof v->offset);
    switch (v->kind) {
    case JSON_NULL:
    case JSON_FALSE:
    case JSON_TRUE: put(r, literals[v->kind], strlen(literals[v->kind])); break;
    case JSON_NUMBER: put(r, v->text, v->len); break;
    case JSON_STRING: put_string(r, v); break;
    case JSON_ARRAY:
    case JSON_OBJECT: put_members(r, v, type); break;
    }
    if (bare)
        put(r, "}", 1);
}

/* ---- reporting errors ---- */

/* Parses an index from the start of `digits`, and returns that element of `array`, or NULL if there
   is none. */
static const JsonValue *element_at(const JsonValue *array, const char *digits)
{
    unsigned long index = strtoul(digits, NULL, 10);
    return array->kind == JSON_ARRAY && index < array->len ? &array->items[index] : NULL;
}

/* Returns the file offset of the value at a key such as "node.region" or "services[1].port". If the
   file does not set that key, returns the offset of the innermost enclosing table. */
static uint32_t offset_of(const Reader *r, const char *key)
{
    const JsonValue *v = r->tree;
    uint32_t offset = 0;
    while (*key) {
        bool is_index = *key == '[';
        key += is_index || *key == '.';
        size_t len = strcspn(key, ".[");
        v = is_index ? element_at(v, key) : json_member(v, key, len);
        if (!v)
            break;
        offset = v->offset;
        key += len;
    }
    return offset;
}

static void read_value(dol_Context *ctx, void *data)
{
    Reader *r = data;
    dol_String json = {(const char *)r->json.data, r->json.len};
    dol_json_read(ctx, r->type, json, r->value);
    r->violations = dol_violations(ctx, r->type, r->value);
    for (uint32_t i = 0; i < r->violations.len; i++) {
        const dol_Violation *v = &r->violations.data[i];
        char key[200], why[400];
        snprintf(key, sizeof key, "%.*s", (int)v->path.len, v->path.data);
        int n = snprintf(why, sizeof why, "violates the constraint '%.*s': %.*s",
                         (int)v->constraint.len, v->constraint.data, (int)v->conjunct.len,
                         v->conjunct.data);
        for (uint32_t k = 0; k < v->values.len && n > 0 && (size_t)n < sizeof why; k++)
            n += snprintf(why + n, sizeof why - (size_t)n, "%s%.*s", k ? ", " : "; with ",
                          (int)v->values.data[k].len, v->values.data[k].data);
        report_error(r, offset_of(r, key), key, why);
    }
    r->good = r->violations.len == 0;
    if (r->good && r->value == &r->config)
        r->record = node_settings_record_of(ctx, &r->config, (enr_types_NodeId){dol_str("node")},
                                            &(prelude_Timestamp){0});
}

/* Searches `v` for the key or value at file position `offset`, and returns whether it was found. On
   entry, the first `len` bytes of `key` hold the path of `v`. On success, `key` holds the full path
   of the match, such as "services[1].port". */
static bool find_key(const JsonValue *v, uint32_t offset, char *key, size_t len, size_t size)
{
    bool object = v->kind == JSON_OBJECT;
    for (uint32_t i = 0; (object || v->kind == JSON_ARRAY) && i < v->len; i++) {
        const JsonValue *item = &v->items[i << object];
        if (object)
            snprintf(key + len, size - len, "%s%.*s", len ? "." : "", (int)item->len, item->text);
        else
            snprintf(key + len, size - len, "[%u]", (unsigned)i);
        if ((object && item->offset == offset) ||
            find_key(item + object, offset, key, strlen(key), size))
            return true;
    }
    key[len] = 0;
    return v->offset == offset;
}

/* Returns the type at a key such as "services[1].port". If the last name in it is no field, returns
   the type of the table that has it. */
static const dol_Type *type_at(const dol_Type *type, const char *key)
{
    while (*key) {
        bool is_index = *key == '[';
        key += is_index || *key == '.';
        const JsonValue name = {.text = key, .len = (uint32_t)strcspn(key, ".[")};
        const dol_Type *inner = is_index ? type->elem : type_of_member(type, &name);
        if (!inner)
            break;
        type = inner->kind == DOL_KIND_OPTION ? inner->elem : inner;
        key += name.len;
    }
    return type;
}

/* Returns the field of `table` that the last name in `key` may be a misspelling of, or NULL. */
static const char *similar_field(Arena *arena, const dol_Type *table, const char *key)
{
    const char **names = ARENA_ARRAY(arena, const char *, table->count), *dot = strrchr(key, '.');
    for (uint32_t i = 0; i < table->count; i++)
        names[i] = table->fields[i].key;
    return did_you_mean(dot ? dot + 1 : key, names, table->count);
}

/* Adds the remedy to the decoder's message for two common mistakes. `why` has `size` bytes. */
static void add_remedy(const Reader *r, const char *key, char *why, size_t size)
{
    const dol_Type *type = type_at(r->type, key);
    size_t len = strlen(why);
    bool is_unknown = !strcmp(why, "unknown field") && type->kind == DOL_KIND_RECORD;
    if (is_unknown && r->value == &r->config) {
        /* The type of enr.toml also has fields that the file may not set. */
        const char *near = similar_field(r->arena, type, key);
        if (near)
            snprintf(why + len, size - len, "; did you mean '%s'?", near);
        else
            snprintf(why + len, size - len, "; see docs/enr/reference/settings.md");
    } else if (is_unknown) {
        for (uint32_t i = 0; i < type->count; i++, len = strlen(why))
            snprintf(why + len, size - len, "%s %.*s", i ? "," : "; expected one of",
                     (int)type->fields[i].key_len, type->fields[i].key);
    } else if (strstr(why, "no such case") && type->kind == DOL_KIND_ENUM) {
        len = 0;
        for (uint32_t i = 0; i < type->count; i++, len = strlen(why))
            snprintf(why + len, size - len, "%s \"%s\"", i ? "," : "expected one of",
                     type->cases[i].name);
    } else if (!strcmp(why, "expected '['") && type->kind == DOL_KIND_LIST && !r->is_json) {
        if (type->elem->kind == DOL_KIND_RECORD)
            snprintf(why, size, "expected a list of tables; start each with [[%s]]", key);
        else
            snprintf(why, size, "expected a list in brackets, such as [\"a\", \"b\"]");
    }
}

/* Reports a JSON decoding error at the corresponding line of enr.toml. */
static void report_dol_error(const Reader *r, const dol_Error *error)
{
    unsigned line = 0, column;
    int rest = 0;
    uint32_t offset = 0;
    char why[400], key[200];
    snprintf(why, sizeof why, "%.*s", (int)error->message.len, error->message.data);
    if (sscanf(why, "line %u, column %u: %n", &line, &column, &rest) == 2 && line >= 2 &&
        (line - 1) * sizeof offset <= r->offsets.len)
        memcpy(&offset, r->offsets.data + (line - 2) * sizeof offset, sizeof offset);
    find_key(r->tree, offset, key, 0, sizeof key);
    add_remedy(r, key, why + rest, sizeof why - (size_t)rest);
    report_error(r, offset, line == 2 ? "" : key,
                 why + rest); /* line 2 has the whole file's table */
}

/* ---- the settings ---- */

/* The keys and tables that enr.toml may set. The other settings of specs/node/config.dol must be
   equal on all nodes, so a single node cannot override them. */
static const char *const used[] = {"node",
                                   "septal",
                                   "gateway",
                                   "services",
                                   "jobs",
                                   "spirits",
                                   "memory",
                                   "budget",
                                   "inference",
                                   "files",
                                   "gossip.listen_address",
                                   "gossip.advertise_addresses",
                                   "gossip.seed_addresses",
                                   "gossip.relay_kb_per_s",
                                   "gossip.bus",
                                   "gossip.critical_ttl",
                                   "gossip.market_ttl",
                                   "gossip.background_ttl",
                                   "credits.initial_reputation",
                                   "credits.remote_balances",
                                   "entropy.default_budget"};

static bool is_used(const char *key)
{
    for (size_t i = 0; i < sizeof used / sizeof *used; i++) {
        size_t len = strlen(used[i]);
        if (!strncmp(key, used[i], len) && (!key[len] || key[len] == '.'))
            return true;
    }
    return false;
}

/* Reports each key under `v` that is not listed in `used`. Returns true if there is none. */
static bool reject_unused(const Reader *r, const JsonValue *v, const char *path)
{
    char key[200];
    bool good = true;
    for (uint32_t i = 0; i < v->len; i++) {
        const JsonValue *name = &v->items[2 * i], *value = name + 1;
        snprintf(key, sizeof key, "%s%s%.*s", path, *path ? "." : "", (int)name->len, name->text);
        if (is_used(key))
            continue;
        if (value->kind == JSON_OBJECT) {
            good &= reject_unused(r, value, key);
        } else {
            report_error(r, name->offset, key,
                         "this setting is network-wide and cannot be set per node; remove it");
            good = false;
        }
    }
    return good;
}

static bool parse_address(const Reader *r, const char *key, dol_String text,
                          struct sockaddr_in6 *address)
{
    char copy[100];
    snprintf(copy, sizeof copy, "%.*s", (int)text.len, text.data);
    if (node_read_address(copy, address))
        return true;
    report_error(r, offset_of(r, key), key,
                 "invalid address; expected the form \"10.0.0.1:PORT\" or \"[::1]:PORT\"");
    return false;
}

static bool set_directory(const Reader *r, node_Config *config)
{
    const char *slash = strrchr(r->path, '/');
    size_t len = !slash || slash == r->path ? 1 : (size_t)(slash - r->path);
    if (len >= sizeof config->directory) {
        fprintf(stderr, "enr: the path of %s is too long\n", r->path);
        return false;
    }
    memcpy(config->directory, slash ? r->path : ".", len);
    config->directory[len] = 0;
    return true;
}

static bool set_key_file(const Reader *r, node_Config *config)
{
    static const char key[] = "node.key_file";
    dol_String file = r->config.node.key_file;
    bool absolute = file.len && *file.data == '/';
    char name[NODE_PATH];
    if (file.len >= (absolute ? NODE_PATH : NODE_FILE)) {
        report_error(r, offset_of(r, key), key, "the path is too long");
        return false;
    }
    memcpy(name, file.data, file.len);
    name[file.len] = 0;
    if (absolute)
        memcpy(config->key_file, name, file.len + 1);
    else
        node_data_path(config, name, config->key_file);
    return true;
}

static bool set_bus(const Reader *r, node_Config *config)
{
    static const char key[] = "gossip.bus", scheme[] = "nats://";
    dol_String bus = r->config.gossip.bus;
    size_t len = strlen(scheme);
    bool good = !bus.len ||
                (bus.len > len && bus.len < sizeof config->bus && !memcmp(bus.data, scheme, len));
    if (!good)
        report_error(r, offset_of(r, key), key,
                     "invalid URL; expected the form \"nats://10.0.0.1:4222\"");
    else
        snprintf(config->bus, sizeof config->bus, "%.*s", (int)bus.len, bus.data);
    return good;
}

/* Copies a list of at most `max` endpoints to `to`, and stores its length in *count. */
static bool set_endpoints(const Reader *r, const char *key, dol_List_String list, unsigned max,
                          char (*to)[NODE_ENDPOINT_BYTES], size_t *count)
{
    char why[60];
    struct sockaddr_in6 address;
    if (list.len > max) {
        snprintf(why, sizeof why, "too many addresses; the maximum is %u", max);
        report_error(r, offset_of(r, key), key, why);
        return false;
    }
    for (*count = 0; *count < list.len; ++*count) {
        dol_String text = list.data[*count];
        char *endpoint = to[*count];
        snprintf(endpoint, NODE_ENDPOINT_BYTES, "%.*s", (int)text.len, text.data);
        if (strlen(endpoint) != text.len || !node_is_endpoint(endpoint) ||
            (node_read_numeric_endpoint(endpoint, &address) && !node_is_unicast(&address))) {
            report_error(r, offset_of(r, key), key,
                         "invalid address; expected the address of one machine, such as "
                         "\"10.0.0.1:7946\", \"[fd00::1]:7946\" or \"host.example:7946\"");
            return false;
        }
    }
    return true;
}

static bool set_http_address(const Reader *r, node_Config *config)
{
    static const char key[] = "node.http_address";
    if (!parse_address(r, key, r->config.node.http_address, &config->http))
        return false;
    if (node_is_loopback(&config->http))
        return true;
    report_error(r, offset_of(r, key), key,
                 "must be a loopback address such as 127.0.0.1:7947, because the port has no "
                 "encryption; for remote access, use an SSH tunnel or a reverse proxy");
    return false;
}

static bool apply_settings(const Reader *r, node_Config *config)
{
    const node_config_EnrConfig *from = &r->config;
    config->record = r->record;
    bool good = set_directory(r, config) && set_key_file(r, config);
    good &=
        parse_address(r, "gossip.listen_address", from->gossip.listen_address, &config->address);
    good &= set_http_address(r, config);
    good &= set_endpoints(r, "gossip.seed_addresses", from->gossip.seed_addresses, NODE_SEEDS,
                          config->seeds, &config->seed_count);
    good &= set_endpoints(r, "gossip.advertise_addresses", from->gossip.advertise_addresses,
                          NODE_MAX_ADDRESSES, config->advertised, &config->advertised_count);
    good &= reject_unused(r, r->tree, "") && set_bus(r, config);
    config->gates = from->septal;
    config->critical_ttl_ms = from->gossip.critical_ttl.ms;
    config->market_ttl_ms = from->gossip.market_ttl.ms;
    config->background_ttl_ms = from->gossip.background_ttl.ms;
    config->budget = from->entropy.default_budget;
    config->format = core_history().newest;
    if (config->format > from->node.max_format)
        config->format = from->node.max_format;
    config->remote_balances = from->credits.remote_balances;
    config->restart_wait_ms = from->node.restart_wait.ms;
    config->daily_root_delay_ms = from->node.daily_root_delay.ms;
    config->history = from->node.history_mb * 1000000;
    if (from->gateway.some && from->gateway.value.address.len)
        good &= parse_address(r, "gateway.address", from->gateway.value.address,
                              &(struct sockaddr_in6){0});
    return good;
}

/* Reads and validates the file. The decoded values are allocated in `ctx`. */
static bool decode(Reader *r, dol_Context *ctx)
{
    JsonError error;
    if (!r->is_json && !os_read_file(r->path, MAX_FILE_BYTES, &r->text)) {
        fprintf(stderr, "enr: cannot read %s: %s\n", r->path, strerror(errno));
        return false;
    }
    if (!r->arena || !ctx)
        return false;
    char *text = (char *)r->text.data;
    r->tree = r->is_json ? json_parse(r->arena, text, r->text.len, MAX_NESTING, &error)
                         : toml_parse(r->arena, text, r->text.len, MAX_NESTING, &error);
    if (!r->tree) {
        report_error(r, error.offset, "", error.message);
        return false;
    }
    put_value(r, r->tree, r->type);
    if (!dol_call(ctx, NULL, read_value, r))
        report_dol_error(r, dol_error(ctx));
    return r->good;
}

static bool read_and_validate(Reader *r, dol_Context *ctx, node_Config *config)
{
    *config = (node_Config){0};
    r->type = &node_config_EnrConfig_type;
    r->value = &r->config;
    return decode(r, ctx) && apply_settings(r, config);
}

static void reader_free(Reader *r)
{
    arena_free(r->arena);
    node_bytes_free(&r->text);
    node_bytes_free(&r->json);
    node_bytes_free(&r->offsets);
}

bool node_read_config(const char *path, node_Config *config)
{
    Reader r = {.path = path, .arena = arena_new(0, NULL, NULL)};
    dol_Context *ctx = dol_context_new(NULL);
    bool good = read_and_validate(&r, ctx, config);
    dol_context_free(ctx);
    reader_free(&r);
    return good;
}

bool node_read_settings(const char *path, dol_Context *ctx, node_Config *config,
                        node_config_EnrConfig *settings)
{
    Reader r = {.path = path, .arena = arena_new(0, NULL, NULL)};
    bool good = read_and_validate(&r, ctx, config);
    *settings = r.config;
    reader_free(&r);
    return good;
}

bool node_read_toml(const char *path, dol_Context *ctx, const dol_Type *type, void *value)
{
    Reader r = {.path = path, .arena = arena_new(0, NULL, NULL), .type = type, .value = value};
    bool good = decode(&r, ctx);
    reader_free(&r);
    return good;
}

bool node_read_json(const char *name, dol_String text, dol_Context *ctx, const dol_Type *type,
                    void *value)
{
    Reader r = {.path = name,
                .arena = arena_new(0, NULL, NULL),
                .type = type,
                .value = value,
                .is_json = true};
    node_bytes_append(&r.text, text.data, text.len);
    node_bytes_append(&r.text, "", 1); /* as os_read_file does */
    r.text.len--;
    bool good = decode(&r, ctx);
    reader_free(&r);
    return good;
}

void node_data_path(const node_Config *config, const char *name, char path[NODE_PATH])
{
    size_t directory = strlen(config->directory), len = strlen(name);
    assert(len < NODE_FILE);
    memcpy(path, config->directory, directory);
    path[directory] = '/';
    memcpy(path + directory + 1, name, len + 1);
}
