if NODE
libnode_a_SOURCES += \
    runtime/enr/platform/config/config.c runtime/enr/platform/config/config.h
endif
