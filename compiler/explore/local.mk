# Sources of explore/: add each .c and .h here, sorted.
libdolc_sources += \
    compiler/explore/arguments.c \
    compiler/explore/bounds.c compiler/explore/bounds.h \
    compiler/explore/domains.c \
    compiler/explore/encoding.c compiler/explore/encoding.h \
    compiler/explore/executor.c compiler/explore/executor.h \
    compiler/explore/explore.h \
    compiler/explore/model.c compiler/explore/model.h \
    compiler/explore/search.c \
    compiler/explore/states.c compiler/explore/states.h

EXTRA_PROGRAMS += tests/compiler/explore/explore
tests_compiler_explore_explore_SOURCES = tests/compiler/explore/explore.c
tests_compiler_explore_explore_LDADD = libdolc-core.la
