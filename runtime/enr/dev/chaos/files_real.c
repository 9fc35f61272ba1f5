/* The action CorruptChunk. It stores a file in the network, damages one node's copy, and checks
   that all other nodes still read the original. */
#include "enr/dev/chaos/real.h"

#include <unistd.h>

enum { FILE_BYTES = 8 << 20, TIMEOUT_S = 60 };

/* Runs `enr file` on a node, in the run's directory, where the original is named after `target`. */
static bool run_file_command(const Real *real, uint32_t node, const char *command, uint32_t target,
                             const char *rest)
{
    return real_run("cd %s && file=chaos%u && timeout %d /proc/%d/exe file %s $file --config %s %s",
                    real->up.directory, target, TIMEOUT_S, (int)getpid(), command,
                    real->up.nodes[node].config, rest);
}

/* A node may not have heard of a file that another node has just added. */
static bool await_file(const Real *real, uint32_t node, uint32_t target)
{
    for (int second = 0; second < TIMEOUT_S; second++, sleep(1))
        if (run_file_command(real, node, "get", target, ">/dev/null 2>&1"))
            return true;
    return false;
}

bool real_corrupt_file(Real *real, const real_Effect *effect, uint32_t node)
{
    uint32_t other = node ? 0 : 1; /* keeps an intact copy; the first node is the admin */
    (void)effect;
    if (real->up.count > 2 &&
        real_run("head -c %d /dev/urandom >%s/chaos%u", FILE_BYTES, real->up.directory, node) &&
        run_file_command(real, 0, "add", node, "--copies 2 >/dev/null") &&
        await_file(real, other, node) && await_file(real, node, node))
        run_file_command(real, node, "get", node,
                         ">$file.path && chmod u+w $(cat $file.path) && "
                         "tr '\\0-\\377' '\\1-\\377\\0' <$file 1<>$(cat $file.path)");
    return false; /* the damage has no effect until a chunk is read */
}

uint64_t real_read_corrupt_file(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    if (!real_run("[ -s %s/chaos%u.path ]", real->up.directory, node))
        return 0;
    for (uint32_t i = 0; i < real->up.count; i++)
        if (i != node && real->machines[i].alive && !real->machines[i].paused &&
            !run_file_command(real, i, "get", node,
                              ">$file.read && cmp -s $file $(cat $file.read)"))
            real->file_violation = "a node could not read the original content of a file";
    /* A node removes its copy after a complaint, and may since have replaced it. */
    return real_run("cd %s && file=chaos%u && { [ ! -e $(cat $file.path) ] || "
                    "cmp -s $file $(cat $file.path); }",
                    real->up.directory, node);
}
