if NODE
libnode_a_SOURCES += \
    runtime/enr/inference/gguf.c runtime/enr/inference/gguf.h \
    runtime/enr/inference/inference.h

unit_programs += tests/runtime/enr/inference/gguf
tests_runtime_enr_inference_gguf_SOURCES = tests/runtime/enr/inference/gguf.c
tests_runtime_enr_inference_gguf_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_inference_gguf_LDADD = $(node_libs) $(CMOCKA_LIBS)

if GATEWAY
libnode_a_SOURCES += \
    runtime/enr/inference/head.c \
    runtime/enr/inference/inference.c \
    runtime/enr/inference/inner.h \
    runtime/enr/inference/program.c \
    runtime/enr/inference/relay.c \
    runtime/enr/inference/sockets.c \
    runtime/enr/inference/worker.c
else
libnode_a_SOURCES += runtime/enr/inference/disabled.c
endif
endif
