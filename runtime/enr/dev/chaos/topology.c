/* The option --network of enr dev sim, which describes an irregular topology. */
#include "enr/dev/chaos/sim_options.h"
#include "enr/cli/cli.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

enum { MAX_LATENCY_MS = 10000 };

/* Reads a list such as "n00,n03" into `members`, and returns the text after it or NULL. */
static const char *read_members(const char *text, uint32_t count, bool *members)
{
    for (char *end;; text = end + 1) {
        if (text[0] != 'n' || !isdigit((unsigned char)text[1]))
            return NULL;
        unsigned long index = strtoul(text + 1, &end, 10);
        if (index >= count)
            return NULL;
        members[index] = true;
        if (*end != ',')
            return end;
    }
}

int enr_add_network(const char *text, uint32_t count, sim_Time *latencies)
{
    bool members[ENR_MAX_TOPOLOGY_NODES] = {0};
    uint64_t ms;
    assert(count <= ENR_MAX_TOPOLOGY_NODES);
    const char *rest = read_members(text, count, members);
    if (!rest || *rest != '@' || !enr_read_number(rest + 1, MAX_LATENCY_MS, &ms) || !ms)
        return enr_error("invalid option '--network %s': expected NODES@MS, such as n00,n01@10, "
                         "with nodes up to n%02" PRIu32 " and a latency of 1 to %d ms",
                         text, count - 1, MAX_LATENCY_MS);
    for (uint32_t i = 0; i < count * count; i++)
        if (members[i / count] && members[i % count] &&
            (!latencies[i] || ms * SIM_MS < latencies[i]))
            latencies[i] = ms * SIM_MS;
    return ENR_EXIT_OK;
}

void enr_print_paths(sim_World *world)
{
    uint32_t direct = 0, relayed = 0, unreachable = 0;
    for (uint32_t a = 0; a < sim_count(world); a++)
        for (uint32_t b = 0; b < a; b++) {
            const sim_Node *from = sim_node(world, a), *to = sim_node(world, b);
            if (!sim_is_alive(from) || !sim_is_alive(to))
                continue;
            paths_candidate_Path path = sim_active_path(world, from, to);
            direct += path.tag == paths_candidate_Path_Direct;
            relayed += path.tag == paths_candidate_Path_Relay;
            unreachable += path.tag == paths_candidate_Path_Stream;
        }
    printf("paths     %" PRIu32 " direct, %" PRIu32 " relayed, %" PRIu32 " missing\n", direct,
           relayed, unreachable);
}
