/* Tests dol_validate and dol_encode on values that a host builds, and dol_decode without memory. */
#include "issues.h"

#include <stdio.h>
#include <stdlib.h>

static void check(const char *name, bool good)
{
    printf("%s %s\n", good ? "ok" : "not ok", name);
}

/* Checks that both functions refuse the value with issues at these pointers, each after a space. */
static void refused(dol_Context *ctx, const dol_Type *type, const void *value, const char *wanted)
{
    dol_Issues issues, again;
    dol_String text;
    char found[200] = "";
    bool valid = dol_validate(ctx, type, value, &issues);
    for (uint32_t i = 0; i < issues.count; i++) {
        dol_String p = issues.items[i].pointer;
        snprintf(found + strlen(found), sizeof found - strlen(found), " %.*s", (int)p.len, p.data);
        valid |= issues.items[i].line != 0;
    }
    valid |= dol_encode(ctx, type, value, &text, &again) || again.count != issues.count;
    if (strcmp(found, wanted) != 0)
        printf("found%s\n", found);
    check(wanted, !valid && strcmp(found, wanted) == 0);
}

static void decode(dol_Context *ctx, const dol_Type *type, const char *text, void *out)
{
    dol_Issues issues;
    if (!dol_decode(ctx, type, dol_str(text), out, &issues))
        abort();
}

static void paths(dol_Context *ctx)
{
    issues_Mixed m;
    decode(ctx, &issues_Mixed_type,
           "{\"byColor\":{\"Red\":\"abc\"},\"byNumber\":{\"-1\":{\"count\":1,\"cents\":1}},"
           "\"byLine\":[[{\"count\":1,\"cents\":1},\"abc\"]],\"twice\":{\"Some\":\"abc\"},"
           "\"answer\":{\"Err\":\"abc\"},\"value\":[1,\"abc\"],\"q\\\"\":1,\"more\":1}",
           &m);
    m.by_color.entries[0].value.value.len = 1;
    m.by_number.entries[0].value.count = 0;
    m.by_line.entries[0].key.count = 0;
    m.twice.value.value.value.len = 1;
    m.answer.value.as.error.value.len = 1;
    m.value.value.as.Many.data[1].as.Text.value.len = 1;
    m.any.value.value = dol_str("1,\"injected\":2");
    m.others.entries[0].key.value.len = 2;
    refused(ctx, &issues_Mixed_type, &m,
            " /byColor/Red /byNumber/-1/count /byLine/0/0/count /twice/Some /answer/Err /value/1"
            " /q\" /mo");

    decode(ctx, &issues_Mixed_type, "{\"more\":1}", &m);
    m.others.entries[0].key.value = dol_str("pair"); /* would be written twice */
    refused(ctx, &issues_Mixed_type, &m, " ");

    issues_Tree tree;
    decode(ctx, &issues_Tree_type,
           "{\"is\":\"Node\",\"kids\":[{\"is\":\"Item\",\"count\":1,\"cents\":1}]}", &tree);
    tree.as.Node.kids.data[0].as.Item.count = 0;
    refused(ctx, &issues_Tree_type, &tree, " /kids/0/count");
    refused(ctx, &issues_Sale_type, &(issues_Sale){{1, 0}}, " /ratio");
}

static void too_deep(dol_Context *ctx)
{
    enum { DEPTH = 2001 };
    issues_Value *v = calloc(DEPTH + 1, sizeof *v);
    for (int i = 0; i < DEPTH; i++) {
        v[i].tag = issues_Value_Many;
        v[i].as.Many.data = &v[i + 1];
        v[i].as.Many.len = 1;
    }
    dol_Issues issues;
    dol_String text;
    check("a value that is too deep is not encoded",
          !dol_encode(ctx, &issues_Value_type, v, &text, &issues) && issues.count == 1 &&
              issues.items->code == DOL_ISSUE_TRAP);
    free(v);
}

static void *take_limited(void *left, size_t size)
{
    return --*(int *)left < 0 ? NULL : malloc(size);
}

static void give_back(void *left, void *block, size_t size)
{
    (void)left;
    (void)size;
    free(block);
}

/* Makes each allocation fail in turn, also those for the traps of rules. */
static void without_memory(void)
{
    enum { ITEMS = 60 };
    char text[ITEMS * 16] = "";
    for (size_t i = 0, len = 0; i < ITEMS; i++)
        len += (size_t)snprintf(text + len, sizeof text - len, "%s\"a trap\"%s", i ? "," : "[",
                                i + 1 == ITEMS ? "]" : "");
    int failures = 0;
    bool good = true;
    for (bool done = false; !done && good; failures += !done) {
        int left = failures + 2; /* a context takes two allocations */
        dol_Context *ctx = dol_context_new(&(dol_Allocator){take_limited, give_back, &left});
        issues_Shouts shouts;
        dol_Issues issues;
        good = !dol_decode(ctx, &issues_Shouts_type, dol_str(text), &shouts, &issues);
        done = left >= 0;
        good &= done ? issues.count == ITEMS
                     : issues.count == 1 && issues.items->code == DOL_ISSUE_OUT_OF_MEMORY;
        dol_context_free(ctx);
    }
    check("out of memory is the only issue", good && failures > ITEMS);
}

int main(void)
{
    dol_Context *ctx = dol_context_new(NULL);
    paths(ctx);
    too_deep(ctx);
    dol_context_free(ctx);
    without_memory();
    return 0;
}
