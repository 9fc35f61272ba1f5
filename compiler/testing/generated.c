#include "testing/generated.h"

ValueGenerator generator_for_test(const Tests *t, const Test *one, Eval *ev)
{
    uint64_t hash = UINT64_C(0xcbf29ce484222325); /* FNV-1a */
    for (const char *c = one->run ? one->run->name : one->name; *c; c++)
        hash = (hash ^ (unsigned char)*c) * UINT64_C(0x100000001b3);
    return (ValueGenerator){.arena = arena_new(0, NULL, NULL),
                            .ev = ev,
                            .random = t->seed ^ hash,
                            .reach = t->reach,
                            .size = 3,
                            .left = 10 * t->cases + 1000};
}
