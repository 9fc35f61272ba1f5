/* Faults on the command line: their syntax, and the nodes that they affect. */
#include "enr/cli/cli.h"

#include <ctype.h>
#include <stdlib.h>

/* Reads seconds with at most three decimals, such as "30" or "0.5". */
static bool read_seconds(const char **text, sim_Time *time)
{
    const char *at = *text;
    char *end;
    if (!isdigit((unsigned char)*at))
        return false;
    unsigned long long whole = strtoull(at, &end, 10);
    sim_Time part = 0, unit = SIM_SECOND;
    if (*end == '.')
        for (end++; isdigit((unsigned char)*end) && unit > SIM_MS; end++) {
            unit /= 10;
            part += (sim_Time)(*end - '0') * unit;
        }
    if (whole > 1000000000)
        return false;
    *time = whole * SIM_SECOND + part;
    *text = end;
    return true;
}

bool enr_read_fault(enr_FaultKind kind, const char *text, enr_Fault *fault, const char **help)
{
    size_t len = strcspn(text, "@");
    const char *at = text + len;
    *help = kind == ENR_KILL        ? "WHO@SECOND or WHO@SECOND+SECONDS, such as nexus@30"
            : kind == ENR_PARTITION ? "WHO@SECOND+SECONDS, such as 50%@30+270"
                                    : "WHO@SECOND+SECONDS, such as n07@60+10";
    *fault = (enr_Fault){.kind = kind, .until = SIM_NEVER};
    if (!len || len >= sizeof fault->who || *at++ != '@' || !read_seconds(&at, &fault->at))
        return false;
    memcpy(fault->who, text, len);
    if (*at == '+') {
        sim_Time ttl;
        at++;
        if (!read_seconds(&at, &ttl) || !ttl)
            return false;
        fault->until = fault->at + ttl;
    } else if (kind != ENR_KILL) {
        return false;
    }
    return *at == 0;
}

static bool fits(sim_World *world, const sim_Node *node, const char *who)
{
    uint32_t poteau_mitans = sim_config(world)->poteau_mitans;
    bool leads = node->index >= poteau_mitans && sim_leader(world, node->region) == node;
    if (!strcmp(who, "nexus"))
        return leads;
    if (!strcmp(who, "leaf"))
        return node->index >= poteau_mitans && !leads;
    if (!strcmp(who, "poteau-mitan"))
        return node->index < poteau_mitans;
    return isdigit((unsigned char)*who) || !strcmp(who, node->name);
}

/* Returns how many nodes `who` asks for, or 0 if it is a number with a wrong ending. */
static uint64_t count_wanted(const sim_World *world, const char *who)
{
    char *end;
    if (!isdigit((unsigned char)*who))
        return 1;
    uint64_t number = strtoull(who, &end, 10);
    if (!strcmp(end, "%"))
        return number <= 100 ? sim_count(world) * number / 100 : 0;
    return *end ? 0 : number;
}

bool enr_can_hit(sim_World *world, const enr_Fault *fault)
{
    uint64_t wanted = count_wanted(world, fault->who), found = 0;
    for (uint32_t i = 0; i < sim_count(world); i++)
        found += fits(world, sim_node(world, i), fault->who);
    /* Nobody has been elected before the network runs. */
    return (wanted && wanted <= found) || !strcmp(fault->who, "nexus");
}

uint32_t enr_hit(sim_World *world, const enr_Fault *fault, sim_Random *random, uint32_t *nodes)
{
    uint32_t found = 0, wanted = (uint32_t)count_wanted(world, fault->who);
    for (uint32_t i = 0; i < sim_count(world); i++)
        if (sim_is_alive(sim_node(world, i)) && fits(world, sim_node(world, i), fault->who))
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
