#include "enr/cli/table.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum { MAX_COLUMNS = 12, MAX_FORMATTED_BYTES = 1000 };

typedef struct Column {
    char heading[48];
    size_t width; /* in characters; 0 if the column is omitted */
    bool is_right, is_optional;
} Column;

enr_Table enr_table(const char *headings)
{
    return (enr_Table){.headings = headings};
}

void enr_cellf(enr_Table *table, const char *format, ...)
{
    char text[MAX_FORMATTED_BYTES];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof text, format, args);
    va_end(args);
    enr_cell(table, text);
}

void enr_cell(enr_Table *table, const char *text)
{
    out_bytes(&table->cells, text, strlen(text) + 1);
}

void enr_number_cell(enr_Table *table, bool is_shown, uint64_t number)
{
    if (is_shown)
        out_printf(&table->cells, "%" PRIu64, number);
    enr_cell(table, "");
}

void enr_text_cell(enr_Table *table, dol_String text)
{
    enr_list_cell(table, (dol_List_String){&text, text.len > 0, 0}, "");
}

void enr_list_cell(enr_Table *table, dol_List_String strings, const char *if_empty)
{
    for (uint32_t i = 0; i < strings.len; i++)
        out_printf(&table->cells, "%s%.*s", i ? ", " : "", (int)strings.data[i].len,
                   strings.data[i].len ? strings.data[i].data : "");
    enr_cell(table, strings.len ? "" : if_empty);
}

static size_t width_of(const char *text)
{
    size_t width = 0;
    for (; *text; text++)
        width += (*text & 0xC0) != 0x80;
    return width;
}

/* Returns the number of columns. */
static size_t measure(const enr_Table *table, Column columns[MAX_COLUMNS])
{
    size_t count = 0, i = 0;
    for (const char *at = table->headings; *at; at += strcspn(at, "|"), at += *at == '|') {
        assert(count < MAX_COLUMNS);
        Column *c = &columns[count++];
        *c = (Column){.is_right = *at == '>', .is_optional = at[strcspn(at, "?|")] == '?'};
        snprintf(c->heading, sizeof c->heading, "%.*s", (int)strcspn(at + c->is_right, "?|"),
                 at + c->is_right);
    }
    const char *end = table->cells.data + table->cells.len;
    for (const char *cell = table->cells.data; cell < end; cell += strlen(cell) + 1, i++) {
        Column *c = &columns[i % count];
        size_t width = width_of(cell) > strlen(c->heading) ? width_of(cell) : strlen(c->heading);
        if ((*cell || !c->is_optional) && width > c->width)
            c->width = width;
    }
    assert(i % count == 0);
    return count;
}

/* `*owed` is the padding that is printed only if more text follows. */
static void print_cell(const Column *c, const char *text, size_t *owed)
{
    if (!c->width)
        return;
    size_t padding = c->width - width_of(text);
    printf("%*s%s", (int)(*owed + (c->is_right ? padding : 0)), "", text);
    *owed = 2 + (c->is_right ? 0 : padding);
}

void enr_print_table(enr_Table *table)
{
    Column columns[MAX_COLUMNS];
    if (!table->cells.len)
        return;
    size_t count = measure(table, columns), owed = 0;
    for (size_t i = 0; i < count; i++)
        print_cell(&columns[i], columns[i].heading, &owed);
    putchar('\n');
    for (const char *cell = table->cells.data; cell < table->cells.data + table->cells.len;) {
        owed = 0;
        for (size_t i = 0; i < count; i++, cell += strlen(cell) + 1)
            print_cell(&columns[i], *cell ? cell : "-", &owed);
        putchar('\n');
    }
    out_free(&table->cells);
}
