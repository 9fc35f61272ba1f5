# Unit tests: the local.mk of a source directory adds tests/DIRECTORY/test_X to unit_programs and
# sets its _SOURCES.
if CMOCKA
check_PROGRAMS += $(unit_programs)
endif
LDADD = libdolc-core.la $(CMOCKA_LIBS)

# There are many goldens and scripts, so the tarball contains the whole folder.
EXTRA_DIST += tests

# TESTS='compiler/run/text.dol compiler/fmt' selects tests; BLESS=1 rewrites their goldens; LONG=1
# adds all tests that are not SLOW; GATE=1 runs the share of .ci/run that belongs to this kind of build;
# SLOWEST=N lists the N tests that took longest.
run_tests = $(SHELL) $(top_srcdir)/tests/run.sh $(BLESS:1=--bless) $(LONG:1=--long) \
    $(GATE:1=--gate) $(SLOWEST:%=--slowest %)
test_programs = $(bin_PROGRAMS) $(check_PROGRAMS) $(test_helpers) $(fuzz_programs) tests/bench/evaluated \
    tests/bench/counted $(smith_programs) tests/compiler/explore/explore \
    tests/compiler/host/evaluated

# test_helpers are programs that scripts run. They are built with the tests, but are no tests.
EXTRA_PROGRAMS += $(test_helpers)

test-programs: $(test_programs)

# Compiling the playground takes a minute, so only LONG and SLOW runs test it. It is the same in
# all builds, so a sanitized build leaves it out.
tested_playground = $(if $(why_no_playground)$(filter -fsanitize=address,$(DOLC_CFLAGS)),,\
    playground/index.html)

check-local: $(test_programs) $(if $(LONG)$(GATE),$(tested_playground))
	@$(run_tests) $(TESTS)

# Runs every test. After an interruption or a failure, RESUME=1 runs only those that have not passed.
check-all: all
	@$(MAKE) $(AM_MAKEFLAGS) --no-print-directory test-programs $(bench_programs) $(tested_playground)
	@$(run_tests) --slow --journal check-all.journal $(RESUME:1=--resume) $(TESTS)

clean-tests:
	rm -rf test-logs test-times.tsv test-skipped.tsv check-all.journal
clean-local: clean-tests

# --- measurements: every script of tests/bench/ gets the build and the source directory
bench_programs = tests/bench/ageing tests/bench/bench_frontend tests/bench/counted \
    tests/bench/evaluated tests/bench/traffic
EXTRA_PROGRAMS += $(bench_programs)
tests_bench_ageing_SOURCES = tests/bench/ageing.c
tests_bench_ageing_CPPFLAGS = $(enr_cppflags)
tests_bench_ageing_LDADD = $(sim_libs)
$(tests_bench_ageing_OBJECTS): | enr.gen/stamp
tests_bench_traffic_SOURCES = tests/bench/traffic.c
tests_bench_traffic_CPPFLAGS = $(enr_cppflags)
tests_bench_traffic_LDADD = $(sim_libs)
$(tests_bench_traffic_OBJECTS): | enr.gen/stamp
tests_bench_bench_frontend_SOURCES = tests/bench/frontend.c
tests_bench_counted_SOURCES = tests/bench/local/counted.c
tests_bench_evaluated_SOURCES = tests/bench/growth/evaluated.c

bench: all $(bench_programs) $(test_helpers)
	@failed=; for script in $(top_srcdir)/tests/bench/*.sh; do \
	    $(SHELL) $$script "$(abs_top_builddir)" "$(abs_top_srcdir)" || failed="$$failed $${script##*/}"; \
	done; test -z "$$failed" || { echo "FAILED:$$failed"; exit 1; }


# --- fuzzing: ./configure CC=clang --enable-fuzzers --enable-asan --enable-ubsan --disable-shared.
# Without --enable-fuzzers the same targets only replay files.
fuzz_programs = tests/fuzz/fuzz_lexer tests/fuzz/fuzz_parser tests/fuzz/fuzz_fmt \
    tests/fuzz/fuzz_check \
    tests/fuzz/fuzz_eval tests/fuzz/fuzz_data tests/fuzz/fuzz_breaking tests/fuzz/fuzz_unpack
EXTRA_PROGRAMS += $(fuzz_programs)
FUZZ_SECONDS = 600
if FUZZERS
fuzz_main = tests/fuzz/fuzz.h
fuzz_ldflags = $(AM_LDFLAGS) -fsanitize=fuzzer
else
fuzz_main = tests/fuzz/fuzz.h tests/fuzz/replay.c
fuzz_ldflags = $(AM_LDFLAGS)
endif
tests_fuzz_fuzz_lexer_SOURCES = tests/fuzz/fuzz_lexer.c $(fuzz_main)
tests_fuzz_fuzz_lexer_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_parser_SOURCES = tests/fuzz/fuzz_parser.c $(fuzz_main)
tests_fuzz_fuzz_parser_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_fmt_SOURCES = tests/fuzz/fuzz_fmt.c $(fuzz_main)
tests_fuzz_fuzz_fmt_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_check_SOURCES = tests/fuzz/fuzz_check.c $(fuzz_main)
tests_fuzz_fuzz_check_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_eval_SOURCES = tests/fuzz/fuzz_eval.c $(fuzz_main)
tests_fuzz_fuzz_eval_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_data_SOURCES = tests/fuzz/fuzz_data.c $(fuzz_main)
tests_fuzz_fuzz_data_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_breaking_SOURCES = tests/fuzz/fuzz_breaking.c $(fuzz_main)
tests_fuzz_fuzz_breaking_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_unpack_SOURCES = tests/fuzz/fuzz_unpack.c $(fuzz_main)
tests_fuzz_fuzz_unpack_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_unpack_LDADD = libdol.la libutil-core.la
if NODE
fuzz_programs += tests/fuzz/fuzz_link tests/fuzz/fuzz_live tests/fuzz/fuzz_node
tests_fuzz_fuzz_link_SOURCES = tests/fuzz/fuzz_link.c $(test_hosts) $(fuzz_main)
tests_fuzz_fuzz_link_CPPFLAGS = $(enr_cppflags)
tests_fuzz_fuzz_link_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_link_LDADD = $(node_libs)
fuzz_node_program = enr
$(tests_fuzz_fuzz_link_OBJECTS): | enr.gen/stamp
tests_fuzz_fuzz_live_SOURCES = tests/fuzz/fuzz_live.c $(fuzz_main)
tests_fuzz_fuzz_live_CPPFLAGS = $(enr_cppflags)
tests_fuzz_fuzz_live_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_live_LDADD = $(node_libs)
tests_fuzz_fuzz_node_SOURCES = tests/fuzz/fuzz_node.c $(fuzz_main)
tests_fuzz_fuzz_node_CPPFLAGS = $(enr_cppflags)
tests_fuzz_fuzz_node_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_node_LDADD = $(node_libs)
$(tests_fuzz_fuzz_live_OBJECTS) $(tests_fuzz_fuzz_node_OBJECTS): | enr.gen/stamp
endif
if GATEWAY
fuzz_programs += tests/fuzz/fuzz_body tests/fuzz/fuzz_events tests/fuzz/fuzz_gguf
tests_fuzz_fuzz_body_SOURCES = tests/fuzz/fuzz_body.c $(fuzz_main)
tests_fuzz_fuzz_body_CPPFLAGS = $(enr_cppflags)
tests_fuzz_fuzz_body_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_body_LDADD = $(node_libs)
$(tests_fuzz_fuzz_body_OBJECTS): | enr.gen/stamp
tests_fuzz_fuzz_events_SOURCES = tests/fuzz/fuzz_events.c $(fuzz_main)
tests_fuzz_fuzz_events_CPPFLAGS = $(enr_cppflags)
tests_fuzz_fuzz_events_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_events_LDADD = $(node_libs)
$(tests_fuzz_fuzz_events_OBJECTS): | enr.gen/stamp
tests_fuzz_fuzz_gguf_SOURCES = tests/fuzz/fuzz_gguf.c $(fuzz_main)
tests_fuzz_fuzz_gguf_CPPFLAGS = $(enr_cppflags)
tests_fuzz_fuzz_gguf_LDFLAGS = $(fuzz_ldflags)
tests_fuzz_fuzz_gguf_LDADD = $(node_libs)
$(tests_fuzz_fuzz_gguf_OBJECTS): | enr.gen/stamp
endif

# Generated files may be missing unless "make all" was run before.
fuzz fuzz-coverage: $(BUILT_SOURCES) $(fuzz_node_program)

fuzz: $(fuzz_programs)
	@$(SHELL) $(top_srcdir)/tests/fuzz/fuzz.sh "$(abs_top_srcdir)" $(FUZZ_SECONDS) $(fuzz_programs)

# Measures the coverage of the corpora: ./configure --enable-gcov --disable-shared CFLAGS=-O0
fuzz-coverage: $(fuzz_programs)
	@$(SHELL) $(top_srcdir)/tests/fuzz/coverage.sh "$(abs_top_srcdir)" $(fuzz_programs)

EXTRA_PROGRAMS += tests/compiler/host/evaluated
tests_compiler_host_evaluated_SOURCES = tests/compiler/host/evaluated.c

# --- random programs in every executor, until it is stopped or has run SMITH_COUNT programs
smith_programs = tests/compiler/smith/evaluate
EXTRA_PROGRAMS += $(smith_programs)
tests_compiler_smith_evaluate_SOURCES = tests/compiler/smith/evaluate.c \
    tests/compiler/smith/coverage.c tests/compiler/smith/coverage.h
SMITH_COUNT = 0
SMITH_OPTIONS =

smith: dolc libdol.la $(smith_programs)
	@python3 $(top_srcdir)/tests/compiler/smith/smith.py --build "$(abs_top_builddir)" \
	    --count $(SMITH_COUNT) $(SMITH_OPTIONS)

# --- line coverage of compiler/: ./configure --enable-gcov --disable-shared CFLAGS=-O0
coverage: check
	@$(SHELL) $(top_srcdir)/tests/harness/coverage.sh "$(abs_top_srcdir)"

# Applies .clang-format to all hand-written C.
format:
	@srcdir="$(abs_top_srcdir)" $(SHELL) $(top_srcdir)/tests/tidy/clang_format.sh --write

CLEANFILES += $(EXTRA_PROGRAMS)
.PHONY: clean-tests test-programs format check-all bench fuzz fuzz-coverage smith coverage

# --- the consensus engine in a simulated world with faults; arguments select longer runs or
# measurements
if CONSENSUS
check_PROGRAMS += tests/runtime/enr/consensus/consensus
tests_runtime_enr_consensus_consensus_SOURCES = tests/runtime/enr/consensus/bench.c tests/runtime/enr/consensus/consensus.c \
    tests/runtime/enr/consensus/stories.c tests/runtime/enr/consensus/world.c tests/runtime/enr/consensus/world.h
tests_runtime_enr_consensus_consensus_LDADD = $(ENGINE_LIBS)
endif
