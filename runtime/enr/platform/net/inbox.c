#include "enr/platform/net/inbox.h"

#include <stdlib.h>
#include <string.h>

/* The weights of the classes. */
static const int weights[NODE_PRIORITIES] = {4, 2, 1};

node_Priority node_priority(const uint8_t *frame, size_t len)
{
    /* The offset of the priority in a frame. In mesh.channel.Frame, the priority follows two
       node ids, the channel and the channel's version. */
    enum { OFFSET = 2 * (NODE_ID + 1) + 2 };
    switch (len > OFFSET ? frame[OFFSET] : mesh_channel_Priority_Background) {
    case mesh_channel_Priority_Critical: return NODE_CRITICAL;
    case mesh_channel_Priority_Market: return NODE_MARKET;
    default: return NODE_BACKGROUND;
    }
}

/* Takes the oldest datagram of a class. */
static node_Datagram take_oldest(node_Inbox *inbox, node_Priority class)
{
    return inbox->classes[class].queue[inbox->classes[class].first++ % NODE_WAITING];
}

void node_inbox_push(node_Inbox *inbox, uint64_t now, const uint8_t *frame, size_t len)
{
    node_Priority class = node_priority(frame, len);
    node_Datagram queued = {now, len, node_alloc(len, 1)};
    memcpy(queued.data, frame, len);
    if (inbox->classes[class].end - inbox->classes[class].first == NODE_WAITING) {
        free(take_oldest(inbox, class).data);
        inbox->full++;
    }
    inbox->classes[class].queue[inbox->classes[class].end++ % NODE_WAITING] = queued;
}

static void drop_stale(node_Inbox *inbox, uint64_t now, node_Priority class)
{
    while (inbox->classes[class].first < inbox->classes[class].end) {
        const node_Datagram *oldest =
            &inbox->classes[class].queue[inbox->classes[class].first % NODE_WAITING];
        if (now - oldest->at <= inbox->classes[class].ttl)
            return;
        free(take_oldest(inbox, class).data);
        inbox->stale++;
    }
}

/* Uses smooth weighted round-robin, which interleaves the priority classes evenly. Each call adds
   every non-empty class's weight to its counter and picks the class with the highest counter. The
   sum of those weights is then subtracted from the winner's counter. */
bool node_inbox_pop(node_Inbox *inbox, uint64_t now, node_Datagram *queued)
{
    int next = -1, total = 0;
    for (int i = 0; i < NODE_PRIORITIES; i++) {
        drop_stale(inbox, now, (node_Priority)i);
        if (inbox->classes[i].first == inbox->classes[i].end) {
            inbox->classes[i].turn = 0;
            continue;
        }
        inbox->classes[i].turn += weights[i];
        total += weights[i];
        if (next < 0 || inbox->classes[i].turn > inbox->classes[next].turn)
            next = i;
    }
    if (next < 0)
        return false;
    inbox->classes[next].turn -= total;
    *queued = take_oldest(inbox, (node_Priority)next);
    return true;
}

void node_inbox_clear(node_Inbox *inbox)
{
    for (int i = 0; i < NODE_PRIORITIES; i++)
        while (inbox->classes[i].first < inbox->classes[i].end)
            free(take_oldest(inbox, (node_Priority)i).data);
}
