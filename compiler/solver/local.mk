# Sources of solver/: add each .c and .h here, sorted.
libdolc_sources += \
    compiler/solver/formula.c compiler/solver/formula.h \
    compiler/solver/horn.c \
    compiler/solver/linear.c compiler/solver/linear.h \
    compiler/solver/slice.c compiler/solver/slice.h \
    compiler/solver/smt.c compiler/solver/smt.h \
    compiler/solver/smtlib.c compiler/solver/smtlib.h \
    compiler/solver/solve.c compiler/solver/solve.h \
    compiler/solver/wide.c compiler/solver/wide.h
