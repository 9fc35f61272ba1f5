# sockets.c is a part of libenr-http.la, and confine.c of enr-worker.
libsim_a_SOURCES += runtime/enr/os/files.c runtime/enr/os/files.h
enr_SOURCES += runtime/enr/os/memory.c runtime/enr/os/memory.h
if NODE
libnode_a_SOURCES += \
    runtime/enr/os/clock.c runtime/enr/os/clock.h \
    runtime/enr/os/hardware.c runtime/enr/os/hardware.h \
    runtime/enr/os/process.c runtime/enr/os/process.h \
    runtime/enr/os/resources.c runtime/enr/os/resources.h \
    runtime/enr/os/sandbox.c runtime/enr/os/sandbox.h \
    runtime/enr/os/watchdog.c runtime/enr/os/watchdog.h

unit_programs += tests/runtime/enr/os/hardware
tests_runtime_enr_os_hardware_SOURCES = tests/runtime/enr/os/hardware.c
tests_runtime_enr_os_hardware_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_os_hardware_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_os_hardware_OBJECTS)
unit_programs += tests/runtime/enr/os/resources
tests_runtime_enr_os_resources_SOURCES = tests/runtime/enr/os/resources.c
tests_runtime_enr_os_resources_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_os_resources_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_os_resources_OBJECTS)
endif
