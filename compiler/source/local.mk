libdolc_sources += \
    compiler/source/confine.c compiler/source/confine.h \
    compiler/source/diag.c compiler/source/diag.def compiler/source/diag.h \
    compiler/source/elsewhere.c compiler/source/elsewhere.def compiler/source/elsewhere.h \
    compiler/source/session.c compiler/source/session.h \
    compiler/source/source.c compiler/source/source.h

unit_programs += tests/compiler/source/test_source
tests_compiler_source_test_source_SOURCES = tests/compiler/source/test_source.c
