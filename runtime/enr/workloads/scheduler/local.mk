if NODE
libnode_a_SOURCES += \
    runtime/enr/workloads/scheduler/approvals.c \
    runtime/enr/workloads/scheduler/driver.c \
    runtime/enr/workloads/scheduler/inner.h \
    runtime/enr/workloads/scheduler/supervise.c
endif
