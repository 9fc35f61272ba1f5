enr_SOURCES += \
    runtime/enr/gateway/rule.h
if NODE
enr_SOURCES += \
    runtime/enr/gateway/seal.c runtime/enr/gateway/seal.h
endif
if GATEWAY
gateway_parsers = \
    runtime/enr/gateway/body.c runtime/enr/gateway/body.h \
    runtime/enr/gateway/events.c runtime/enr/gateway/events.h \
    runtime/enr/gateway/span.c runtime/enr/gateway/span.h \
    runtime/enr/gateway/text.c runtime/enr/gateway/text.h
enr_SOURCES += $(gateway_parsers) \
    runtime/enr/gateway/attempt.c \
    runtime/enr/gateway/billing.c \
    runtime/enr/gateway/cache.c \
    runtime/enr/gateway/exo.c \
    runtime/enr/gateway/feedback.c \
    runtime/enr/gateway/gateway.c runtime/enr/gateway/gateway.h \
    runtime/enr/gateway/inner.h \
    runtime/enr/gateway/provider.c \
    runtime/enr/gateway/request.c \
    runtime/enr/gateway/resume.c \
    runtime/enr/gateway/server.c \
    runtime/enr/gateway/status.c \
    runtime/enr/gateway/transfer.c

unit_programs += tests/runtime/enr/gateway/parsers
tests_runtime_enr_gateway_parsers_SOURCES = tests/runtime/enr/gateway/parsers.c $(gateway_parsers)
tests_runtime_enr_gateway_parsers_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_gateway_parsers_LDADD = $(node_libs) $(CMOCKA_LIBS)
endif
