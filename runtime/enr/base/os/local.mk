# Every build has the files of this directory, one system.c, and the rest of linux/ or portable/.
# See docs/enr/design/architecture.md#platforms. linux/confine.c is a part of enr-worker.

# What the simulator and libenr need too. It depends on libc alone.
noinst_LTLIBRARIES += libenr-os.la
libenr_os_la_CPPFLAGS = $(enr_cppflags)
libenr_os_la_SOURCES = \
    runtime/enr/base/os/machine.h runtime/enr/base/os/system.h \
    runtime/enr/base/os/socket_owner.c runtime/enr/base/os/socket_owner.h \
    runtime/enr/base/os/sockets.c runtime/enr/base/os/sockets.h
if DARWIN
libenr_os_la_SOURCES += runtime/enr/base/os/darwin/system.c
else
libenr_os_la_SOURCES += runtime/enr/base/os/linux/system.c
endif
if PORTABLE_OS
libenr_os_la_SOURCES += runtime/enr/base/os/portable/descriptors.c
else
libenr_os_la_SOURCES += runtime/enr/base/os/linux/descriptors.c
endif

libsim_a_SOURCES += runtime/enr/base/os/files.c runtime/enr/base/os/files.h
enr_SOURCES += runtime/enr/base/os/memory.c runtime/enr/base/os/memory.h
if NODE
libnode_a_SOURCES += \
    runtime/enr/base/os/cgroup.h \
    runtime/enr/base/os/clock.c runtime/enr/base/os/clock.h \
    runtime/enr/base/os/wake.c runtime/enr/base/os/wake.h \
    runtime/enr/base/os/hardware.c runtime/enr/base/os/hardware.h \
    runtime/enr/base/os/process.c runtime/enr/base/os/process.h \
    runtime/enr/base/os/resources.c runtime/enr/base/os/resources.h \
    runtime/enr/base/os/sandbox.c runtime/enr/base/os/sandbox.h \
    runtime/enr/base/os/watchdog.c runtime/enr/base/os/watchdog.h
if PORTABLE_OS
libnode_a_SOURCES += runtime/enr/base/os/portable/process.c
else
libnode_a_SOURCES += \
    runtime/enr/base/os/linux/cgroup.c runtime/enr/base/os/linux/landlock.c \
    runtime/enr/base/os/linux/process.c runtime/enr/base/os/linux/sandbox.c \
    runtime/enr/base/os/linux/sandbox_steps.h runtime/enr/base/os/linux/seccomp.h \
    runtime/enr/base/os/linux/syscall_filter.c
endif

# enr as --enable-portable-os would build it, so that every build tests that code. These objects take
# the place of Linux's in the archives.
if !PORTABLE_OS
test_helpers += tests/runtime/enr/os/enr-portable
tests_runtime_enr_os_enr_portable_SOURCES = \
    runtime/enr/base/os/portable/descriptors.c runtime/enr/base/os/portable/process.c \
    runtime/enr/base/os/wake.c runtime/enr/platform/http/watch_select.c
tests_runtime_enr_os_enr_portable_CPPFLAGS = $(enr_cppflags) -DENR_PORTABLE_OS
tests_runtime_enr_os_enr_portable_LDADD = $(enr_OBJECTS) $(enr_LDADD)
tests_runtime_enr_os_enr_portable_DEPENDENCIES = $(enr_OBJECTS) $(enr_DEPENDENCIES)
enr_objects += $(tests_runtime_enr_os_enr_portable_OBJECTS)
endif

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
