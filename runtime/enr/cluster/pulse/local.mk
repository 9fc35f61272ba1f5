if NODE
libnode_a_SOURCES += runtime/enr/cluster/pulse/driver.c
endif

unit_programs += tests/runtime/enr/pulse/simulated
tests_runtime_enr_pulse_simulated_SOURCES = tests/runtime/enr/pulse/simulated.c
tests_runtime_enr_pulse_simulated_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_pulse_simulated_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_pulse_simulated_OBJECTS)
