/* Parses the parameters of API requests. */
#include "enr/api/api_internal.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MIN_PREFIX_CHARS = 4, MAX_PLACE_BYTES = 64 };

const char *api_required(http_Request *request, const char *name)
{
    const char *text = http_query(request, name);
    if (!text)
        http_fail(request, 400, "missing_parameter", "%s needs the query parameter \"%s\"",
                  http_path(request), name);
    return text;
}

bool api_parse_integer(http_Request *request, const char *place, const char *text, uint64_t min,
                       uint64_t max, uint64_t *value)
{
    assert(min <= max);
    if (*text && !text[strspn(text, "0123456789")]) {
        errno = 0;
        *value = strtoull(text, NULL, 10);
        if (!errno && *value >= min && *value <= max)
            return true;
    }
    http_fail(request, 400, "invalid_parameter",
              "%s: expected an integer from %" PRIu64 " to %" PRIu64 ", got \"%s\"", place, min,
              max, text);
    return false;
}

node_Peer *api_parse_node(const node_Api *api, http_Request *request, const char *place,
                          const char *text)
{
    const node_Peers *peers = &api->node->peers;
    size_t len = strlen(text);
    node_Peer *found = NULL, *revoked = NULL;
    if (len < MIN_PREFIX_CHARS) {
        http_fail(request, 400, "invalid_parameter",
                  "%s: \"%s\" is too short; give at least %d characters of a node's name", place,
                  text, MIN_PREFIX_CHARS);
        return NULL;
    }
    for (size_t i = 0; i < peers->count; i++) {
        node_Peer *peer = peers->list[i];
        if (strncmp(peer->id, text, len) != 0)
            continue;
        if (found && !peer->revoked) {
            http_fail(request, 400, "ambiguous_node",
                      "%s: \"%s\" is ambiguous: it matches %s and %s; give more characters", place,
                      text, found->id, peer->id);
            return NULL;
        }
        *(peer->revoked ? &revoked : &found) = peer;
    }
    if (!found && revoked)
        http_fail(request, 404, "revoked_node",
                  "%s: the key of node %s has been revoked; 'enr members' lists the current nodes",
                  place, revoked->id);
    else if (!found)
        http_fail(request, 404, "unknown_node",
                  "%s: unknown node \"%s\"; 'enr members' lists the nodes", place, text);
    return found;
}

bool api_integer(http_Request *request, const char *name, uint64_t min, uint64_t max,
                 uint64_t *value)
{
    char place[MAX_PLACE_BYTES];
    const char *text = api_required(request, name);
    snprintf(place, sizeof place, "parameter \"%s\"", name);
    return text && api_parse_integer(request, place, text, min, max, value);
}

node_Peer *api_node(const node_Api *api, http_Request *request, const char *name)
{
    char place[MAX_PLACE_BYTES];
    const char *text = api_required(request, name);
    snprintf(place, sizeof place, "parameter \"%s\"", name);
    return text ? api_parse_node(api, request, place, text) : NULL;
}
