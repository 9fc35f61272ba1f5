/* Prints rows in aligned columns. */
#ifndef ENR_CLI_TABLE_H
#define ENR_CLI_TABLE_H

#include "util/out.h"

#include <dol/dol.h>

typedef struct enr_Table {
    const char *headings;
    Out cells; /* each ends with a NUL */
} enr_Table;

/* `headings` are separated by '|'. One that starts with '>' aligns its column on the right, and one
   that ends with '?' omits its column if all cells are empty. */
enr_Table enr_table(const char *headings);
/* Appends a cell; the rows follow each other. An empty cell is printed as "-". */
__attribute__((format(printf, 2, 3))) void enr_cellf(enr_Table *table, const char *format, ...);
void enr_cell(enr_Table *table, const char *text);
void enr_number_cell(enr_Table *table, bool is_shown, uint64_t number); /* or an empty cell */
void enr_text_cell(enr_Table *table, dol_String text);
/* Appends a cell with the strings, separated by commas, or else `if_empty`. */
void enr_list_cell(enr_Table *table, dol_List_String strings, const char *if_empty);
/* Prints the table on standard output, unless it has no rows, and frees it. */
void enr_print_table(enr_Table *table);

#endif
