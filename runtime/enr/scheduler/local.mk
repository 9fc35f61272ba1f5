if NODE
libnode_la_SOURCES += \
    runtime/enr/scheduler/driver.c \
    runtime/enr/scheduler/process.c runtime/enr/scheduler/process.h \
    runtime/enr/scheduler/sandbox.c runtime/enr/scheduler/sandbox.h
endif
