if NODE
if SPIRITS
libnode_la_SOURCES += \
    runtime/enr/spirits/driver.c \
    runtime/enr/spirits/filters.c \
    runtime/enr/spirits/host.c \
    runtime/enr/spirits/inner.h \
    runtime/enr/spirits/outbound.c \
    runtime/enr/spirits/registry.c \
    runtime/enr/spirits/replication.c \
    runtime/enr/spirits/routes.c \
    runtime/enr/spirits/runs.c \
    runtime/enr/spirits/storage.c \
    runtime/enr/spirits/visits.c \
    runtime/enr/spirits/webhooks.c
else
libnode_la_SOURCES += runtime/enr/spirits/disabled.c
endif
endif
