if NODE
libnode_a_SOURCES += \
    runtime/enr/gateway/keys/credential.c \
    runtime/enr/gateway/keys/driver.c \
    runtime/enr/gateway/keys/inner.h \
    runtime/enr/gateway/keys/keys.h \
    runtime/enr/gateway/keys/macaroon.c \
    runtime/enr/gateway/keys/macaroon.h \
    runtime/enr/gateway/keys/routes.c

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
