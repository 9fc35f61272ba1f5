# Sources of solver/: add each .c and .h here, sorted.
libdolc_sources += \
    compiler/solver/formula.c compiler/solver/formula.h \
    compiler/solver/linear.c compiler/solver/linear.h \
    compiler/solver/smt.c compiler/solver/smt.h \
    compiler/solver/solve.c compiler/solver/solve.h \
    compiler/solver/wide.c compiler/solver/wide.h
