/* Serves the files of chat/. They hold no secret, so they need no API key. */
#include "enr/gateway/inner.h"

#ifdef ENR_CHAT
#include <gateway/chat_files.h>

static const struct {
    const char *path, *type;
    const unsigned char *data;
    size_t len;
} files[] = {
    {"/chat", "text/html; charset=utf-8", index_html, sizeof index_html},
    {"/assets/chat.css", "text/css", chat_css, sizeof chat_css},
    {"/assets/chat.js", "text/javascript", chat_js, sizeof chat_js},
    {"/assets/marked.js", "text/javascript", marked_min_js, sizeof marked_min_js},
    {"/assets/purify.js", "text/javascript", purify_min_js, sizeof purify_min_js},
};

void chat_page_handle(http_Request *http, void *user)
{
    (void)user;
    http_set_header(http, "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; "
                    "img-src data: blob:; connect-src 'self'; base-uri 'none'; "
                    "form-action 'none'; frame-ancestors 'none'");
    http_set_header(http, "Referrer-Policy", "no-referrer");
    /* The host name of a link that a model has written could carry a secret to a DNS server. */
    http_set_header(http, "X-DNS-Prefetch-Control", "off");
    for (size_t i = 0; i < DOL_COUNT(files); i++)
        if (!strcmp(http_path(http), files[i].path)) {
            http_respond(http, 200, files[i].type, files[i].data, files[i].len);
            return;
        }
    http_fail(http, 404, "not_found", "the chat page is at /chat");
}
#else
void chat_page_handle(http_Request *http, void *user)
{
    (void)user;
    http_fail(http, 404, "not_found",
              "the chat page is not in this build; install libjs-marked and node-dompurify, "
              "and build enr again");
}
#endif
