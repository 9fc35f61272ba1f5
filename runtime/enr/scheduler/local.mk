if NODE
libnode_a_SOURCES += \
    runtime/enr/scheduler/approvals.c \
    runtime/enr/scheduler/driver.c \
    runtime/enr/scheduler/inner.h \
    runtime/enr/scheduler/supervise.c
endif
