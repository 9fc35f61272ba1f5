if NODE
libnode_a_SOURCES += \
    runtime/enr/platform/http/listen.c \
    runtime/enr/platform/http/metrics.c runtime/enr/platform/http/metrics.h \
    runtime/enr/platform/http/response.c \
    runtime/enr/platform/http/router.c \
    runtime/enr/platform/http/server.c runtime/enr/platform/http/server.h runtime/enr/platform/http/server_internal.h \
    runtime/enr/platform/http/tls.c
if PORTABLE_OS
libnode_a_SOURCES += runtime/enr/platform/http/watch_select.c
else
libnode_a_SOURCES += runtime/enr/platform/http/watch_epoll.c
endif

unit_programs += tests/runtime/enr/http/server
tests_runtime_enr_http_server_SOURCES = tests/runtime/enr/http/server.c
tests_runtime_enr_http_server_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_http_server_LDADD = $(node_libs) $(CMOCKA_LIBS)
endif
