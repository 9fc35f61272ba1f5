# Sources of eval/: add each .c and .h here, sorted.
libdolc_sources += \
    compiler/eval/answers.c compiler/eval/answers.h \
    compiler/eval/arith.c \
    compiler/eval/check.c \
    compiler/eval/const_pass.c \
    compiler/eval/constants.c compiler/eval/constants.h \
    compiler/eval/domain.c compiler/eval/escape.c compiler/eval/eval.c compiler/eval/eval.h \
    compiler/eval/fast.c compiler/eval/fast.h \
    compiler/eval/interp.c compiler/eval/interp.h compiler/eval/reuse.c \
    compiler/eval/json.h compiler/eval/json_culprit.c \
    compiler/eval/json_error.c compiler/eval/json_read.c \
    compiler/eval/json_reader.h compiler/eval/json_scalar.c \
    compiler/eval/json_write.c \
    compiler/eval/laws.c \
    compiler/eval/memory.c compiler/eval/parts.c \
    compiler/eval/prims.c compiler/eval/prims_keyed.c compiler/eval/prims_list.c \
    compiler/eval/prims_number.c compiler/eval/prims_text.c \
    compiler/eval/sample.c compiler/eval/sample.h \
    compiler/eval/seq.c \
    compiler/eval/trap.c \
    compiler/eval/value.c compiler/eval/value.h

unit_programs += tests/compiler/eval/test_eval tests/compiler/eval/test_growth
tests_compiler_eval_test_eval_SOURCES = tests/compiler/eval/test_eval.c
tests_compiler_eval_test_growth_SOURCES = tests/compiler/eval/test_growth.c
