if NODE
libnode_la_SOURCES += \
    runtime/enr/scheduler/driver.c \
    runtime/enr/scheduler/process.c runtime/enr/scheduler/process.h
endif
