if NODE
libnode_la_SOURCES += \
    runtime/enr/config/config.c runtime/enr/config/config.h
endif
