/* The household's clients of models, API keys, files, jobs and Spirits. */
#include "enr/dev/chaos/household.h"

#include "enr/base/os/files.h"
#include "enr/base/os/sockets.h"
#include "enr/core/json.h"
#include "enr/dev/chaos/engine.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { MAX_ITEMS = 100, RESPONSE_BYTES = 16384, GATEWAY_TIMEOUT_S = 150, FILE_BYTES = 300000 };

/* ---- the gateway ---- */

/* Returns the status of the response, or 0 if there is none. A request with a body is a POST. */
static int ask_gateway(const Household *house, uint32_t node, const char *key, const char *path,
                       const char *body, char response[RESPONSE_BYTES])
{
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons(HOUSEHOLD_GATEWAY_PORT),
                                        .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int status = 0, fd = os_socket(AF_INET, SOCK_STREAM, 0);
    ssize_t part = snprintf(response, RESPONSE_BYTES,
                            "%s %s HTTP/1.0\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n"
                            "Content-Type: application/json\r\nContent-Length: %zu\r\n\r\n%s",
                            *body ? "POST" : "GET", path, key, strlen(body), body);
    size_t len = 0;
    real_enter(house->real, &house->real->machines[node]);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){GATEWAY_TIMEOUT_S, 0},
               sizeof(struct timeval));
    if (connect(fd, (const struct sockaddr *)&address, sizeof address) == 0 &&
        write(fd, response, (size_t)part) == part)
        while ((part = read(fd, response + len, RESPONSE_BYTES - 1 - len)) > 0)
            len += (size_t)part;
    response[len] = 0;
    close(fd);
    real_enter(house->real, NULL);
    return sscanf(response, "HTTP/1.%*d %d", &status) == 1 ? status : 0;
}

/* Appends the text of the chunks to `text`. Returns whether the stream has ended without an error.
 */
static bool read_events(dol_Context *memory, char *response, node_Bytes *text)
{
    for (char *line; (line = strsep(&response, "\n"));) {
        chaos_engine_Chunk chunk;
        if (strncmp(line, "data: ", strlen("data: ")) != 0)
            continue;
        line += strlen("data: ");
        if (!core_read_json(memory, &chaos_engine_Chunk_type, dol_str(line), &chunk))
            return !strcmp(line, "[DONE]");
        if (chunk.choices.len)
            node_bytes_append(text, chunk.choices.data->delta.content.data,
                              chunk.choices.data->delta.content.len);
    }
    return false;
}

const char *household_stream(const Household *house, uint32_t node, bool *is_complete)
{
    const char *key = node == HOUSEHOLD_PARTNER ? house->partner_key : house->key;
    char response[RESPONSE_BYTES];
    dol_Context *memory = core_new_memory();
    chaos_engine_Request request;
    dol_String answer;
    node_Bytes body = {0}, text = {0};
    if (!chaos_engine_request_try(memory, &request) || !chaos_engine_answer_try(memory, &answer) ||
        !core_append_json(memory, &chaos_engine_Request_type, &request, &body))
        abort(); /* out of memory */
    node_bytes_append(&body, "", 1);
    *is_complete =
        ask_gateway(house, node, key, "/v1/chat/completions", (char *)body.data, response) == 200 &&
        read_events(memory, response, &text);
    const char *violation =
        text.len > answer.len || (text.len && memcmp(text.data, answer.data, text.len))
            ? "an answer repeats or skips a token"
        : *is_complete && text.len < answer.len ? "a part of an answer is passed off as whole"
                                                : NULL;
    node_bytes_free(&body);
    node_bytes_free(&text);
    dol_context_free(memory);
    return violation;
}

typedef struct Streams {
    uint32_t completed, failed;
    uint32_t recovered; /* the nodes before this one have completed a stream after the faults */
} Streams;

static const char *stream(Household *house, void *state, uint32_t node)
{
    Streams *streams = state;
    bool is_complete;
    const char *violation =
        household_stream(house, randombytes_uniform(4) ? node : HOUSEHOLD_PARTNER, &is_complete);
    ++*(is_complete ? &streams->completed : &streams->failed);
    return violation;
}

static const char *check_streams(Household *house, void *state)
{
    Streams *streams = state;
    for (bool is_complete; streams->recovered <= HOUSEHOLD_PARTNER; streams->recovered++) {
        const char *violation = household_stream(house, streams->recovered, &is_complete);
        if (violation || !is_complete)
            return violation ? violation : "a gateway does not serve the model again";
    }
    real_trace(house->real, "streams: %u completed, %u failed", streams->completed,
               streams->failed);
    return streams->completed ? NULL : "no stream was completed";
}

const household_Client household_streams = {"Streams", sizeof(Streams), 4000,
                                            2,         stream,          check_streams};

/* ---- API keys ---- */

typedef struct Key {
    household_Output text; /* empty unless the key's creation was confirmed */
    uint32_t node;         /* that has added it, and may have blocked it */
    enum { VALID, MAY_BE_BLOCKED, BLOCKED } state;
} Key;

typedef struct Keys {
    Key list[MAX_ITEMS];
    uint32_t count;
} Keys;

static int status_with(const Household *house, uint32_t node, const Key *key)
{
    char response[RESPONSE_BYTES];
    return ask_gateway(house, node, key->text, "/v1/models", "", response);
}

/* Every second key is blocked one action after it was added. */
static const char *change_keys(Household *house, void *state, uint32_t node)
{
    Keys *keys = state;
    for (const Key *key = keys->list; key < keys->list + keys->count; key++)
        if (key->state == BLOCKED && status_with(house, key->node, key) == 200)
            return "a node accepts a key that it has blocked";
    Key *last = &keys->list[keys->count - (keys->count > 0)];
    if (keys->count % 2 && last->state == VALID) {
        bool ok = household_run(house, last->node, NULL, "key block key%u", keys->count - 1);
        last->state = ok ? BLOCKED : MAY_BE_BLOCKED;
    } else if (keys->count < MAX_ITEMS) {
        Key *key = &keys->list[keys->count];
        key->node = node;
        if (!household_run(house, node, key->text, "key add key%u", keys->count++))
            *key->text = 0;
    }
    return NULL;
}

static const char *check_keys(Household *house, void *state)
{
    const Keys *keys = state;
    uint32_t counts[BLOCKED + 1] = {0};
    for (const Key *key = keys->list; key < keys->list + keys->count; key++) {
        counts[key->state] += *key->text != 0;
        for (uint32_t node = 0; *key->text && node < HOUSEHOLD_NODES; node++) {
            int status = status_with(house, node, key);
            if (key->state == VALID && status != 200)
                return "a confirmed key is refused";
            if (key->state == BLOCKED && status != 401 && status != 403)
                return "a blocked key is not refused";
        }
    }
    real_trace(house->real, "keys: %u valid, %u blocked", counts[VALID], counts[BLOCKED]);
    return counts[VALID] && counts[BLOCKED] ? NULL : "no key could be added and blocked";
}

const household_Client household_keys = {"Keys", sizeof(Keys), 12000, 1, change_keys, check_keys};

/* ---- files ---- */

typedef struct Files {
    bool is_confirmed[MAX_ITEMS];
    uint32_t count, checked, intact;
} Files;

static void fill_file(uint32_t number, uint8_t contents[FILE_BYTES])
{
    const uint8_t seed[randombytes_SEEDBYTES] = {(uint8_t)number};
    randombytes_buf_deterministic(contents, FILE_BYTES, seed);
}

/* Sets *is_read unless the node cannot get the file. The copy may be gone by the time it is read.
 */
static const char *read_file(const Household *house, uint32_t node, uint32_t number, bool *is_read)
{
    household_Output path;
    uint8_t expected[FILE_BYTES];
    node_Bytes contents;
    *is_read = household_run(house, node, path, "file get file%u", number) &&
               os_read_file(path, 2 * FILE_BYTES, &contents);
    if (!*is_read)
        return NULL;
    fill_file(number, expected);
    bool is_same = contents.len == FILE_BYTES && !memcmp(contents.data, expected, FILE_BYTES);
    node_bytes_free(&contents);
    return is_same ? NULL : "a file has other contents than were added";
}

static const char *use_files(Household *house, void *state, uint32_t node)
{
    Files *files = state;
    uint8_t contents[FILE_BYTES];
    char path[PATH_MAX];
    bool is_read;
    uint32_t number = randombytes_uniform(files->count + 1);
    if (files->is_confirmed[number] && randombytes_uniform(2))
        return read_file(house, node, number, &is_read);
    if (files->count + 1 == MAX_ITEMS)
        return NULL;
    fill_file(number = files->count++, contents);
    snprintf(path, sizeof path, "%s/file%u", house->real->up.directory, number);
    files->is_confirmed[number] = os_replace_file(path, contents, FILE_BYTES, 0600) &&
                                  household_run(house, node, NULL, "file add file%u", number);
    return NULL;
}

static const char *check_files(Household *house, void *state)
{
    Files *files = state;
    for (bool is_read; files->checked < files->count; files->checked++) {
        if (!files->is_confirmed[files->checked])
            continue;
        const char *violation =
            read_file(house, files->checked % HOUSEHOLD_NODES, files->checked, &is_read);
        if (violation || !is_read)
            return violation ? violation : "a confirmed file is lost";
        files->intact++;
    }
    real_trace(house->real, "files: %u intact", files->intact);
    return files->intact ? NULL : "no file could be added";
}

const household_Client household_files = {"Files", sizeof(Files), 15000, 1, use_files, check_files};

/* ---- jobs ---- */

typedef struct Jobs {
    struct {
        uint64_t id;
        uint32_t node;
    } list[MAX_ITEMS];
    uint32_t count;
} Jobs;

static const char *submit_job(Household *house, void *state, uint32_t node)
{
    Jobs *jobs = state;
    household_Output id;
    if (jobs->count < MAX_ITEMS && household_run(house, node, id, "job run small --detach")) {
        jobs->list[jobs->count].id = strtoull(id, NULL, 10);
        jobs->list[jobs->count++].node = node;
    }
    return NULL;
}

static const char *check_jobs(Household *house, void *state)
{
    const Jobs *jobs = state;
    uint32_t succeeded = 0;
    for (uint32_t i = 0; i < jobs->count; i++) {
        char path[60];
        snprintf(path, sizeof path, "/v1/jobs/show?id=%" PRIu64, jobs->list[i].id);
        client_Response response = client_send(
            &(client_Request){.directory = house->real->up.nodes[jobs->list[i].node].directory,
                              .method = "GET",
                              .path = path,
                              .timeout_s = UP_TIMEOUT_S});
        const char *outcome = client_string(client_member(response.json, "job"), "state");
        bool has_ended = !strcmp(outcome, "succeeded") || !strcmp(outcome, "dead");
        bool is_known = *outcome;
        succeeded += !strcmp(outcome, "succeeded");
        client_response_free(&response);
        if (!has_ended)
            return is_known ? "a job never ends" : "a confirmed job is lost";
    }
    if (succeeded)
        real_trace(house->real, "jobs: %u succeeded, %u failed", succeeded,
                   jobs->count - succeeded);
    return succeeded ? NULL : "no job has succeeded";
}

const household_Client household_jobs = {"Jobs", sizeof(Jobs), 15000, 1, submit_job, check_jobs};

/* ---- Spirits ---- */

typedef struct Spirits {
    uint32_t runs, succeeded;
    uint32_t recovered; /* see Streams */
} Spirits;

static const char *run_spirit(Household *house, void *state, uint32_t node)
{
    Spirits *spirits = state;
    household_Output output;
    uint32_t input = ++spirits->runs;
    if (!household_run(house, node, output, "spirit run echo %u --budget 100 --on node%u", input,
                       1 + randombytes_uniform(HOUSEHOLD_NODES)))
        return NULL;
    spirits->succeeded++;
    return strtoul(output, NULL, 10) == input ? NULL : "a run has returned a wrong result";
}

static const char *check_spirits(Household *house, void *state)
{
    Spirits *spirits = state;
    for (; spirits->recovered < HOUSEHOLD_NODES; spirits->recovered++) {
        uint32_t before = spirits->succeeded;
        const char *violation = run_spirit(house, spirits, spirits->recovered);
        if (violation || spirits->succeeded == before)
            return violation ? violation : "a node does not run the Spirit again";
    }
    real_trace(house->real, "Spirits: %u of %u runs succeeded", spirits->succeeded, spirits->runs);
    return NULL;
}

const household_Client household_spirits = {"Spirits", sizeof(Spirits), 15000,
                                            1,         run_spirit,      check_spirits};
