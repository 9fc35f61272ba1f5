libdolc_sources += \
    compiler/driver/allow.c \
    compiler/driver/api.c compiler/driver/api.h compiler/driver/api_check.c \
    compiler/driver/api_validate.c include/dolc.h \
    compiler/driver/check_again.c compiler/driver/check_again.h \
    compiler/driver/check_data.c compiler/driver/check_data.h \
    compiler/driver/cmd_breaking.c \
    compiler/driver/cmd_check.c \
    compiler/driver/cmd_compile.c \
    compiler/driver/cmd_doc.c \
    compiler/driver/cmd_dump.c \
    compiler/driver/cmd_eval.c \
    compiler/driver/cmd_explain.c \
    compiler/driver/cmd_fix.c \
    compiler/driver/cmd_fmt.c \
    compiler/driver/cmd_import.c \
    compiler/driver/cmd_init.c \
    compiler/driver/cmd_migrate.c \
    compiler/driver/cmd_prove.c \
    compiler/driver/cmd_run.c \
    compiler/driver/cmd_test.c \
    compiler/driver/commands.def \
    compiler/driver/conformance.c compiler/driver/conformance.h \
    compiler/driver/diff.c compiler/driver/diff.h \
    compiler/driver/driver.c compiler/driver/driver.h \
    compiler/driver/emit_tests.c compiler/driver/emit_tests.h \
    compiler/driver/evaluate.c compiler/driver/evaluate.h \
    compiler/driver/explain.h \
    compiler/driver/fix.c compiler/driver/fix.h \
    compiler/driver/graphviz.c compiler/driver/graphviz.h \
    compiler/driver/input.c compiler/driver/input.h \
    compiler/driver/linker.c compiler/driver/linker.h \
    compiler/driver/mutate_tests.c compiler/driver/mutate_tests.h \
    compiler/driver/options.c compiler/driver/options.def compiler/driver/options.h \
    compiler/driver/output.c compiler/driver/output.h \
    compiler/driver/pipeline.c compiler/driver/pipeline.h \
    compiler/driver/pipeline_hir.c \
    compiler/driver/progress.c compiler/driver/progress.h \
    compiler/driver/project.c compiler/driver/project.h \
    compiler/driver/render.c compiler/driver/render.h \
    compiler/driver/render_edit.c \
    compiler/driver/render_json.c \
    compiler/driver/render_junit.c \
    compiler/driver/render_sarif.c \
    compiler/driver/render_snippet.c \
    compiler/driver/render_tests.c compiler/driver/render_tests.h \
    compiler/driver/render_text.c \
    compiler/driver/rewrite.c compiler/driver/rewrite.h \
    compiler/driver/save_tests.c compiler/driver/save_tests.h \
    compiler/driver/test_examples.c compiler/driver/test_examples.h \
    compiler/driver/timing.c

# The programs that `dolc test --emit` writes are built in.
test_templates = $(top_srcdir)/compiler/driver/templates/cmocka.txt \
    $(top_srcdir)/compiler/driver/templates/libfuzzer.txt
BUILT_SOURCES += compiler/driver/templates.h
CLEANFILES += compiler/driver/templates.h
EXTRA_DIST += compiler/driver/templates

compiler/driver/emit_tests.lo: compiler/driver/templates.h

compiler/driver/templates.h: $(test_templates)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && { \
	    echo "/* Made from templates/. */"; \
	    for kind in cmocka libfuzzer; do \
	        echo "static const unsigned char template_$$kind[] = {"; \
	        od -An -v -tu1 $(top_srcdir)/compiler/driver/templates/$$kind.txt | \
	            sed 's/^ *//; s/  */,/g; s/$$/,/'; \
	        echo "};"; \
	    done; } >$@.tmp && mv $@.tmp $@

# So are the replayers of `dolc test --emit traces`.
replayers = runtime/conformance/dol_traces.h runtime/conformance/dol_traces.mjs \
    runtime/conformance/dol_traces.py runtime/conformance/dol_traces.rs
BUILT_SOURCES += compiler/driver/replayers.h
CLEANFILES += compiler/driver/replayers.h
EXTRA_DIST += $(replayers)

compiler/driver/conformance.lo: compiler/driver/replayers.h

compiler/driver/replayers.h: compiler/emit/package/embed.sh $(replayers)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SHELL) $(top_srcdir)/compiler/emit/package/embed.sh \
	    replayers $(top_srcdir) $(replayers) >$@.tmp && mv $@.tmp $@

# The pages of docs/diagnostics/ are built in, for `dolc explain`.
diagnostic_pages = $(sort $(wildcard $(top_srcdir)/docs/diagnostics/*.md))
nodist_libdolc_core_la_SOURCES = compiler/driver/explain_data.c
CLEANFILES += compiler/driver/explain_data.c
EXTRA_DIST += compiler/driver/explain.awk docs/diagnostics

compiler/driver/explain_data.c: $(diagnostic_pages) $(top_srcdir)/compiler/driver/explain.awk
	$(AM_V_GEN)$(MKDIR_P) $(@D) && LC_ALL=C $(AWK) -f $(top_srcdir)/compiler/driver/explain.awk \
	    $(diagnostic_pages) </dev/null >$@.tmp && mv $@.tmp $@

unit_programs += tests/compiler/driver/test_render
tests_compiler_driver_test_render_SOURCES = tests/compiler/driver/test_render.c

unit_programs += tests/compiler/driver/test_diff
tests_compiler_driver_test_diff_SOURCES = tests/compiler/driver/test_diff.c

unit_programs += tests/compiler/driver/test_api
tests_compiler_driver_test_api_SOURCES = tests/compiler/driver/test_api.c
