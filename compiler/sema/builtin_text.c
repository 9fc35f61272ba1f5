/* The reference documentation of built-in functions and methods, generated from builtin.def. Used
   by docs/dol/reference/builtins.md, `dolc explain` and editors. */
#include "sema/tools.h"

#include <string.h>

typedef struct Row {
    const char *receiver, *name, *signature, *text;
} Row;

static const Row rows[BI_COUNT] = {
    {"", "", "", ""},
#define BUILTIN(id, receiver, name, signature, text) {#receiver, name, signature, text},
#include "sema/builtin.def"
#undef BUILTIN
};

typedef struct Section {
    const char *receiver, *title, *note;
} Section;

static const Section sections[] = {
    {"Free", "Functions", "They are called by their names alone: `min(a, b)`."},
    {"Any", "Every value", "Systems are the exception: a system has only the methods it declares."},
    {"Static", "Types", "They are called on the type: `Int8::min_value()`, `Account::default()`."},
    {"Num", "Numbers", "A gene whose only field is a number also has these methods."},
    {"Number", "Integers and floats", ""},
    {"Int", "Integers",
     "`+ - *` and the other operators trap if the result does not fit. The `wrapping_`, "
     "`saturating_` and `checked_` methods do not."},
    {"Float", "Floats", ""},
    {"Char", "Char", "One character: a Unicode scalar value."},
    {"String", "String",
     "Immutable UTF-8. `len`, `find` and `slice` count **bytes**, not "
     "characters; `chars()` returns the characters."},
    {"Option", "Option", ""},
    {"Result", "Result", ""},
    {"List", "List",
     "Methods that return a list return a new one. These methods can also be called on a `Map`, "
     "which is then treated as a list of key-value pairs, and on a `Set`, which is treated as a "
     "list of its elements."},
    {"Map", "Map", "Ordered by key, whatever the order of insertion."},
    {"Set", "Set", "Ordered, whatever the order of insertion."},
};

const char *sema_builtin_text(Builtin b)
{
    return rows[b].text;
}

/* Writes the signature without the parts that only the checker needs: `!`, `mut` and the
   requirement at the end. */
static void put_signature(Out *o, const char *s)
{
    s += *s == '!';
    const char *arrow = strstr(s, "-> mut "), *last = strrchr(s, ' ') + 1;
    size_t len = strlen(s);
    if (*last >= 'a' && *last <= 'z' && strspn(last, "abcdefghijklmnopqrstuvwxyz") == strlen(last))
        len = (size_t)(last - s) - 1;
    if (arrow) {
        out_bytes(o, s, (size_t)(arrow - s) + 3);
        len -= (size_t)(arrow - s) + 7;
        s = arrow + 7;
    }
    out_bytes(o, s, len);
}

static void put_row(Out *o, const Row *r, bool with_type)
{
    out_str(o, "* `");
    if (with_type && strcmp(r->receiver, "Free") != 0)
        out_printf(o, "%s.", r->receiver);
    out_str(o, r->name);
    put_signature(o, r->signature);
    out_printf(o, "`: %s\n", r->text);
}

static void put_section(Out *o, const Section *s)
{
    out_printf(o, "## %s\n\n", s->title);
    if (*s->note)
        out_printf(o, "%s\n\n", s->note);
    for (uint32_t b = 1; b < BI_COUNT; b++)
        if (strcmp(rows[b].receiver, s->receiver) == 0)
            put_row(o, &rows[b], false);
}

static const Section *find_section(const char *what)
{
    for (size_t i = 0; i < sizeof sections / sizeof *sections; i++)
        if (strcmp(sections[i].title, what) == 0)
            return &sections[i];
    return NULL;
}

static void put_all(Out *o)
{
    out_str(o, "# What is built in\n\n"
               "Every module can use these functions and methods without importing them. In a "
               "signature, `Self` is the type of the value that a method is called on, and `T` "
               "is the type of its elements. The types `U` and `W` are inferred. To read this "
               "page in a terminal, pass a type or a method to `dolc explain`, as in `dolc "
               "explain String` or `dolc explain slice`.\n");
    for (size_t i = 0; i < sizeof sections / sizeof *sections; i++) {
        out_char(o, '\n');
        put_section(o, &sections[i]);
    }
}

bool sema_builtin_reference(Out *o, const char *what)
{
    const Section *s = find_section(what);
    if (strcmp(what, "builtins") == 0)
        put_all(o);
    else if (s)
        put_section(o, s);
    if (s || strcmp(what, "builtins") == 0)
        return true;
    const char *dot = strchr(what, '.'), *name = dot ? dot + 1 : what;
    size_t type = dot ? (size_t)(dot - what) : 0;
    bool found = false;
    for (uint32_t b = 1; b < BI_COUNT; b++) {
        bool fits = !dot || (strlen(rows[b].receiver) == type &&
                             strncmp(rows[b].receiver, what, type) == 0);
        if (!fits || strcmp(rows[b].name, name) != 0)
            continue;
        put_row(o, &rows[b], true);
        found = true;
    }
    return found;
}
