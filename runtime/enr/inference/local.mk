if NODE
libnode_la_SOURCES += \
    runtime/enr/inference/gguf.c runtime/enr/inference/gguf.h \
    runtime/enr/inference/inference.h
endif
