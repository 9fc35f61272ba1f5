if NODE
libnode_a_SOURCES += \
    runtime/enr/cluster/recovery/driver.c \
    runtime/enr/cluster/recovery/plan.c runtime/enr/cluster/recovery/plan.h \
    runtime/enr/cluster/recovery/snapshots.c runtime/enr/cluster/recovery/snapshots.h
endif
