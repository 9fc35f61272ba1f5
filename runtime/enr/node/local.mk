if NODE
libnode_a_SOURCES += \
    runtime/enr/node/authorize.c runtime/enr/node/authorize.h \
    runtime/enr/node/membership.c runtime/enr/node/membership.h \
    runtime/enr/node/admission.c runtime/enr/node/admission.h \
    runtime/enr/node/audit.c runtime/enr/node/audit.h \
    runtime/enr/node/replication.c runtime/enr/node/replication.h \
    runtime/enr/node/background_file.c runtime/enr/node/background_file.h \
    runtime/enr/node/bandwidth.c runtime/enr/node/bandwidth.h \
    runtime/enr/node/broadcast.c \
    runtime/enr/node/clock.c \
    runtime/enr/node/daily_root.c runtime/enr/node/daily_root.h \
    runtime/enr/node/duplicates.c runtime/enr/node/duplicates.h \
    runtime/enr/node/events.c \
    runtime/enr/node/generation.c runtime/enr/node/generation.h \
    runtime/enr/node/grants.c runtime/enr/node/grants.h \
    runtime/enr/node/host.c runtime/enr/node/host.h \
    runtime/enr/node/invite_code.c runtime/enr/node/invite_code.h \
    runtime/enr/node/links.c runtime/enr/node/links.h \
    runtime/enr/node/node.c runtime/enr/node/node.h \
    runtime/enr/node/payments.c \
    runtime/enr/node/raft.c \
    runtime/enr/node/receive.c \
    runtime/enr/node/roster_calls.c runtime/enr/node/roster_calls.h \
    runtime/enr/node/signatures.c runtime/enr/node/signatures.h \
    runtime/enr/node/drivers.def \
    runtime/enr/node/upkeep.c runtime/enr/node/upkeep.h \
    runtime/enr/node/upgrade.c runtime/enr/node/upgrade.h \
    runtime/enr/node/sockets.c runtime/enr/node/sockets.h

unit_programs += tests/runtime/enr/node/byzantine
tests_runtime_enr_node_byzantine_SOURCES = tests/runtime/enr/node/byzantine.c
tests_runtime_enr_node_byzantine_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_node_byzantine_LDADD = $(node_libs) $(CMOCKA_LIBS)
tests_runtime_enr_node_byzantine_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=consensus_propose
enr_objects += $(tests_runtime_enr_node_byzantine_OBJECTS)
unit_programs += tests/runtime/enr/upgrade/conversion
tests_runtime_enr_upgrade_conversion_SOURCES = tests/runtime/enr/upgrade/conversion.c
tests_runtime_enr_upgrade_conversion_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_upgrade_conversion_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_upgrade_conversion_OBJECTS)
unit_programs += tests/runtime/enr/upgrade/simulated
tests_runtime_enr_upgrade_simulated_SOURCES = tests/runtime/enr/upgrade/simulated.c
tests_runtime_enr_upgrade_simulated_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_upgrade_simulated_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_upgrade_simulated_OBJECTS)
test_helpers += tests/runtime/enr/upgrade/list_types
tests_runtime_enr_upgrade_list_types_SOURCES = tests/runtime/enr/upgrade/list_types.c
tests_runtime_enr_upgrade_list_types_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_upgrade_list_types_LDADD = $(node_libs)
enr_objects += $(tests_runtime_enr_upgrade_list_types_OBJECTS)
test_helpers += tests/runtime/enr/upgrade/next
tests_runtime_enr_upgrade_next_SOURCES = tests/runtime/enr/upgrade/next.c
tests_runtime_enr_upgrade_next_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_upgrade_next_LDADD = $(node_libs)
enr_objects += $(tests_runtime_enr_upgrade_next_OBJECTS)
unit_programs += tests/runtime/enr/node/member
tests_runtime_enr_node_member_SOURCES = tests/runtime/enr/node/member.c
tests_runtime_enr_node_member_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_node_member_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_node_member_OBJECTS)
unit_programs += tests/runtime/enr/node/node
tests_runtime_enr_node_node_SOURCES = tests/runtime/enr/node/node.c
tests_runtime_enr_node_node_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_node_node_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_node_node_OBJECTS)

# The hostile peer is not a test itself: the scripts of tests/runtime/enr/security/ run it.
test_helpers += tests/runtime/enr/security/peer/peer
tests_runtime_enr_security_peer_peer_SOURCES = \
    tests/runtime/enr/security/peer/main.c \
    tests/runtime/enr/security/peer/member.c \
    tests/runtime/enr/security/peer/peer.h \
    tests/runtime/enr/security/peer/tls.c \
    tests/runtime/enr/security/peer/values.c
tests_runtime_enr_security_peer_peer_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_security_peer_peer_LDADD = $(node_libs)
tests_runtime_enr_security_peer_peer_LDFLAGS = $(AM_LDFLAGS) \
    -Wl,--wrap=node_links_new -Wl,--wrap=node_send_frame
enr_objects += $(tests_runtime_enr_security_peer_peer_OBJECTS)
if NATS
libnode_a_SOURCES += \
    runtime/enr/node/nats_transport.c
endif
endif
