if NODE
libnode_a_SOURCES += \
    runtime/enr/jobs/billing.c \
    runtime/enr/jobs/driver.c \
    runtime/enr/jobs/inner.h \
    runtime/enr/jobs/routes.c \
    runtime/enr/jobs/runs.c \
    runtime/enr/jobs/store.c
endif
