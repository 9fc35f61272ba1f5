if NODE
libnode_a_SOURCES += \
    runtime/enr/platform/blobs/store.c \
    runtime/enr/platform/blobs/store.h
endif
