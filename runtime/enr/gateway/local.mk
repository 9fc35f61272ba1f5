enr_SOURCES += \
    runtime/enr/gateway/rule.h
if NODE
enr_SOURCES += \
    runtime/enr/gateway/seal.c runtime/enr/gateway/seal.h
endif
if GATEWAY
enr_SOURCES += \
    runtime/enr/gateway/attempt.c \
    runtime/enr/gateway/billing.c \
    runtime/enr/gateway/cache.c \
    runtime/enr/gateway/exo.c \
    runtime/enr/gateway/gateway.c runtime/enr/gateway/gateway.h \
    runtime/enr/gateway/inner.h \
    runtime/enr/gateway/provider.c \
    runtime/enr/gateway/request.c \
    runtime/enr/gateway/resume.c \
    runtime/enr/gateway/server.c \
    runtime/enr/gateway/status.c \
    runtime/enr/gateway/transfer.c
endif
