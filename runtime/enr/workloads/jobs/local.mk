if NODE
libnode_a_SOURCES += \
    runtime/enr/workloads/jobs/billing.c \
    runtime/enr/workloads/jobs/driver.c \
    runtime/enr/workloads/jobs/inner.h \
    runtime/enr/workloads/jobs/routes.c \
    runtime/enr/workloads/jobs/runs.c \
    runtime/enr/workloads/jobs/store.c
endif
