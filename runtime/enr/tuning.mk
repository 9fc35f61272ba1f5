# Profile-guided optimisation of the node, libdol, the simulator and the consensus engine in enr.
# They are compiled with counters, a simulation runs, and they are compiled again. The results of
# enr stay the same. Tests that are programs of their own use the ordinary libraries, whose
# compilation shows the warnings.
tuning = enr.gen/tuning
tuned_sources = $(filter %.c,$(libdol_core_la_SOURCES) $(libsim_la_SOURCES)) enr.gen/mesh/node.c
counting_objects = $(patsubst %.c,$(tuning)/%.counting.o,$(tuned_sources))
enr_core = $(patsubst %.c,$(tuning)/%.tuned.o,$(tuned_sources)) $(tuned_consensus)
enr_LDFLAGS += -flto -flto-partition=one -w $(inlining)

# Most of the node's time goes to small functions of libdol that many places call.
inlining = --param inline-unit-growth=200 --param max-inline-insns-auto=80 \
    --param max-inline-insns-single=300 --param large-function-growth=400 \
    --param large-stack-frame-growth=4000
# Most loops of the node are short, so the optimisations that a profile turns on for them only make
# the code larger and slower. Most copies are too small for the string instructions of x86.
tuning_flags = -fno-unroll-loops -fno-peel-loops -fno-unswitch-loops -fno-tree-vectorize \
    -fno-tracer $(if $(filter x86_64,$(host_cpu)),-mstringop-strategy=libcall)
# With the same -dumpbase, the second compilation finds the counters of the first.
TUNE = $(MKDIR_P) $(@D) && $(CC) $(DEFS) $(libsim_la_CPPFLAGS) $(CPPFLAGS) $(AM_CFLAGS) $(CFLAGS) \
    $(tuning_flags) -fno-plt -w -dumpbase $(tuning)/$* -c -o $@ $<

$(tuning)/%.counting.o: %.c enr.gen/mesh/node.h $(dol_HEADERS) \
        $(filter %.h,$(libdol_core_la_SOURCES) $(libsim_la_SOURCES))
	$(AM_V_CC)$(TUNE) -fprofile-generate

# Without -fprofile-partial-training, gcc would optimise for size what the simulation does not run.
$(tuning)/%.tuned.o: %.c $(tuning)/stamp
	$(AM_V_CC)$(TUNE) -fprofile-use -fprofile-partial-training -flto $(inlining)

if TUNING_CONSENSUS
counting_consensus = $(tuning)/consensus.counting.a $(tuning)/profiler.a
tuned_consensus = $(tuning)/consensus.tuned.a
# Makes the linker include the code that writes Rust's counters.
counting_flags = -Wl,-u,__llvm_profile_runtime

# cargo writes each kind of the library to the same file, so they are built one after the other.
$(tuning)/consensus.counting.a: $(consensus_library)
	$(AM_V_GEN)$(call build_consensus,-Cprofile-generate)

# The code that writes the counters. The rustc of Debian does not put it into static libraries, and
# libtool knows an archive only by its name.
$(tuning)/profiler.a:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && cp $(RUST_PROFILER) $@

$(tuned_consensus): $(tuning)/stamp
	$(AM_V_GEN)$(LLVM_PROFDATA) merge -o $(tuning)/consensus.profdata $(tuning)/consensus.profraw
	@$(call build_consensus,-Cprofile-use=$(abs_builddir)/$(tuning)/consensus.profdata)
else
counting_consensus = $(consensus_library)
tuned_consensus = $(consensus_library)
endif

$(tuning)/enr: $(counting_objects) $(counting_consensus) \
        | $(enr_OBJECTS) $(enr_node) $(filter-out -%,$(enr_libs))
	$(AM_V_CCLD)$(enr_LINK) -fprofile-generate $(counting_flags) $(enr_OBJECTS) $(enr_node) \
	    $(counting_objects) $(counting_consensus) $(enr_libs) $(LIBS)

# The exit code 1 means that the network has a fault. The tests report that better than the build.
$(tuning)/stamp: $(tuning)/enr
	$(AM_V_GEN)find $(tuning) \( -name '*.gcda' -o -name '*.profraw' \) -exec rm {} +
	@LLVM_PROFILE_FILE=$(tuning)/consensus.profraw \
	    $(tuning)/enr sim --quiet --seed 2 --seconds 1800 --kill nexus@900 >/dev/null || test $$? = 1
	@touch $@

mostlyclean-local:
	rm -rf $(tuning)
