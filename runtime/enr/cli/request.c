/* Sends the requests of the client commands to the local node, and decodes its responses. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/core/json.h"
#include "util/out.h"

#include <errno.h>
#include <unistd.h>

bool enr_parse_request(int argc, char **argv, const char *help, int min_args, int max_args,
                       enr_Request *request)
{
    bool goes_on = enr_parse(argc, argv, help, min_args, max_args, &request->args);
    request->json = enr_option(&request->args, "json");
    return goes_on;
}

bool enr_has_config(const enr_Args *args)
{
    if (access(args->config, R_OK) == 0 || (errno != ENOENT && errno != EACCES))
        return true;
    if (errno == EACCES)
        enr_error("no permission to read %s; repeat the command with sudo", args->config);
    else
        enr_error("%s does not exist; set up a node with 'enr init' or 'enr join'. "
                  "The node of the Debian package is in " ENR_PACKAGE_DIRECTORY ".",
                  args->config);
    return false;
}

bool enr_read_config(const enr_Args *args, node_Config *config)
{
    return enr_has_config(args) && node_read_config(args->config, config);
}

bool enr_begin(int argc, char **argv, const char *help, int min_args, int max_args,
               enr_Request *request, int *code)
{
    *request = (enr_Request){0};
    bool goes_on = enr_parse_request(argc, argv, help, min_args, max_args, request) &&
                   enr_read_config(&request->args, &request->config);
    *code = request->args.code;
    return goes_on;
}

/* Escapes every string and key, so that no command can print a peer's control characters. */
static void escape_strings(Arena *arena, JsonValue *value)
{
    if (value->kind == JSON_STRING) {
        Out text = {.arena = arena};
        out_escaped(&text, value->text, value->len, OUT_ESCAPE_LINE);
        value->text = text.data;
        value->len = (uint32_t)text.len;
    }
    size_t count = value->kind == JSON_OBJECT  ? 2 * (size_t)value->len
                   : value->kind == JSON_ARRAY ? value->len
                                               : 0;
    for (size_t i = 0; i < count; i++)
        escape_strings(arena, &value->items[i]);
}

/* Parses the body again, because the arena of client_send cannot allocate after that call. */
static void escape_response(client_Response *response)
{
    JsonError error;
    arena_free(response->arena);
    response->arena = arena_new(0, NULL, NULL);
    response->json = json_parse(response->arena, response->body, strlen(response->body),
                                CLIENT_MAX_JSON_DEPTH, &error);
    escape_strings(response->arena, (JsonValue *)response->json);
}

/* Like a progress bar, the notice is only for people. */
static void report_delay(const client_Request *request)
{
    if (isatty(STDERR_FILENO))
        fprintf(stderr, "enr: waiting up to %u s for a response from the node on this machine\n",
                request->timeout_s);
}

int enr_request(enr_Request *request, const char *method, const char *path)
{
    return enr_request_with_body(request, method, path, NULL, 0);
}

int enr_request_with_body(enr_Request *request, const char *method, const char *path,
                          const void *body, size_t len)
{
    client_Response *response = &request->response;
    client_response_free(response);
    *response = client_send(&(client_Request){.directory = request->config.directory,
                                              .method = method,
                                              .path = path,
                                              .body = body,
                                              .body_len = len,
                                              .timeout_s = ENR_REQUEST_TIMEOUT_S,
                                              .on_delay = report_delay});
    return enr_check_response(request, !strcmp(method, "POST"));
}

typedef struct Decoding {
    const dol_Type *type;
    Out text;
    void *value;
} Decoding;

/* Checks no constraints. Escaping lengthens a string, so a peer could otherwise make a response
   unreadable by putting control characters into a name of limited length. */
static void read_value(dol_Context *ctx, void *data)
{
    Decoding *decoding = data;
    dol_json_read(ctx, decoding->type, (dol_String){decoding->text.data, decoding->text.len},
                  decoding->value);
}

int enr_decode(enr_Request *request, const dol_Type *type, void *value)
{
    Decoding decoding = {.type = type, .value = memset(value, 0, type->size)};
    json_write(&decoding.text, request->response.json);
    if (!request->memory)
        request->memory = core_new_memory();
    bool is_read = dol_call(request->memory, NULL, read_value, &decoding);
    out_free(&decoding.text);
    if (is_read)
        return ENR_EXIT_OK;
    memset(value, 0, type->size);
    return enr_error("cannot read the node's response; if enr was upgraded, restart the node");
}

int enr_ask(enr_Request *request, const char *method, const char *path, const dol_Type *type,
            void *value)
{
    int code = enr_request(request, method, path);
    memset(value, 0, type->size);
    return code ? code : enr_decode(request, type, value);
}

int enr_ask_quietly(enr_Request *request, const char *path, unsigned timeout_s,
                    const dol_Type *type, void *value)
{
    client_Response *response = &request->response;
    client_response_free(response);
    *response = client_send(&(client_Request){.directory = request->config.directory,
                                              .method = "GET",
                                              .path = path,
                                              .timeout_s = timeout_s});
    memset(value, 0, type->size);
    if (response->status != 200 || !response->json)
        return ENR_EXIT_OK;
    escape_response(response);
    return enr_decode(request, type, value);
}

const void *enr_find(const void *items, size_t count, size_t size, size_t offset, dol_String key)
{
    for (const char *item = items; count--; item += size)
        if (dol_string_equal(*(const dol_String *)(const void *)(item + offset), key))
            return item;
    return NULL;
}

bool enr_print_json(const enr_Request *request)
{
    if (request->json)
        fputs(request->response.body, stdout);
    return request->json;
}

void enr_end(enr_Request *request)
{
    client_response_free(&request->response);
    dol_context_free(request->memory);
    request->memory = NULL;
}

const char *enr_parameter(Arena *arena, const char *name, const char *value)
{
    Out text = {.arena = arena};
    if (!value)
        return "";
    out_printf(&text, "%s=", name);
    for (; *value; value++)
        out_printf(&text, "%%%02X", (unsigned char)*value);
    out_char(&text, '&');
    return text.data;
}

int enr_check_response(enr_Request *request, bool is_post)
{
    client_Response *response = &request->response;
    if (response->connect_error == EACCES)
        return enr_error("no permission to use %s/" CLIENT_SOCKET_NAME
                         "; run the command as the node's user or as root",
                         request->config.directory);
    if (!response->sent)
        return enr_error("cannot connect to the node; start it with 'enr node'");
    if (!response->status) {
        enr_error("no response from the node%s. Check that its process is running, and see its log",
                  is_post ? "; the request may have succeeded" : "");
        return is_post ? ENR_EXIT_UNKNOWN : ENR_EXIT_ERROR;
    }
    if (response->json)
        escape_response(response);
    const char *error = client_string(client_member(response->json, "error"), "message");
    if (response->status != 200)
        return *error ? enr_error("%s", error)
                      : enr_error("the node responded with HTTP status %d", response->status);
    return response->json ? ENR_EXIT_OK : enr_error("the node's response is not valid JSON");
}
