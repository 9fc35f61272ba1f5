# The Rust code, with the interfaces of consensus.h, crypto.h and mdns.h. Programs that use it are
# inside "if CONSENSUS" and link $(ENGINE_LIBS).
engine_sources = runtime/enr/base/engines/Cargo.toml runtime/enr/base/engines/Cargo.lock \
    runtime/enr/base/engines/lib.rs $(consensus_sources) $(crypto_sources) \
    runtime/enr/base/mdns/Cargo.toml runtime/enr/base/mdns/lib.rs
EXTRA_DIST += runtime/enr/rustfmt.toml runtime/enr/base/engines/.cargo/audit.toml \
    runtime/enr/base/consensus/consensus.h runtime/enr/base/mdns/mdns.h \
    runtime/enr/base/crypto/crypto.h $(engine_sources)

if CONSENSUS
engine_needs = -lpthread -ldl -lm
engine_library = runtime/enr/base/engines/libengines.a
ENGINE_LIBS = $(engine_library) $(engine_needs)
endif

# cargo uses all cores by itself. configure has downloaded the crates. If CARGO_TARGET_DIR is set,
# builds that run one after the other can share the results of cargo in that directory. CC and
# CFLAGS are unset because aws-lc would otherwise be recompiled for each such build. aws-lc
# takes its entropy from the kernel, as libsodium does. Its default source, CPU jitter, would delay
# every start.
cargo_build = $(AM_V_GEN)$(MKDIR_P) $(@D) && unset CC CFLAGS && \
    target=$${CARGO_TARGET_DIR:-$(abs_builddir)/runtime/enr/base/engines/cargo} && \
    AWS_LC_SYS_NO_JITTER_ENTROPY=1 MAKEFLAGS= \
    $(CARGO) build --quiet --release --locked --offline --target-dir "$$target" \
        $(addprefix --target=,$(CARGO_BUILD_TARGET)) \
        --manifest-path $(srcdir)/$(@D)/Cargo.toml && \
    cp "$$target/$(CARGO_BUILD_TARGET)/release/$(@F)" $@
runtime/enr/base/engines/libengines.a: $(engine_sources)
	$(cargo_build)
CLEANFILES += runtime/enr/base/engines/libengines.a

clean-local: clean-engines
clean-engines:
	rm -rf runtime/enr/base/engines/cargo
.PHONY: clean-engines
