#include "peer.h"

#include "enr/base/common/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

peer_State peer_state;

/* This file avoids stdio, because the simulated kernel does not see it block. */
static size_t read_fully(void *buffer, size_t size)
{
    size_t len = 0;
    for (ssize_t part;
         len < size && (part = read(STDIN_FILENO, (char *)buffer + len, size - len)) > 0;)
        len += (size_t)part;
    return len;
}

static bool read_line(char *line, size_t size)
{
    for (char *at = line; at < line + size && read_fully(at, 1); at++)
        if (*at == '\n') {
            *at = 0;
            return true;
        }
    return false;
}

void peer_write_record(const char *words, const void *body, size_t len)
{
    node_Bytes record = {0};
    node_appendf(&record, "%zu %s\n", len, words);
    if (len)
        node_bytes_append(&record, body, len);
    size_t sent = 0;
    for (ssize_t part; sent < record.len &&
                       (part = write(STDOUT_FILENO, record.data + sent, record.len - sent)) > 0;)
        sent += (size_t)part;
    node_bytes_free(&record);
}

static const peer_Command *find_command(const peer_Command *table, const char *name)
{
    for (; table->name; table++)
        if (!strcmp(table->name, name))
            return table;
    return NULL;
}

bool peer_serve(peer_State *state)
{
    char line[4 * PEER_WORD_BYTES], name[PEER_WORD_BYTES];
    peer_Request request = {0};
    size_t len;
    if (!read_line(line, sizeof line) ||
        sscanf(line, "%zu %199s %199s %199s", &len, name, request.first, request.second) < 2)
        return false;
    request.body.data = node_alloc(len + 1, 1);
    request.body.len = read_fully(request.body.data, len);

    const peer_Command *command =
        find_command(state->node ? peer_member_commands : peer_tls_commands, name);
    if (!command)
        command = find_command(peer_value_commands, name);
    node_Bytes response = {0};
    bool ok = command && command->run(state, &request, &response);
    peer_write_record(ok ? "ok" : "error", response.data, response.len);
    node_bytes_free(&response);
    free(request.body.data);
    return true;
}

int main(int argc, char **argv)
{
    peer_State *state = &peer_state;
    int status = 0;
    if (sodium_init() < 0 || !(state->values = dol_context_new(NULL)))
        return 2;
    if (argc > 1)
        status = node_run(argv[1], NULL, NULL, NULL);
    else
        while (peer_serve(state))
            continue;
    crypto_tls_free(state->tls);
    node_identity_end(&state->key);
    dol_context_free(state->values);
    return status;
}
