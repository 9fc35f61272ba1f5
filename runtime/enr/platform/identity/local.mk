if NODE
libnode_a_SOURCES += \
    runtime/enr/platform/identity/actions.c runtime/enr/platform/identity/actions.h \
    runtime/enr/platform/identity/carriers.c runtime/enr/platform/identity/carriers.h \
    runtime/enr/platform/identity/core_signatures.c runtime/enr/platform/identity/core_signatures.h \
    runtime/enr/platform/identity/generation.c runtime/enr/platform/identity/generation.h \
    runtime/enr/platform/identity/invitations.c runtime/enr/platform/identity/invitations.h \
    runtime/enr/platform/identity/network.c runtime/enr/platform/identity/network.h \
    runtime/enr/platform/identity/records.c runtime/enr/platform/identity/records.h \
    runtime/enr/platform/identity/roster.c runtime/enr/platform/identity/roster.h \
    runtime/enr/platform/identity/statements.c runtime/enr/platform/identity/statements.h \
    runtime/enr/platform/identity/peers.c runtime/enr/platform/identity/peers.h \
    runtime/enr/platform/identity/rekey.c runtime/enr/platform/identity/rekey.h \
    runtime/enr/platform/identity/setup.c runtime/enr/platform/identity/setup.h
endif

unit_programs += tests/runtime/enr/identity/peers
tests_runtime_enr_identity_peers_SOURCES = tests/runtime/enr/identity/peers.c
tests_runtime_enr_identity_peers_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_identity_peers_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_identity_peers_OBJECTS)
if NODE
unit_programs += tests/runtime/enr/identity/network
tests_runtime_enr_identity_network_SOURCES = tests/runtime/enr/identity/network.c
tests_runtime_enr_identity_network_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_identity_network_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_identity_network_OBJECTS)

unit_programs += tests/runtime/enr/identity/generation
tests_runtime_enr_identity_generation_SOURCES = tests/runtime/enr/identity/generation.c
tests_runtime_enr_identity_generation_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_identity_generation_LDADD = $(node_libs) $(CMOCKA_LIBS)
tests_runtime_enr_identity_generation_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=rename -Wl,--wrap=renameat
enr_objects += $(tests_runtime_enr_identity_generation_OBJECTS)
endif
