/* The memory of a system stays the same, however many calls there are. */
#include "flat.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { SHELVES = 60, LONGEST = 900, WARM = 100, CALLS = 1000 };

static void *take(void *user, size_t size)
{
    *(size_t *)user += size;
    return malloc(size);
}

static void give(void *user, void *block, size_t size)
{
    *(size_t *)user -= size;
    free(block);
}

static void call(dol_Context *ctx, dol_System *library, const char *function, uint64_t shelf,
                 uint64_t books)
{
    static const dol_Module *const modules[] = {&flat_module};
    char args[64];
    dol_String answer;
    snprintf(args, sizeof args, "[%" PRIu64 ", %" PRIu64 "]", shelf, books);
    if (!dol_invoke_json(ctx, library, dol_find(modules, 1, function), dol_str(args), &answer)) {
        printf("not ok %s%s: %s\n", function, args, dol_error(ctx)->message);
        exit(1);
    }
    dol_context_reset(ctx);
}

/* Returns the memory after so many calls. */
static size_t memory_after(uint64_t calls)
{
    size_t held = 0;
    dol_Allocator memory = {take, give, &held};
    dol_Context *ctx = dol_context_new(&memory);
    flat_Library empty = {0};
    dol_System *library = dol_system_new(ctx, &flat_Library_type, &empty);
    call(ctx, library, "flat.Library.begin", 0, LONGEST);
    for (uint64_t i = 0; i < SHELVES; i++)
        call(ctx, library, "flat.Library.fill", i, LONGEST);
    for (uint64_t i = 0; i < calls; i++) {
        call(ctx, library, "flat.Library.stir", 50, i);
        call(ctx, library, "flat.Library.fill", i * 7 % SHELVES, i * 37 % LONGEST);
    }
    size_t at_end = held;
    dol_system_free(library);
    dol_context_free(ctx);
    return at_end;
}

int main(void)
{
    size_t few = memory_after(WARM), many = memory_after(CALLS);
    printf("%s flat: %zu bytes after %d calls, %zu after %d\n", many < 2 * few ? "ok" : "not ok",
           few, WARM, many, CALLS);
    return 0;
}
