# Sources of jit/: add each .c and .h here, sorted.
libdolc_sources += \
    compiler/jit/caller.c compiler/jit/caller.h \
    compiler/jit/checker.c compiler/jit/checker.h \
    compiler/jit/engine.c compiler/jit/engine.h \
    compiler/jit/loader.c compiler/jit/loader.h \
    compiler/jit/runtime.c compiler/jit/runtime.def compiler/jit/runtime.h \
    compiler/jit/stepper.c compiler/jit/stepper.h

unit_programs += tests/compiler/jit/test_jit
tests_compiler_jit_test_jit_SOURCES = tests/compiler/jit/test_jit.c
