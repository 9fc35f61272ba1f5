if NODE
libnode_a_SOURCES += \
    runtime/enr/keys/credential.c \
    runtime/enr/keys/driver.c \
    runtime/enr/keys/inner.h \
    runtime/enr/keys/keys.h \
    runtime/enr/keys/macaroon.c \
    runtime/enr/keys/macaroon.h \
    runtime/enr/keys/routes.c

unit_programs += tests/runtime/enr/keys/macaroon
tests_runtime_enr_keys_macaroon_SOURCES = tests/runtime/enr/keys/macaroon.c
tests_runtime_enr_keys_macaroon_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_keys_macaroon_LDADD = $(node_libs) $(CMOCKA_LIBS)
endif

unit_programs += tests/runtime/enr/keys/gossip
tests_runtime_enr_keys_gossip_SOURCES = tests/runtime/enr/keys/gossip.c
tests_runtime_enr_keys_gossip_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_keys_gossip_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_keys_gossip_OBJECTS)
