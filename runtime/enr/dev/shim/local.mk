# The shim is also loaded into programs that have no sanitizer runtime, such as the shell.
if NODE
pkglib_LTLIBRARIES = enr-shim.la
enr_shim_la_SOURCES = \
    runtime/enr/dev/shim/clock.c \
    runtime/enr/dev/shim/descriptors.c \
    runtime/enr/dev/shim/files.c \
    runtime/enr/dev/shim/machine.c \
    runtime/enr/dev/shim/shim.h \
    runtime/enr/dev/shim/sockets.c \
    runtime/enr/dev/shim/tasks.c
enr_shim_la_CPPFLAGS = -I$(top_srcdir)/runtime -D_GNU_SOURCE
enr_shim_la_CFLAGS = $(confined_cflags) -U_FORTIFY_SOURCE
enr_shim_la_LDFLAGS = $(confined_ldflags) -module -avoid-version -shared
endif
