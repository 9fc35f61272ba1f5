#include "emit/calls.h"

static const RuntimeCall calls[HP_COUNT] = {
    [HP_MUL_DIV_CEIL] = {CALL_VALUES, "dol_mul_div_ceil", CALL_CONTEXT | CALL_PLACE},
    [HP_MUL_DIV_ROUND] = {CALL_VALUES, "dol_mul_div_round", CALL_CONTEXT | CALL_PLACE},
    [HP_CHAR_CLASS] = {CALL_VALUES, "dol_char_class", 0},
    [HP_STR_CHAR_COUNT] = {CALL_VALUES, "dol_string_char_count", 0},
    [HP_STR_CONCAT] = {CALL_VALUES, "dol_string_concat", CALL_CONTEXT},
    [HP_STR_FIND] = {CALL_VALUES, "dol_string_find", 0},
    [HP_STR_STARTS] = {CALL_VALUES, "dol_string_starts", 0},
    [HP_STR_ENDS] = {CALL_VALUES, "dol_string_ends", 0},
    [HP_STR_SLICE] = {CALL_VALUES, "dol_string_slice", CALL_CONTEXT | CALL_PLACE},
    [HP_STR_SPLIT] = {CALL_VALUES, "dol_string_split", CALL_CONTEXT},
    [HP_STR_TRIM] = {CALL_VALUES, "dol_string_trim", 0},
    [HP_STR_LOWER] = {CALL_VALUES, "dol_string_lower", CALL_CONTEXT},
    [HP_STR_UPPER] = {CALL_VALUES, "dol_string_upper", CALL_CONTEXT},
    [HP_STR_REPLACE] = {CALL_VALUES, "dol_string_replace", CALL_CONTEXT},
    [HP_STR_REPEAT] = {CALL_VALUES, "dol_string_repeat", CALL_CONTEXT},
    [HP_STR_JOIN] = {CALL_VALUES, "dol_string_join", CALL_CONTEXT},
    [HP_JSON_COMPACT] = {CALL_VALUES, "dol_json_compact", CALL_CONTEXT},
    [HP_MAP_FIND] = {CALL_TYPED, "dol_map_find", CALL_CONTEXT},
    [HP_SET_FIND] = {CALL_TYPED, "dol_set_find", CALL_CONTEXT},
    [HP_SET_INSERT] = {CALL_TYPED, "dol_set_insert", CALL_CONTEXT},
    [HP_SET_REMOVE] = {CALL_TYPED, "dol_set_remove", CALL_CONTEXT},
    [HP_SET_SUBSET] = {CALL_TYPED, "dol_set_subset", 0},
    [HP_CHECK_LAWS] = {CALL_TYPED, "dol_check_laws", CALL_CONTEXT},
    [HP_SWAP_FLAG] = {CALL_VALUES, "dol_swap_flag", CALL_CONTEXT},
};

RuntimeCall runtime_call(HPrim op)
{
    return calls[op];
}
