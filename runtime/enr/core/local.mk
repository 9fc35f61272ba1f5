libsim_a_SOURCES += \
    runtime/enr/core/authorization.c runtime/enr/core/authorization.h \
    runtime/enr/core/format.c runtime/enr/core/format.h \
    runtime/enr/core/history.c runtime/enr/core/history.def \
    runtime/enr/core/upgrade.c runtime/enr/core/upgrade.h \
    runtime/enr/core/json.c runtime/enr/core/json.h \
    runtime/enr/core/gossip.c \
    runtime/enr/core/channels.c runtime/enr/core/channels.h runtime/enr/core/subsystems.def \
    runtime/enr/core/effects.c runtime/enr/core/inner.h runtime/enr/core/signatures.c \
    runtime/enr/core/snapshots.c runtime/enr/core/snapshots.h \
    runtime/enr/core/group.c runtime/enr/core/group.h \
    runtime/enr/core/core.c runtime/enr/core/core.h \
    runtime/enr/core/entry_cache.c runtime/enr/core/entry_cache.h
if CONSENSUS
libsim_a_SOURCES += \
    runtime/enr/core/restart.c runtime/enr/core/restart.h \
    runtime/enr/core/voter.c runtime/enr/core/voter.h
endif
if NODE
unit_programs += tests/runtime/enr/core/authorization
tests_runtime_enr_core_authorization_SOURCES = tests/runtime/enr/core/authorization.c
tests_runtime_enr_core_authorization_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_core_authorization_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_core_authorization_OBJECTS)
endif
