/* Parses the fault options of enr dev sim and selects the nodes that they affect. */
#include "enr/dev/chaos/sim_options.h"
#include "enr/cli/cli.h"

#include <ctype.h>
#include <stdlib.h>

/* Parses seconds with up to three decimal places, such as "30" or "0.5", and advances *text. */
static bool read_seconds(const char **text, sim_Time *time)
{
    const char *at = *text;
    char *end;
    if (!isdigit((unsigned char)*at))
        return false;
    unsigned long long seconds = strtoull(at, &end, 10);
    sim_Time fraction = 0, unit = SIM_SECOND;
    if (*end == '.')
        for (end++; isdigit((unsigned char)*end) && unit > SIM_MS; end++) {
            unit /= 10;
            fraction += (sim_Time)(*end - '0') * unit;
        }
    if (seconds > 1000000000)
        return false;
    *time = seconds * SIM_SECOND + fraction;
    *text = end;
    return true;
}

bool enr_read_fault(enr_FaultKind kind, const char *text, enr_Fault *fault, const char **help)
{
    size_t len = strcspn(text, "@");
    const char *at = text + len;
    *help = kind == ENR_KILL             ? "TARGET@START[+DURATION], such as nexus@30"
            : kind == ENR_CHANGE_ADDRESS ? "TARGET@START, such as n07@60"
            : kind == ENR_PARTITION      ? "TARGET@START+DURATION, such as 50%@30+270"
                                         : "TARGET@START+DURATION, such as n07@60+10";
    *fault = (enr_Fault){.kind = kind, .until = SIM_NEVER};
    if (!len || len >= sizeof fault->target || *at++ != '@' || !read_seconds(&at, &fault->at))
        return false;
    memcpy(fault->target, text, len);
    if (kind == ENR_CHANGE_ADDRESS)
        return *at == 0;
    if (*at == '+') {
        sim_Time duration;
        at++;
        if (!read_seconds(&at, &duration) || !duration)
            return false;
        fault->until = fault->at + duration;
    } else if (kind != ENR_KILL) {
        return false;
    }
    return *at == 0;
}

static bool matches_target(sim_World *world, const sim_Node *node, const char *target)
{
    uint32_t poteau_mitans = sim_config(world)->poteau_mitans;
    bool leads = node->index >= poteau_mitans && sim_leader(world, node->region) == node;
    if (!strcmp(target, "nexus"))
        return leads;
    if (!strcmp(target, "leaf"))
        return node->index >= poteau_mitans && !leads;
    if (!strcmp(target, "poteau-mitan"))
        return node->index < poteau_mitans;
    return isdigit((unsigned char)*target) || !strcmp(target, node->name);
}

/* Returns how many nodes the fault target `target` asks for, or 0 if it is a malformed count or
   percentage. */
static uint64_t count_wanted(const sim_World *world, const char *target)
{
    char *end;
    if (!isdigit((unsigned char)*target))
        return 1;
    uint64_t number = strtoull(target, &end, 10);
    if (!strcmp(end, "%"))
        return number <= 100 ? sim_count(world) * number / 100 : 0;
    return *end ? 0 : number;
}

bool enr_fault_has_targets(sim_World *world, const enr_Fault *fault)
{
    uint64_t wanted = count_wanted(world, fault->target), found = 0;
    for (uint32_t i = 0; i < sim_count(world); i++)
        found += matches_target(world, sim_node(world, i), fault->target);
    /* Always accept the target "nexus": it cannot be checked, because no nexus is elected before
     * the network starts. */
    return (wanted && wanted <= found) || !strcmp(fault->target, "nexus");
}

uint32_t enr_pick_fault_targets(sim_World *world, const enr_Fault *fault, sim_Random *random,
                                uint32_t *nodes)
{
    uint32_t found = 0, wanted = (uint32_t)count_wanted(world, fault->target);
    for (uint32_t i = 0; i < sim_count(world); i++)
        if (sim_is_alive(sim_node(world, i)) &&
            matches_target(world, sim_node(world, i), fault->target))
            nodes[found++] = i;
    if (wanted > found)
        wanted = found;
    for (uint32_t i = 0; i < wanted; i++) {
        uint32_t other = i + (uint32_t)sim_below(random, found - i);
        uint32_t node = nodes[i];
        nodes[i] = nodes[other];
        nodes[other] = node;
    }
    return wanted;
}
