if NODE
if GATEWAY
libnode_a_SOURCES += \
    runtime/enr/platform/sandbox/frame.c \
    runtime/enr/platform/sandbox/frame.h \
    runtime/enr/platform/sandbox/host_calls.def \
    runtime/enr/platform/sandbox/package.c \
    runtime/enr/platform/sandbox/package.h \
    runtime/enr/platform/sandbox/pool.c \
    runtime/enr/platform/sandbox/pool.h
endif
endif
