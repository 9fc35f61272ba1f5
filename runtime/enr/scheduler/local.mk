if NODE
libnode_la_SOURCES += \
    runtime/enr/scheduler/services.c
endif
