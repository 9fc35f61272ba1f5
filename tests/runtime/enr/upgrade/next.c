/* `enr node --config FILE` of an imaginary release with one more format, which changes no type.

   If $NEXT_MIGRATES is set, that format has a migration. It creates the files migrated.1 and
   migrated.2, and is killed between the two if $NEXT_MIGRATES is "crash".

   Its definitions of core_history and node_migrations keep the linker from using those of the
   libraries. */
#include "enr/node/node.h"
#include "enr/base/os/files.h"
#include "enr/platform/storage/directory_format.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_MIGRATIONS = 256 };

core_History real_core_history(void);
const node_Migration *real_node_migrations(void);

#define core_history real_core_history
#define node_migrations real_node_migrations
#include "enr/core/history.c"
#include "enr/platform/storage/migrations.c"
#undef core_history
#undef node_migrations

core_History core_history(void)
{
    core_History history = real_core_history();
    history.newest++;
    return history;
}

static bool create(const char *directory, const char *name)
{
    char path[NODE_PATH];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    return os_write_file(path, "", 0, 0600);
}

static bool migrate(const char *directory)
{
    const char *mode = getenv("NEXT_MIGRATES");
    if (!create(directory, "migrated.1"))
        return false;
    if (mode && !strcmp(mode, "crash"))
        raise(SIGKILL);
    return create(directory, "migrated.2");
}

const node_Migration *node_migrations(void)
{
    static node_Migration migrations[MAX_MIGRATIONS];
    size_t count = 0;
    for (const node_Migration *real = real_node_migrations(); real->run; real++)
        migrations[count++] = *real;
    if (getenv("NEXT_MIGRATES"))
        migrations[count] = (node_Migration){core_history().newest, migrate};
    return migrations;
}

int main(int argc, char **argv)
{
    return argc == 4 ? node_run(argv[3], NULL, NULL, NULL) : 2;
}
