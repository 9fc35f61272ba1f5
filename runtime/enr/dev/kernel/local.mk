if NODE
if !PORTABLE_OS
libnode_a_SOURCES += \
    runtime/enr/dev/kernel/disk.c \
    runtime/enr/dev/kernel/inner.h \
    runtime/enr/dev/kernel/kernel.c runtime/enr/dev/kernel/kernel.h \
    runtime/enr/dev/kernel/network.c \
    runtime/enr/dev/kernel/world.h

unit_programs += tests/runtime/enr/kernel/machines
tests_runtime_enr_kernel_machines_SOURCES = tests/runtime/enr/kernel/machines.c
tests_runtime_enr_kernel_machines_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_kernel_machines_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_kernel_machines_OBJECTS)
test_helpers += tests/harness/lab/simulate
tests_harness_lab_simulate_SOURCES = tests/harness/lab/simulate.c
tests_harness_lab_simulate_CPPFLAGS = $(enr_cppflags)
tests_harness_lab_simulate_LDADD = $(node_libs)
enr_objects += $(tests_harness_lab_simulate_OBJECTS)
endif
endif
