if NODE
libnode_a_SOURCES += \
    runtime/enr/identity/actions.c runtime/enr/identity/actions.h \
    runtime/enr/identity/carriers.c runtime/enr/identity/carriers.h \
    runtime/enr/identity/core_signatures.c runtime/enr/identity/core_signatures.h \
    runtime/enr/identity/generation.c runtime/enr/identity/generation.h \
    runtime/enr/identity/invitations.c runtime/enr/identity/invitations.h \
    runtime/enr/identity/network.c runtime/enr/identity/network.h \
    runtime/enr/identity/records.c runtime/enr/identity/records.h \
    runtime/enr/identity/roster.c runtime/enr/identity/roster.h \
    runtime/enr/identity/statements.c runtime/enr/identity/statements.h \
    runtime/enr/identity/peers.c runtime/enr/identity/peers.h \
    runtime/enr/identity/rekey.c runtime/enr/identity/rekey.h \
    runtime/enr/identity/setup.c runtime/enr/identity/setup.h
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
