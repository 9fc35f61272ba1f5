if NODE
libnode_a_SOURCES += \
    runtime/enr/recovery/driver.c \
    runtime/enr/recovery/plan.c runtime/enr/recovery/plan.h \
    runtime/enr/recovery/snapshots.c runtime/enr/recovery/snapshots.h
endif
