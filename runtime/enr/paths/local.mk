if NODE
libnode_la_SOURCES += \
    runtime/enr/paths/addresses.c \
    runtime/enr/paths/driver.c \
    runtime/enr/paths/inner.h \
    runtime/enr/paths/probes.c \
    runtime/enr/paths/relay.c
endif
