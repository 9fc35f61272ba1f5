/* usage: append_note DATA_DIRECTORY JSON

   Calls chaos_forge_entry. */
#include "enr/dev/chaos/forge.h"

#include <sodium.h>

int main(int argc, char **argv)
{
    if (argc != 3 || sodium_init() < 0)
        return 2;
    return !chaos_forge_entry(argv[1], argv[2]);
}
