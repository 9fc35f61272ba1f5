#include "source/elsewhere.h"

#include <stddef.h>
#include <string.h>

enum {
    FILE = ELSEWHERE_FILE,
    BODY = ELSEWHERE_BODY,
    BLOCK = ELSEWHERE_BLOCK,
    ARMS = ELSEWHERE_ARMS,
    PARAMS = ELSEWHERE_PARAMS,
    CALL = ELSEWHERE_CALL,
    ROUND = ELSEWHERE_ROUND,
    SQUARE = ELSEWHERE_SQUARE,
    RECORD = ELSEWHERE_RECORD,
    ANY = ELSEWHERE_ANY,
    DECLARATION = ELSEWHERE_DECLARATION,
    MEMBER = ELSEWHERE_MEMBER,
    CHARACTER = ELSEWHERE_CHARACTER,
    TYPE = ELSEWHERE_TYPE,
    FUNCTION = ELSEWHERE_FUNCTION,
    METHOD = ELSEWHERE_METHOD,
    NAME = ELSEWHERE_NAME,
    MACRO = ELSEWHERE_MACRO,
    STATIC = ELSEWHERE_STATIC,
    ATTRIBUTE = ELSEWHERE_ATTRIBUTE,
    MODULE = ELSEWHERE_MODULE
};

static const Elsewhere rows[] = {
#define ELSEWHERE(where, written, instead, message) {where, written, instead, message},
#include "source/elsewhere.def"
#undef ELSEWHERE
};

const Elsewhere *elsewhere_next(const Elsewhere *row)
{
    row = row ? row + 1 : rows;
    return row < rows + sizeof rows / sizeof *rows ? row : NULL;
}

const Elsewhere *elsewhere_word(const Elsewhere *row, ElsewherePlace where, const char *word)
{
    while ((row = elsewhere_next(row)))
        if (row->where == where && strcmp(row->written, word) == 0)
            return row;
    return NULL;
}
