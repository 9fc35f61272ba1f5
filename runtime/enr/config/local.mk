if NODE
libnode_a_SOURCES += \
    runtime/enr/config/config.c runtime/enr/config/config.h
endif
