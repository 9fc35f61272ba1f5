/* The migrations are in a file of their own, so that a test can replace them at link time. */
#include "enr/platform/storage/directory_format.h"

const node_Migration *node_migrations(void)
{
    static const node_Migration migrations[] = {{0, NULL}};
    return migrations;
}
