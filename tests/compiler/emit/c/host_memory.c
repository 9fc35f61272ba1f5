/* Looks up keys in maps, in memory that is used again within one call. The right answers follow
   from how the maps were filled. */
#include "shelf.h"

#include <stdio.h>

enum { COUNT = 50, LENGTH = 48, FEW = 12 };

/* Names with an even number are keys; those between them are missing. */
typedef struct Names {
    const char *format;
    char text[COUNT][LENGTH];
    int wrong;
} Names;

static void expect_none(int wrong, const char *what)
{
    if (wrong)
        printf("not ok host memory: %s: %d answers are wrong\n", what, wrong);
    else
        printf("ok host memory: %s\n", what);
}

static void make_empty(dol_Context *ctx, void *state)
{
    *(shelf_Shelf *)state = shelf_Shelf_empty(ctx);
}

static void fill(dol_Context *ctx, void *data)
{
    Names *n = data;
    for (int i = 0; i < COUNT; i += 2) {
        snprintf(n->text[i], LENGTH, n->format, i);
        shelf_Shelf_put(ctx, dol_state(ctx), dol_str(n->text[i]), (uint64_t)i);
    }
}

static bool is_right(dol_Option_UInt64 found, int i)
{
    return i % 2 ? !found.some : found.some && found.value == (uint64_t)i;
}

static void look_up_names(dol_Context *ctx, void *data)
{
    Names *n = data;
    char name[LENGTH];
    for (int i = 0; i < COUNT; i++) {
        snprintf(name, LENGTH, n->format, i);
        n->wrong += !is_right(shelf_Shelf_find(ctx, dol_state(ctx), dol_str(name)), i);
    }
}

static void look_up_places(dol_Context *ctx, void *data)
{
    Names *n = data;
    char name[LENGTH];
    shelf_Place place;
    for (int i = 0; i < COUNT; i++) {
        snprintf(name, LENGTH, n->format, i);
        place = (shelf_Place){(uint64_t)i % 3, dol_str(name)};
        n->wrong += !is_right(shelf_Shelf_find_place(ctx, dol_state(ctx), &place), i);
    }
}

static void test_keys(const char *format)
{
    Names n = {.format = format};
    shelf_Shelf state;
    dol_Context *ctx = dol_context_new(NULL);
    dol_call(ctx, NULL, make_empty, &state);
    dol_System *system = dol_system_new(ctx, &shelf_Shelf_type, &state);
    dol_call(ctx, system, fill, &n);
    dol_call(ctx, system, look_up_names, &n);
    expect_none(n.wrong, format);
    n.wrong = 0;
    dol_call(ctx, system, look_up_places, &n);
    expect_none(n.wrong, "the same as a part of the key");
    dol_system_free(system);
    dol_context_free(ctx);
}

/* Makes a map of FEW letters in the array. The letter m has the index `at`. */
static shelf_Shelf letters(dol_Map_String_UInt64_entry *array, uint64_t at)
{
    static const char all[] = "abcdefghijklmnopqrstuvwx";
    for (uint64_t i = 0; i < FEW; i++)
        array[i] = (dol_Map_String_UInt64_entry){{&all[12 - at + i], 1}, i};
    return (shelf_Shelf){.names = {array, FEW, 0}};
}

static void look_up_in_arrays(dol_Context *ctx, void *wrong)
{
    dol_Map_String_UInt64_entry array[FEW];
    for (uint64_t at = 0; at < FEW; at++) {
        shelf_Shelf shelf = letters(array, at);
        dol_Option_UInt64 found = shelf_Shelf_find(ctx, &shelf, dol_str("m"));
        *(int *)wrong += !found.some || found.value != at;
    }
}

/* The next system probably gets the memory of the one that was freed. */
static void look_up_in_systems(dol_Context *ctx, void *wrong)
{
    dol_Map_String_UInt64_entry array[FEW];
    for (uint64_t at = 0; at < FEW; at++) {
        shelf_Shelf shelf = letters(array, at);
        dol_System *system = dol_system_new(ctx, &shelf_Shelf_type, &shelf);
        dol_Option_UInt64 found = shelf_Shelf_find(ctx, dol_system_state(system), dol_str("m"));
        *(int *)wrong += !found.some || found.value != at;
        dol_system_free(system);
    }
}

int main(void)
{
    int wrong = 0;
    test_keys("n%02d");
    test_keys("name%04d");
    test_keys("account%02d");
    test_keys("the account with the number %02d");
    dol_Context *ctx = dol_context_new(NULL);
    dol_call(ctx, NULL, look_up_in_arrays, &wrong);
    expect_none(wrong, "an array that is filled again");
    wrong = 0;
    dol_call(ctx, NULL, look_up_in_systems, &wrong);
    expect_none(wrong, "systems that are freed within a call");
    dol_context_free(ctx);
    return 0;
}
