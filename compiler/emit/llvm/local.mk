# Sources of emit/llvm/: add each .c and .h here, sorted.
if LLVM
libdolc_sources += \
    compiler/emit/llvm/abi.c \
    compiler/emit/llvm/arith.c \
    compiler/emit/llvm/call.c \
    compiler/emit/llvm/check.c \
    compiler/emit/llvm/consts.c \
    compiler/emit/llvm/debug_info.c \
    compiler/emit/llvm/emit.c \
    compiler/emit/llvm/entry.c \
    compiler/emit/llvm/expr.c \
    compiler/emit/llvm/func.c \
    compiler/emit/llvm/helpers.c \
    compiler/emit/llvm/host.c \
    compiler/emit/llvm/laws.c \
    compiler/emit/llvm/library.c compiler/emit/llvm/library.h \
    compiler/emit/llvm/llvm.h \
    compiler/emit/llvm/object.c \
    compiler/emit/llvm/place.c \
    compiler/emit/llvm/prim.c \
    compiler/emit/llvm/stmt.c \
    compiler/emit/llvm/tables.c \
    compiler/emit/llvm/text.c \
    compiler/emit/llvm/types.c
endif
