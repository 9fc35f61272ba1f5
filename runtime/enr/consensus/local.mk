# The consensus engine, with the interface of consensus.h. Programs that use it are inside "if
# CONSENSUS" and link $(CONSENSUS_LIBS).
consensus_sources = \
    runtime/enr/consensus/Cargo.toml runtime/enr/consensus/Cargo.lock \
    runtime/enr/consensus/src/change.rs runtime/enr/consensus/src/codec.rs \
    runtime/enr/consensus/src/journal.rs runtime/enr/consensus/src/lib.rs \
    runtime/enr/consensus/src/member.rs runtime/enr/consensus/src/store.rs
EXTRA_DIST += runtime/enr/consensus/consensus.h runtime/enr/consensus/rustfmt.toml $(consensus_sources)

if CONSENSUS
consensus_needs = -lpthread -ldl -lm
consensus_library = runtime/enr/consensus/libconsensus.a
CONSENSUS_LIBS = $(consensus_library) $(consensus_needs)
endif

# cargo uses all cores by itself. configure has downloaded the crates. If CARGO_TARGET_DIR is set,
# builds that run one after the other can share the results of cargo in that directory.
runtime/enr/consensus/libconsensus.a: $(consensus_sources)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && \
	    target=$${CARGO_TARGET_DIR:-$(abs_builddir)/runtime/enr/consensus/cargo} && \
	    MAKEFLAGS= $(CARGO) build --quiet --release --locked --offline --target-dir "$$target" \
	        --manifest-path $(srcdir)/runtime/enr/consensus/Cargo.toml && \
	    cp "$$target/release/libconsensus.a" $@
CLEANFILES += runtime/enr/consensus/libconsensus.a

clean-local: clean-consensus
clean-consensus:
	rm -rf runtime/enr/consensus/cargo
.PHONY: clean-consensus
