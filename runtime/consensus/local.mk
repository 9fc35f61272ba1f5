# The consensus engine, with the interface of consensus.h. Programs that use it are inside "if
# CONSENSUS" and link $(CONSENSUS_LIBS).
consensus_sources = \
    runtime/consensus/Cargo.toml runtime/consensus/Cargo.lock \
    runtime/consensus/src/change.rs runtime/consensus/src/codec.rs \
    runtime/consensus/src/journal.rs runtime/consensus/src/lib.rs \
    runtime/consensus/src/member.rs runtime/consensus/src/store.rs
EXTRA_DIST += runtime/consensus/consensus.h runtime/consensus/rustfmt.toml $(consensus_sources)

if CONSENSUS
consensus_needs = -lpthread -ldl -lm
consensus_library = runtime/consensus/libconsensus.a
CONSENSUS_LIBS = $(consensus_library) $(consensus_needs)
endif

# cargo uses all cores by itself. configure has downloaded the crates. If CARGO_TARGET_DIR is set,
# builds that run one after the other can share the results of cargo in that directory. $1 holds
# extra options for rustc; the crates that the engine uses are compiled without them.
build_consensus = $(MKDIR_P) $(@D) && \
    target=$${CARGO_TARGET_DIR:-$(abs_builddir)/runtime/consensus/cargo} && \
    MAKEFLAGS= $(CARGO) rustc --quiet --release --locked --offline --target-dir "$$target" \
        --manifest-path $(srcdir)/runtime/consensus/Cargo.toml -- $1 && \
    cp "$$target/release/libconsensus.a" $@
runtime/consensus/libconsensus.a: $(consensus_sources)
	$(AM_V_GEN)$(call build_consensus)
CLEANFILES += runtime/consensus/libconsensus.a

clean-local: clean-consensus
clean-consensus:
	rm -rf runtime/consensus/cargo
.PHONY: clean-consensus
