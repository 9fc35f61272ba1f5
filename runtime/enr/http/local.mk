if NODE
libnode_a_SOURCES += \
    runtime/enr/http/listen.c \
    runtime/enr/http/metrics.c runtime/enr/http/metrics.h \
    runtime/enr/http/response.c \
    runtime/enr/http/router.c \
    runtime/enr/http/server.c runtime/enr/http/server.h runtime/enr/http/server_internal.h

unit_programs += tests/runtime/enr/http/server
tests_runtime_enr_http_server_SOURCES = tests/runtime/enr/http/server.c
tests_runtime_enr_http_server_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_http_server_LDADD = $(node_libs) $(CMOCKA_LIBS)
endif
