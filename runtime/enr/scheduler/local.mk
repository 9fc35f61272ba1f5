if NODE
libnode_a_SOURCES += \
    runtime/enr/scheduler/approvals.c \
    runtime/enr/scheduler/driver.c \
    runtime/enr/scheduler/inner.h \
    runtime/enr/scheduler/process.c runtime/enr/scheduler/process.h \
    runtime/enr/scheduler/sandbox.c runtime/enr/scheduler/sandbox.h \
    runtime/enr/scheduler/supervise.c \
    runtime/enr/scheduler/watchdog.c runtime/enr/scheduler/watchdog.h
endif
