if NODE
libnode_la_SOURCES += \
    runtime/enr/fleet/chains.c \
    runtime/enr/fleet/driver.c \
    runtime/enr/fleet/inner.h \
    runtime/enr/fleet/observe.c \
    runtime/enr/fleet/routes.c
endif
