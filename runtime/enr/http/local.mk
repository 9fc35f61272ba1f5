if NODE
libnode_la_SOURCES += \
    runtime/enr/http/metrics.c runtime/enr/http/metrics.h \
    runtime/enr/http/response.c \
    runtime/enr/http/router.c \
    runtime/enr/http/server.c runtime/enr/http/server.h runtime/enr/http/server_internal.h
endif
