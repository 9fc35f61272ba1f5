#include "testing/generated.h"

uint64_t generated_seed(const Tests *t, const Test *one)
{
    uint64_t hash = UINT64_C(0xcbf29ce484222325); /* FNV-1a */
    for (const char *c = one->run ? one->run->name : one->name; *c; c++)
        hash = (hash ^ (unsigned char)*c) * UINT64_C(0x100000001b3);
    return t->seed ^ hash;
}
