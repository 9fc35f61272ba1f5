# The shim is a program to Automake, so that it is also built with --disable-shared. It is loaded
# into programs that have no sanitizer runtime, such as the shell.
if NODE
if !PORTABLE_OS
simulationdir = $(pkglibdir)
simulation_PROGRAMS = enr-shim.so
enr_shim_so_SOURCES = \
    runtime/enr/dev/shim/clock.c \
    runtime/enr/dev/shim/descriptors.c \
    runtime/enr/dev/shim/files.c \
    runtime/enr/dev/shim/machine.c \
    runtime/enr/dev/shim/shim.h \
    runtime/enr/dev/shim/sockets.c \
    runtime/enr/dev/shim/tasks.c
enr_shim_so_CPPFLAGS = -I$(top_srcdir)/runtime -D_GNU_SOURCE
enr_shim_so_CFLAGS = $(confined_cflags) -U_FORTIFY_SOURCE -fPIC
enr_shim_so_LDADD =
enr_shim_so_LINK = $(CCLD) $(enr_shim_so_CFLAGS) $(CFLAGS) $(confined_ldflags) $(LDFLAGS) -shared -o $@
endif
endif
