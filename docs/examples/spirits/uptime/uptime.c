/* Checks a web site, and reports each change of its state to a topic of ntfy. The state is in the
   store, so a node that takes over the schedule does not report it again. */
#include <enr_spirit.h>

#define SITE "https://example.org/"
#define TOPIC "https://ntfy.example.org/uptime"

static int is_ok(enr_Response response)
{
    return response.status >= 200 && response.status < 400;
}

ENR_ENTRY(handle)(enr_String *output, const enr_String *slot)
{
    enr_Response site, notice;
    enr_String was_down;
    (void)slot;
    fetch(&site, ENR_TEXT("GET"), ENR_TEXT(SITE), ENR_TEXT(""), ENR_TEXT(""));
    store_get(&was_down, ENR_TEXT("down"));
    *output = is_ok(site) ? ENR_STRING(SITE " is up") : ENR_STRING(SITE " is down");
    if (is_ok(site) == !was_down.len)
        return;
    fetch(&notice, ENR_TEXT("POST"), ENR_TEXT(TOPIC), ENR_TEXT(""), output->data, output->len);
    if (is_ok(notice))
        store_set(ENR_TEXT("down"), "1", is_ok(site) ? 0 : 1);
    else /* the next run tries again */
        log_line(notice.body.data, notice.body.len);
}
