/* A blocking client of the Kubernetes API, for `enr admin operator`. See "Kubernetes API Concepts"
   at https://kubernetes.io/docs/reference/using-api/api-concepts/. */
#ifndef ENR_CLI_KUBERNETES_H
#define ENR_CLI_KUBERNETES_H

#include "util/json.h"

#include <curl/curl.h>

typedef struct kube_Client {
    const char *server;     /* an https URL without a trailing slash */
    const char *ca_file;    /* the only certificates that are trusted */
    const char *token_file; /* read for each request, because the kubelet replaces it */
    CURLM *watches;
} kube_Client;

typedef struct kube_Response {
    long status;           /* the HTTP status, or 0 if no complete response has arrived */
    const JsonValue *json; /* NULL unless the request has succeeded */
    const char *error;     /* NULL if the request has succeeded */
} kube_Response;

/* The strings of the response are allocated in `arena`. */
kube_Response kube_get(const kube_Client *client, Arena *arena, const char *path);
/* Sends a JSON merge patch (RFC 7386). */
kube_Response kube_merge(const kube_Client *client, Arena *arena, const char *path,
                         const char *json);
/* Creates or updates an object with server-side apply. A dry run only checks that this would work.
 */
kube_Response kube_apply(const kube_Client *client, Arena *arena, const char *path,
                         const char *json, bool is_dry_run);

/* A watch that ends at its first event. Its owner then lists the collection again, so all ends are
   alike: a change, an expired version (410 Gone, as a status or as an ERROR event), a timeout and a
   broken connection. A zeroed watch has ended. */
typedef struct kube_Watch {
    CURL *transfer; /* NULL once the watch has ended */
} kube_Watch;

/* Replaces `watch` by one for the changes after `version` of the collection at `path`. It must not
   move until it has ended. If it cannot be started, it has ended at once. */
void kube_start_watch(const kube_Client *client, kube_Watch *watch, const char *path,
                      const char *version);
void kube_end_watch(const kube_Client *client, kube_Watch *watch);
/* Waits until a watch ends, `fd` is readable, or `timeout_ms` have passed. Returns whether `fd` is
   readable. */
bool kube_wait(const kube_Client *client, int fd, int timeout_ms);

#endif
