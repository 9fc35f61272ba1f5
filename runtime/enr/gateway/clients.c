/* The API keys and budgets of clients. Their spending is saved in the local store. */
#include "enr/gateway/inner.h"

#include <errno.h>

enum { MAX_FILE_BYTES = 1 << 20 };

static const char space[] = "spending";

/* Parses a line "NAME KEY [CREDITS]". Returns false if it is malformed. */
static bool parse_client(const char *line, Client *client)
{
    char name[sizeof client->name] = "", key[200] = "", credits[24] = "", more, *end = credits;
    int words = sscanf(line, "%63s %199s %23s %c", name, key, credits, &more);
    node_bytes_append(&client->keys, key, strlen(key) + 1);
    gateway_format(client->name, sizeof client->name, "%s", name);
    errno = 0;
    client->limited = words == 3;
    client->budget = client->limited && *credits != '-' ? strtoull(credits, &end, 10) : 0;
    return (words == 2 || words == 3) && !*end && !errno;
}

static Client *parse_clients(char *text, const char *path)
{
    Client *first = NULL, **end = &first;
    unsigned number = 1;
    for (char *line; (line = strsep(&text, "\n")); number++) {
        if (*line == '#' || !line[strspn(line, " \t\r")])
            continue;
        *end = node_alloc(1, sizeof **end);
        if (!parse_client(line, *end)) {
            fprintf(stderr, "%s:%u: expected NAME KEY [CREDITS], for example: ada 6f1c09e2 1000\n",
                    path, number);
            clients_free(first);
            return NULL;
        }
        end = &(*end)->next;
    }
    if (!first)
        fprintf(stderr, "%s: no API keys; add a line NAME KEY [CREDITS] for each client\n", path);
    return first;
}

Client *clients_read(const char *path)
{
    node_Bytes text;
    if (!node_read_file(path, MAX_FILE_BYTES, &text)) {
        fprintf(stderr, "enr: gateway.keys_file: %s: %s\n", path, strerror(errno));
        return NULL;
    }
    Client *first = parse_clients((char *)text.data, path);
    settings_free_secret(&text);
    return first;
}

void clients_free(Client *first)
{
    for (Client *next; first; first = next) {
        next = first->next;
        settings_free_secret(&first->keys);
        free(first);
    }
}

/* Logs only the first of several consecutive failures. */
static bool check_store(Gateway *gateway, bool ok)
{
    if (!ok && !gateway->has_store_failed)
        log_write(&gateway->logger, LOG_LEVEL_ERROR, "gateway.write_failed",
                  "Cannot keep the spending of the clients: %s", node_local_error(gateway->store));
    gateway->has_store_failed = !ok;
    return ok;
}

static bool save_spent(Gateway *gateway, const char *name, uint64_t credits)
{
    uint8_t value[8];
    node_store_le(value, credits, sizeof value);
    return check_store(gateway, node_local_put(gateway->store, space, name, value, sizeof value));
}

/* Up to format 7, the gateway had a file of its own. */
static void import_spent(Gateway *gateway)
{
    char path[NODE_PATH], name[64];
    uint64_t credits;
    bool ok = true;
    node_data_path(&gateway->settings->node, "gateway.spent", path);
    FILE *file = fopen(path, "re");
    if (!file)
        return;
    while (ok && fscanf(file, "%63s %" SCNu64, name, &credits) == 2)
        ok = save_spent(gateway, name, credits);
    fclose(file);
    if (ok)
        remove(path);
}

static void read_spent(Gateway *gateway, Client *first)
{
    import_spent(gateway);
    for (Client *client = first; client; client = client->next) {
        node_Bytes value = {0};
        check_store(gateway, node_local_get(gateway->store, space, client->name, &value));
        client->spent = client->saved = value.len == 8 ? node_load_le(value.data, 8) : 0;
        node_bytes_free(&value);
    }
}

void clients_replace(Gateway *gateway, Client *listed)
{
    read_spent(gateway, listed);
    for (Client *old = gateway->clients; old; old = old->next)
        settings_free_secret(&old->keys);
    for (Client *next; listed; listed = next) {
        Client **at = &gateway->clients;
        while (*at && strcmp((*at)->name, listed->name) != 0)
            at = &(*at)->next;
        next = listed->next;
        listed->next = NULL;
        if (!*at) {
            *at = listed;
            continue;
        }
        /* The keys of one name share its quota, which any of its lines may state. */
        if (listed->limited || !(*at)->keys.len) {
            (*at)->limited = listed->limited;
            (*at)->budget = listed->budget;
        }
        node_bytes_append(&(*at)->keys, listed->keys.data, listed->keys.len);
        clients_free(listed);
    }
}

void clients_save(Gateway *gateway)
{
    for (Client *client = gateway->clients; client; client = client->next)
        if (client->spent != client->saved && save_spent(gateway, client->name, client->spent))
            client->saved = client->spent;
}
