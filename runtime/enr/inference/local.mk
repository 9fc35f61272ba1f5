if NODE
libnode_la_SOURCES += \
    runtime/enr/inference/gguf.c runtime/enr/inference/gguf.h \
    runtime/enr/inference/inference.h
if GATEWAY
libnode_la_SOURCES += \
    runtime/enr/inference/head.c \
    runtime/enr/inference/inference.c \
    runtime/enr/inference/inner.h \
    runtime/enr/inference/program.c \
    runtime/enr/inference/relay.c \
    runtime/enr/inference/sockets.c \
    runtime/enr/inference/worker.c
else
libnode_la_SOURCES += runtime/enr/inference/disabled.c
endif
endif
