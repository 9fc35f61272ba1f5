/* Describes the formats of this build, for released.py and freeze.py.

     list_types newest      prints the newest format
     list_types layout N    prints every stored, sent or signed type as it is in format N
     list_types names       prints what a later format may add to, but not change or remove

   Exits with status 1 if a row of history.def is invalid. */
#include "enr/core/core.h"
#include "enr/node/authorize.h"

#include <gateway/balancer.h>
#include <trust/actions.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_TYPES = 4096 };

/* The types that are encoded, besides the messages and calls of the channels. */
static const dol_Type *const roots[] = {
    &ledger_messages_Batch_type, &ledger_replica_LedgerReplica_type, &node_options_NodeOptions_type,
    &gateway_balancer_Record_type};

/* The types that nodes exchange as JSON. A node rejects an unknown field, but ignores a log entry
   of an unknown kind, so these types may gain cases but no fields. */
static const dol_Type *const json_roots[] = {
    &trust_statements_StatementEntry_type, &trust_statements_RootEntry_type,
    &trust_statements_RootStatement_type, &trust_actions_JoinRequest_type};

typedef struct Types {
    const dol_Type *all[MAX_TYPES];
    size_t count;
    int format;
} Types;

static bool is_later(const Types *types, const core_Change *change)
{
    return change && change->format > types->format;
}

static void add_type(Types *types, const dol_Type *type);

static void add_fields(Types *types, const dol_Type *type, const dol_Case *of_case)
{
    const dol_Field *fields = of_case ? of_case->fields : type->fields;
    for (uint32_t i = 0; fields && i < (of_case ? of_case->count : type->count); i++)
        if (!is_later(types, core_find_change(type, of_case, &fields[i])))
            add_type(types, fields[i].type);
}

/* A case is packed as its position, so the first later case ends the cases of a format. */
static uint32_t count_cases(const Types *types, const dol_Type *type)
{
    uint32_t count = 0;
    while (type->cases && count < type->count &&
           !is_later(types, core_find_change(type, &type->cases[count], NULL)))
        count++;
    return count;
}

static void add_type(Types *types, const dol_Type *type)
{
    if (!type || is_later(types, core_find_change(type, NULL, NULL)))
        return;
    for (size_t i = 0; i < types->count; i++)
        if (types->all[i] == type)
            return;
    if (types->count == MAX_TYPES)
        abort();
    types->all[types->count++] = type;
    add_type(types, type->key);
    add_type(types, type->elem);
    add_fields(types, type, NULL);
    for (uint32_t i = 0; i < count_cases(types, type); i++)
        add_fields(types, type, &type->cases[i]);
}

/* The default value of an added field is what older data means, so it is part of the format. */
static void print_change(dol_Context *ctx, const core_Change *change, const dol_Field *field)
{
    if (!change)
        return;
    printf(" (since %d%s", change->format, change->is_optional ? ", optional" : "");
    if (change->substitute)
        printf(", else %s", change->substitute);
    if (field) {
        const dol_String absent = core_default_of(ctx, field);
        fputs(", else ", stdout);
        for (size_t i = 0; i < absent.len; i++)
            printf("%02x", (uint8_t)absent.data[i]);
    }
    putchar(')');
}

static void print_fields(dol_Context *ctx, const Types *types, const dol_Type *type,
                         const dol_Case *of_case, const char *separator)
{
    const dol_Field *fields = of_case ? of_case->fields : type->fields;
    for (uint32_t i = 0; fields && i < (of_case ? of_case->count : type->count); i++) {
        const core_Change *change = core_find_change(type, of_case, &fields[i]);
        if (is_later(types, change))
            continue;
        printf("%s%s: %s", separator, fields[i].name, fields[i].type->name);
        print_change(ctx, change, &fields[i]);
    }
}

static int compare_names(const void *a, const void *b)
{
    return strcmp((*(const dol_Type *const *)a)->name, (*(const dol_Type *const *)b)->name);
}

static void print_layout(dol_Context *ctx, void *data)
{
    Types *types = data;
    add_type(types, &mesh_channel_Frame_type);
    for (size_t i = 0; i < DOL_COUNT(roots); i++)
        add_type(types, roots[i]);
    for (const core_Channel *at = core_channels; at < core_channels + CORE_CHANNELS; at++) {
        if (is_later(types, core_find_change(at->message_type, NULL, NULL)))
            continue;
        printf("channel %d: %s\n", (int)at->id, at->message_type->name);
        add_type(types, at->message_type);
        add_type(types, at->call_type);
    }
    qsort(types->all, types->count, sizeof *types->all, compare_names);
    for (size_t i = 0; i < types->count; i++) {
        const dol_Type *type = types->all[i];
        if ((!type->fields && !type->cases) || (i && !compare_names(&type, &types->all[i - 1])))
            continue;
        printf("\n%s", type->name);
        print_fields(ctx, types, type, NULL, "\n    ");
        for (uint32_t c = 0; c < count_cases(types, type); c++) {
            printf("\n    | %s", type->cases[c].name);
            print_change(ctx, core_find_change(type, &type->cases[c], NULL), NULL);
            print_fields(ctx, types, type, &type->cases[c], "\n        ");
        }
        putchar('\n');
    }
}

/* A setting without a default value is required, unless it is an Option. */
static void print_settings(const dol_Type *type, const char *table)
{
    while (type->kind == DOL_KIND_OPTION || type->kind == DOL_KIND_LIST ||
           type->kind == DOL_KIND_MAP)
        type = type->elem;
    for (uint32_t i = 0; type->kind == DOL_KIND_RECORD && i < type->count; i++) {
        const dol_Field *field = &type->fields[i];
        char name[256];
        snprintf(name, sizeof name, "%s%s%s", table, *table ? "." : "", field->name);
        printf("setting %s\n", name);
        if (!field->absent && field->type->kind != DOL_KIND_OPTION)
            printf("required %s\n", name);
        if (strncmp(field->type->name, "prelude.", 8) != 0)
            print_settings(field->type, name);
    }
}

static void print_names(dol_Context *ctx, void *data)
{
    Types *types = data;
    for (unsigned type = 0; type <= UINT8_MAX; type++)
        if (node_message_name(type))
            printf("stream message %u: %s\n", type, node_message_name(type));
    for (core_Purpose purpose = 0; purpose < CORE_PURPOSES; purpose++)
        printf("signature purpose: %s\n", core_purpose_name(purpose));
    print_settings(&node_config_EnrConfig_type, "");
    for (size_t i = 0; i < DOL_COUNT(json_roots); i++)
        add_type(types, json_roots[i]);
    for (size_t i = 0; i < types->count; i++) {
        const dol_Type *type = types->all[i];
        for (uint32_t c = 0; c < (type->cases ? type->count : type->fields != NULL); c++) {
            printf("json %s%s%s", type->name, type->cases ? "." : "",
                   type->cases ? type->cases[c].name : "");
            print_fields(ctx, types, type, type->cases ? &type->cases[c] : NULL, "; ");
            putchar('\n');
        }
    }
}

static bool is_substitute(const core_Change *change, uint32_t tag)
{
    for (const dol_Case *at = change->type->cases; at < change->type->cases + tag; at++)
        if (change->substitute && !strcmp(at->name, change->substitute))
            return !at->count && !core_find_change(change->type, at, NULL);
    return false;
}

/* Whether the row names something that exists, and is the only row that does. */
static bool is_valid(const core_Change *change)
{
    const dol_Type *type = change->type;
    bool found = core_find_change(type, NULL, NULL) == change;
    for (uint32_t i = 0; type->fields && i < type->count; i++)
        found |= core_find_change(type, NULL, &type->fields[i]) == change && !change->substitute;
    for (uint32_t i = 0; type->cases && i < type->count; i++) {
        const dol_Case *at = &type->cases[i];
        found |= core_find_change(type, at, NULL) == change &&
                 (!change->is_optional || is_substitute(change, i));
        for (uint32_t k = 0; k < at->count; k++)
            found |= core_find_change(type, at, &at->fields[k]) == change && !change->substitute;
    }
    return found && type != &mesh_channel_Frame_type && type != &mesh_channel_Priority_type &&
           change->format > MESH_FORMAT && change->format <= core_history().newest;
}

static bool check_history(void)
{
    bool good = mesh_formats_FIRST_FORMAT == MESH_FORMAT;
    for (const core_Change *change = core_history().changes; change->type; change++) {
        if (is_valid(change))
            continue;
        good = false;
        fprintf(stderr,
                "history.def: the row for %s %s is invalid. Check its format, its name and its "
                "substitute. The envelope of a frame cannot change.\n",
                change->type->name, change->name ? change->name : "");
    }
    return good;
}

int main(int argc, char **argv)
{
    Types types = {.format = argc == 3 ? atoi(argv[2]) : 0};
    const char *command = argc > 1 ? argv[1] : "";
    bool is_layout = !strcmp(command, "layout");
    if (!check_history())
        return 1;
    if (!strcmp(command, "newest"))
        return printf("%d\n", core_history().newest) < 0;
    if (!is_layout && strcmp(command, "names") != 0)
        return 2;
    dol_Context *ctx = dol_context_new(NULL);
    bool good = ctx && dol_call(ctx, NULL, is_layout ? print_layout : print_names, &types);
    dol_context_free(ctx);
    return !good;
}
