libdolc_sources += \
    compiler/emit/schema/atoms.c compiler/emit/schema/collections.c \
    compiler/emit/schema/condition.c compiler/emit/schema/condition.h \
    compiler/emit/schema/definitions.c compiler/emit/schema/document.c \
    compiler/emit/schema/execute.c compiler/emit/schema/keywords.c compiler/emit/schema/node.c \
    compiler/emit/schema/node.h compiler/emit/schema/records.c compiler/emit/schema/rules.c \
    compiler/emit/schema/scalars.c compiler/emit/schema/schema.h compiler/emit/schema/strict.c \
    compiler/emit/schema/symbolic.c compiler/emit/schema/symbolic.h \
    compiler/emit/schema/variants.c compiler/emit/schema/verdict.c
