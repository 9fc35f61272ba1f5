# Sources of emit/wasm/: add each .c and .h here, sorted.
if BINARYEN
libdolc_sources += \
    compiler/emit/wasm/api.c compiler/emit/wasm/api.h \
    compiler/emit/wasm/arith.c compiler/emit/wasm/binaryen.c compiler/emit/wasm/binaryen.h \
    compiler/emit/wasm/call.c compiler/emit/wasm/check.c compiler/emit/wasm/consts.c \
    compiler/emit/wasm/data.c compiler/emit/wasm/dts.c compiler/emit/wasm/dts_types.c \
    compiler/emit/wasm/expr.c compiler/emit/wasm/func.c \
    compiler/emit/wasm/js.h compiler/emit/wasm/js_names.c \
    compiler/emit/wasm/host.c compiler/emit/wasm/invoke.c compiler/emit/wasm/laws.c \
    compiler/emit/wasm/layout.c compiler/emit/wasm/layout_json.c \
    compiler/emit/wasm/module.c compiler/emit/wasm/optimize.c compiler/emit/wasm/package.c compiler/emit/wasm/place.c compiler/emit/wasm/prim.c \
    compiler/emit/wasm/result.c compiler/emit/wasm/runtime.c compiler/emit/wasm/runtime_bytes.h compiler/emit/wasm/sections.c \
    compiler/emit/wasm/stack.c compiler/emit/wasm/stmt.c compiler/emit/wasm/trim.c \
    compiler/emit/wasm/types.c compiler/emit/wasm/wasm.h compiler/emit/wasm/wit.c
BUILT_SOURCES += compiler/emit/wasm/runtime_bytes.h compiler/emit/wasm/js_files.h \
    compiler/emit/wasm/dts_files.h
CLEANFILES += compiler/emit/wasm/js_files.h compiler/emit/wasm/dts_files.h
unit_programs += tests/compiler/emit/wasm/test_wasm
tests_compiler_emit_wasm_test_wasm_SOURCES = tests/compiler/emit/wasm/test_wasm.c
endif
wasm_js_runtime = \
    compiler/emit/wasm/js/call.js compiler/emit/wasm/js/dates.js compiler/emit/wasm/js/errors.js \
    compiler/emit/wasm/js/hints.js compiler/emit/wasm/js/hosts.js compiler/emit/wasm/js/instance.js \
    compiler/emit/wasm/js/load.js compiler/emit/wasm/js/memory.js compiler/emit/wasm/js/objects.js \
    compiler/emit/wasm/js/read.js compiler/emit/wasm/js/schema.js compiler/emit/wasm/js/types.js \
    compiler/emit/wasm/js/write.js
EXTRA_DIST += $(wasm_js_runtime) compiler/emit/wasm/js/common.d.ts

# The files that --emit js and --emit dts copy are built in.
compiler/emit/wasm/js_files.h: compiler/emit/package/embed.sh $(wasm_js_runtime)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SHELL) $(top_srcdir)/compiler/emit/package/embed.sh \
	    js_files $(top_srcdir) $(wasm_js_runtime) >$@.tmp && mv $@.tmp $@
compiler/emit/wasm/dts_files.h: compiler/emit/package/embed.sh compiler/emit/wasm/js/common.d.ts
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SHELL) $(top_srcdir)/compiler/emit/package/embed.sh \
	    dts_files $(top_srcdir) compiler/emit/wasm/js/common.d.ts >$@.tmp && mv $@.tmp $@
