/* Parses the parameters of API requests. */
#include "enr/node/api/api_internal.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_PLACE_BYTES = 64 };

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

bool api_flag(http_Request *request, const char *name, bool fallback, bool *value)
{
    const char *text = http_query(request, name);
    if (text && strcmp(text, "true") != 0 && strcmp(text, "false") != 0) {
        http_fail(request, 400, "invalid_parameter",
                  "parameter \"%s\" must be true or false, not \"%s\"", name, text);
        return false;
    }
    *value = text ? !strcmp(text, "true") : fallback;
    return true;
}

node_Peer *api_parse_known_node(const node_Api *api, http_Request *request, const char *place,
                                const char *text)
{
    node_Peer *other, *found = node_peer_find(&api->node->peers, text, &other);
    if (other)
        http_fail(request, 400, "ambiguous_node",
                  "%s: \"%s\" is ambiguous: it matches %s (%s) and %s (%s); give the id", place,
                  text, found->name, found->id, other->name, other->id);
    else if (!found)
        http_fail(request, 404, "unknown_node",
                  "%s: unknown node \"%s\"; give a name or at least 4 digits of an id, as "
                  "listed by 'enr status members'",
                  place, text);
    return other ? NULL : found;
}

node_Peer *api_parse_node(const node_Api *api, http_Request *request, const char *place,
                          const char *text)
{
    node_Peer *found = api_parse_known_node(api, request, place, text);
    if (!found || !found->revoked)
        return found;
    http_fail(
        request, 404, "revoked_node",
        "%s: node %s has been revoked or has left; 'enr status members' lists the current nodes",
        place, found->name);
    return NULL;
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
