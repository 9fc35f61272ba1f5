# `make playground` writes playground/index.html: dolc compiled to WebAssembly, with an editor.
EXTRA_DIST += editors/playground

playground_replaced = compiler/emit/llvm/% compiler/emit/wasm/% compiler/lsp/% \
    compiler/eval/escape.c \
    runtime/dol/run.c runtime/util/load.c runtime/util/pages.c runtime/util/process.c \
    runtime/util/stack.c
playground_sources = $(filter-out $(playground_replaced),$(filter %.c,$(libdolc_sources) \
    $(nodist_libdolc_core_la_SOURCES) $(libdol_core_la_SOURCES) $(libutil_core_la_SOURCES))) \
    compiler/emit/wasm/api.c compiler/emit/wasm/dts.c compiler/emit/wasm/dts_types.c \
    compiler/emit/wasm/js_names.c editors/playground/wasi/typescript.c \
    compiler/driver/main.c editors/playground/wasi/escape.c editors/playground/wasi/libc.c \
    editors/playground/wasi/platform.c
playground_objects = $(playground_sources:%.c=playground/objects/%.o)

WASI_INCLUDEDIR = /usr/include/wasm32-wasi
PLAYGROUND_CFLAGS = -Oz
# Without -nostdlibinc, Debian's clang falls back on the headers of glibc. Without -ftls-model,
# clang 14 crashes on errno if bulk memory is enabled.
playground_flags = --target=wasm32-wasi -std=c11 -ffp-contract=off -mbulk-memory -msign-ext \
    -mnontrapping-fptoint -ftls-model=local-exec -Werror=implicit-function-declaration \
    -nostdlibinc -I$(top_srcdir)/editors/playground/wasi/include -isystem $(WASI_INCLUDEDIR) \
    -include missing.h -D_XOPEN_SOURCE=700 -DPACKAGE_VERSION='"$(PACKAGE_VERSION)"' \
    -DDOLC_DATADIR='"/dolc"' -DDOLC_LIBDIR='"/dolc"' \
    -Icompiler -I$(top_srcdir)/compiler -I$(top_srcdir)/include -I$(top_srcdir)/runtime

playground-tools:
	@test -z "$(why_no_playground)" || \
	    { echo "the playground is off$(why_no_playground), then run configure again" >&2; exit 1; }

playground/objects/%.o: %.c | playground-tools $(BUILT_SOURCES) compiler/emit/wasm/dts_files.h
	$(AM_V_CC)$(MKDIR_P) $(@D) && \
	    $(CLANG) $(playground_flags) $(PLAYGROUND_CFLAGS) -MMD -MP -c $< -o $@
-include $(wildcard $(playground_objects:.o=.d))

# The stack comes first, so that an overflow traps instead of overwriting data.
playground/dolc.wasm: $(playground_objects)
	$(AM_V_CCLD)$(CLANG) --target=wasm32-wasi -o $@ $(playground_objects) \
	    -Wl,--stack-first,-z,stack-size=16777216,--export-table,--strip-all

playground/index.html: playground/dolc.wasm $(top_srcdir)/editors/playground/bundle.sh \
    $(wildcard $(top_srcdir)/editors/playground/page/* $(top_srcdir)/stdlib/*.dol \
    $(top_srcdir)/editors/playground/examples/*)
	$(AM_V_GEN)$(SHELL) $(top_srcdir)/editors/playground/bundle.sh $(top_srcdir) \
	    playground/dolc.wasm $(PACKAGE_VERSION) $(JS_YAML) >$@.tmp && mv $@.tmp $@

playground: playground/index.html
	@echo "open $(abs_top_builddir)/playground/index.html in a browser"

clean-playground:
	rm -rf playground

.PHONY: clean-playground playground playground-tools
