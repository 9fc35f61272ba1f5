# Sources of breaking/: add each .c and .h here, sorted.
libdolc_sources += \
    compiler/breaking/accept.c \
    compiler/breaking/breaking.c compiler/breaking/breaking.h \
    compiler/breaking/change.def \
    compiler/breaking/conditions.c \
    compiler/breaking/enums.c \
    compiler/breaking/exposed.c \
    compiler/breaking/generics.c \
    compiler/breaking/hosts.c \
    compiler/breaking/implies.c \
    compiler/breaking/inner.h \
    compiler/breaking/meaning.c compiler/breaking/meaning.h \
    compiler/breaking/members.c \
    compiler/breaking/mean_call.c \
    compiler/breaking/mean_pattern.c \
    compiler/breaking/renames.c \
    compiler/breaking/report.c \
    compiler/breaking/rules.c \
    compiler/breaking/same.c \
    compiler/breaking/shape.c \
    compiler/breaking/term.c compiler/breaking/term.h \
    compiler/breaking/uses.c \
    compiler/breaking/values.c compiler/breaking/values.h \
    compiler/breaking/wire.c compiler/breaking/wire.h
