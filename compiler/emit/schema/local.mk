libdolc_sources += \
    compiler/emit/schema/document.c compiler/emit/schema/print.c compiler/emit/schema/scalars.c \
    compiler/emit/schema/schema.h compiler/emit/schema/types.c
