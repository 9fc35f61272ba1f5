if NODE
libnode_la_SOURCES += \
    runtime/enr/common/bytes.c runtime/enr/common/bytes.h
endif
