libdolc_sources += \
    compiler/emit/rust/api.c compiler/emit/rust/crate.c compiler/emit/rust/exports.c \
    compiler/emit/rust/functions.c compiler/emit/rust/host.c compiler/emit/rust/marshal.c \
    compiler/emit/rust/names.c compiler/emit/rust/rust.h compiler/emit/rust/symbols.c \
    compiler/emit/rust/text.c compiler/emit/rust/types.c
rust_top_files = runtime/rust/build.rs
rust_c_files = runtime/rust/glue.h
rust_dol_files = \
    runtime/rust/dol/call.rs runtime/rust/dol/context.rs runtime/rust/dol/data.rs \
    runtime/rust/dol/error.rs runtime/rust/dol/ffi.rs runtime/rust/dol/macros.rs \
    runtime/rust/dol/mod.rs runtime/rust/dol/serde_read.rs runtime/rust/dol/serde_write.rs \
    runtime/rust/dol/system.rs runtime/rust/dol/value.rs
BUILT_SOURCES += compiler/emit/rust/support_files.h
CLEANFILES += compiler/emit/rust/support_files.h
EXTRA_DIST += $(rust_top_files) $(rust_c_files) $(rust_dol_files) runtime/rust/rustfmt.toml

# The files that are the same in every crate are built in.
compiler/emit/rust/support_files.h: compiler/emit/package/embed.sh $(rust_top_files) \
    $(rust_c_files) $(rust_dol_files)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && embed=$(top_srcdir)/compiler/emit/package/embed.sh && { \
	    $(SHELL) $$embed rust_top_files $(top_srcdir) $(rust_top_files) && \
	    $(SHELL) $$embed rust_c_files $(top_srcdir) $(rust_c_files) && \
	    $(SHELL) $$embed rust_dol_files $(top_srcdir) $(rust_dol_files); } >$@.tmp && mv $@.tmp $@
