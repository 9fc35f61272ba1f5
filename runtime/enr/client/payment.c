#include "enr/client/payment.h"

#include <assert.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

enum {
    RETRY_PAUSE_MS = 250,
    /* The first attempt is short, so that on_delay can report the key of a slow request early. */
    FIRST_ATTEMPT_S = 1,
    ATTEMPT_S = 15,
    MAX_PATH_BYTES = 3 * CLIENT_KEY_BYTES + 16
};

bool client_is_key(const char *key)
{
    size_t len = strlen(key);
    for (size_t i = 0; i < len; i++)
        if (key[i] < ' ' || key[i] > '~')
            return false;
    return len && len < CLIENT_KEY_BYTES && key[0] != ' ' && key[len - 1] != ' ';
}

static bool fetch_key(client_Payment *payment, client_Response *response)
{
    char path[64] = "/v1/keys";
    if (payment->purchase)
        snprintf(path, sizeof path, "/v1/keys?amount=%" PRIu64, payment->purchase);
    client_Request request = {.directory = payment->directory,
                              .method = "POST",
                              .path = path,
                              .timeout_s = FIRST_ATTEMPT_S};
    *response = client_send(&request);
    if (response->sent && !response->status && payment->timeout_s > FIRST_ATTEMPT_S) {
        if (payment->on_delay)
            payment->on_delay(payment);
        request.timeout_s = payment->timeout_s - FIRST_ATTEMPT_S;
        client_response_free(response);
        *response = client_send(&request);
    }
    const char *key = client_string(response->json, "key");
    if (response->status != 200 || !client_is_key(key))
        return false;
    snprintf(payment->key, sizeof payment->key, "%s", key);
    return true;
}

static void lookup_path(const char *key, char path[MAX_PATH_BYTES])
{
    size_t len = (size_t)snprintf(path, MAX_PATH_BYTES, "/v1/payments/");
    for (; *key; key++)
        len += (size_t)snprintf(path + len, MAX_PATH_BYTES - len, "%%%02X", (unsigned char)*key);
}

static client_Outcome outcome_of(const client_Response *response)
{
    const char *status = client_string(response->json, "status");
    if (!response->sent || (response->status >= 400 && response->status < 500))
        return CLIENT_FAILED;
    if (!strcmp(status, "paid") || !strcmp(status, "reserved") || !strcmp(status, "traded"))
        return CLIENT_DONE;
    return strcmp(status, "refused") ? CLIENT_UNKNOWN : CLIENT_REFUSED;
}

client_Outcome client_pay(client_Payment *payment, client_Response *response)
{
    char lookup[MAX_PATH_BYTES];
    assert(payment->timeout_s > 0 &&
           (*payment->key ? client_is_key(payment->key) : !!payment->path));
    int64_t deadline_ms = client_now_ms() + (int64_t)payment->timeout_s * 1000;
    *response = (client_Response){0};
    if (!*payment->key && !fetch_key(payment, response))
        return CLIENT_FAILED;
    lookup_path(payment->key, lookup);
    client_Request request = {.directory = payment->directory,
                              .method = payment->path ? "POST" : "GET",
                              .path = payment->path ? payment->path : lookup,
                              .key = payment->key,
                              .timeout_s = FIRST_ATTEMPT_S};
    for (bool is_first = true;; is_first = false) {
        client_response_free(response);
        *response = client_send(&request);
        client_Outcome outcome = outcome_of(response);
        if (outcome == CLIENT_DONE || outcome == CLIENT_REFUSED ||
            (outcome == CLIENT_FAILED && is_first) ||
            !strcmp(client_string(response->json, "reason"), "forgotten"))
            return outcome;
        /* The node rejects the retry, for example because the payee's name has become ambiguous.
           The error says nothing about the earlier attempt. */
        if (outcome == CLIENT_FAILED && response->sent) {
            request.method = "GET";
            request.path = lookup;
        }
        int64_t left_s = (deadline_ms - client_now_ms() - RETRY_PAUSE_MS + 999) / 1000;
        if (left_s <= 0)
            return CLIENT_UNKNOWN;
        if (is_first && payment->on_delay)
            payment->on_delay(payment);
        request.timeout_s = left_s < ATTEMPT_S ? (unsigned)left_s : ATTEMPT_S;
        poll(NULL, 0, RETRY_PAUSE_MS);
    }
}
