/* Decodes texts with libdol. MODULE is defined as the dol_Module that has their types.

   Each request on the standard input is a line "TYPE LENGTH", followed by that many bytes. Each
   answer is one line: {"value": …} as dol_encode writes it, or the result of dol_issues_json. */
#include <dol/dol.h>

#include <stdio.h>
#include <stdlib.h>

extern const dol_Module MODULE;

static void answer(dol_Context *ctx, const dol_Type *type, char *text, size_t len)
{
    void *value = malloc(type->size);
    dol_Issues issues;
    dol_String json;
    bool valid = dol_decode(ctx, type, (dol_String){text, len}, value, &issues);
    free(text); /* a sanitizer notices if the results still point into it */
    if (valid && dol_encode(ctx, type, value, &json, &issues)) {
        printf("{\"value\":%.*s}\n", (int)json.len, json.data);
    } else {
        json = dol_issues_json(ctx, &issues);
        printf("%s%.*s\n", valid ? "not encoded: " : "", (int)json.len, json.data);
    }
    free(value);
}

int main(void)
{
    const dol_Module *const modules[] = {&MODULE};
    dol_Context *ctx = dol_context_new(NULL);
    char name[100];
    size_t len;
    while (scanf("%99s %zu", name, &len) == 2 && getchar() == '\n') {
        const dol_Type *type = dol_find_type(modules, 1, name);
        char *text = malloc(len ? len : 1);
        if (!type || fread(text, 1, len, stdin) != len)
            abort();
        answer(ctx, type, text, len);
        dol_context_reset(ctx);
    }
    dol_context_free(ctx);
    return 0;
}
