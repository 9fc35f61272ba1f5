if NODE
libnode_a_SOURCES += \
    runtime/enr/cluster/paths/addresses.c \
    runtime/enr/cluster/paths/driver.c \
    runtime/enr/cluster/paths/inner.h \
    runtime/enr/cluster/paths/probes.c \
    runtime/enr/cluster/paths/relay.c
unit_programs += tests/runtime/enr/paths/relay
tests_runtime_enr_paths_relay_SOURCES = tests/runtime/enr/paths/relay.c
tests_runtime_enr_paths_relay_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_paths_relay_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_paths_relay_OBJECTS)
endif
