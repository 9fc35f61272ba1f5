interpreter_sources = runtime/enr/platform/worker/Cargo.toml runtime/enr/platform/worker/Cargo.lock \
    runtime/enr/platform/worker/engine.rs
EXTRA_DIST += $(interpreter_sources)

# The runtimes of the sanitizers need system calls and address space that the sandbox denies.
confined_cflags = $(filter-out -fsanitize%,$(AM_CFLAGS))
confined_ldflags = $(filter-out -fsanitize%,$(DOLC_LDFLAGS))

if WORKER
bin_PROGRAMS += enr-worker
enr_worker_SOURCES = \
    runtime/enr/base/common/bytes.c \
    runtime/util/arena.c runtime/util/json.c runtime/util/num.c runtime/util/pages.c \
    runtime/util/utf8.c runtime/util/vec.c \
    runtime/enr/base/common/span.c \
    runtime/enr/platform/sandbox/frame.c \
    runtime/enr/base/os/linux/confine.c runtime/enr/base/os/confine.h \
    runtime/enr/platform/worker/engine.h \
    runtime/enr/platform/worker/inner.h \
    runtime/enr/platform/worker/load.c \
    runtime/enr/platform/worker/main.c \
    runtime/enr/platform/worker/run.c
enr_worker_CPPFLAGS = $(enr_cppflags)
enr_worker_CFLAGS = $(confined_cflags)
enr_worker_LDFLAGS = $(confined_ldflags) -Wl,--gc-sections
enr_worker_LDADD = runtime/enr/platform/worker/libinterpreter.a $(engine_needs)
EXTRA_enr_DEPENDENCIES = enr-worker$(EXEEXT)

test_helpers += tests/runtime/enr/spirits/escape
tests_runtime_enr_spirits_escape_SOURCES = tests/runtime/enr/spirits/escape.c \
    runtime/enr/base/os/linux/confine.c
tests_runtime_enr_spirits_escape_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_spirits_escape_CFLAGS = $(confined_cflags)
tests_runtime_enr_spirits_escape_LDFLAGS = $(confined_ldflags)
tests_runtime_enr_spirits_escape_LDADD =
endif

runtime/enr/platform/worker/libinterpreter.a: $(interpreter_sources)
	$(cargo_build)
CLEANFILES += runtime/enr/platform/worker/libinterpreter.a
