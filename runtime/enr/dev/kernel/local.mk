if NODE
libnode_a_SOURCES += \
    runtime/enr/dev/kernel/disk.c \
    runtime/enr/dev/kernel/inner.h \
    runtime/enr/dev/kernel/kernel.c runtime/enr/dev/kernel/kernel.h \
    runtime/enr/dev/kernel/network.c \
    runtime/enr/dev/kernel/world.h

test_helpers += tests/harness/lab/simulate
tests_harness_lab_simulate_SOURCES = tests/harness/lab/simulate.c
tests_harness_lab_simulate_CPPFLAGS = $(enr_cppflags)
tests_harness_lab_simulate_LDADD = $(node_libs)
enr_objects += $(tests_harness_lab_simulate_OBJECTS)
endif
