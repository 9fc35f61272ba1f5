if NODE
if GATEWAY
libnode_a_SOURCES += \
    runtime/enr/sandbox/frame.c \
    runtime/enr/sandbox/frame.h \
    runtime/enr/sandbox/host_calls.def \
    runtime/enr/sandbox/package.c \
    runtime/enr/sandbox/package.h \
    runtime/enr/sandbox/pool.c \
    runtime/enr/sandbox/pool.h
endif
endif
