if NODE
if SPIRITS
libnode_a_SOURCES += \
    runtime/enr/spirits/driver.c \
    runtime/enr/spirits/filters.c \
    runtime/enr/spirits/imports.c \
    runtime/enr/spirits/inner.h \
    runtime/enr/spirits/notes.c \
    runtime/enr/spirits/outbound.c \
    runtime/enr/spirits/registry.c \
    runtime/enr/spirits/replication.c \
    runtime/enr/spirits/routes.c \
    runtime/enr/spirits/runs.c \
    runtime/enr/spirits/storage.c \
    runtime/enr/spirits/hosted.c \
    runtime/enr/spirits/webhooks.c
else
libnode_a_SOURCES += runtime/enr/spirits/disabled.c
endif
endif

if CONSENSUS
unit_programs += tests/runtime/enr/spirits/simulated
tests_runtime_enr_spirits_simulated_SOURCES = tests/runtime/enr/spirits/simulated.c
tests_runtime_enr_spirits_simulated_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_spirits_simulated_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_spirits_simulated_OBJECTS)
endif
