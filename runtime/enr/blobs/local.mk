if NODE
libnode_a_SOURCES += \
    runtime/enr/blobs/store.c \
    runtime/enr/blobs/store.h
endif
