if NODE
libnode_a_SOURCES += \
    runtime/enr/workloads/fleet/chains.c \
    runtime/enr/workloads/fleet/driver.c \
    runtime/enr/workloads/fleet/inner.h \
    runtime/enr/workloads/fleet/observe.c \
    runtime/enr/workloads/fleet/routes.c
endif

unit_programs += tests/runtime/enr/fleet/simulated
tests_runtime_enr_fleet_simulated_SOURCES = tests/runtime/enr/fleet/simulated.c
tests_runtime_enr_fleet_simulated_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_fleet_simulated_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_fleet_simulated_OBJECTS)
