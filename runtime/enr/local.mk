# enr, the cluster daemon. The local.mk of each directory adds its sources to one of three lists:
#
#   libsim_a_SOURCES    the core and the simulator, which need only libdol
#   libnode_a_SOURCES   the daemon, which also needs the libraries that configure looks for
#   enr_SOURCES         the command line
enr_cppflags = -Ienr.gen -I$(top_srcdir)/runtime -D_GNU_SOURCE -DENR_VERSION='"$(PACKAGE_VERSION)"'
if CONSENSUS
enr_cppflags += -DSIM_CONSENSUS
endif
if NODE
enr_cppflags += -DENR_NODE
endif
if NATS
enr_cppflags += -DENR_NATS
endif
if SPIRITS
enr_cppflags += -DENR_SPIRITS
endif
if GATEWAY
enr_cppflags += -DENR_GATEWAY
endif
if CHAT
enr_cppflags += -DENR_CHAT
endif
if PORTABLE_OS
enr_cppflags += -DENR_PORTABLE_OS
else
if NODE
enr_cppflags += -DENR_MACHINES
endif
endif
if QR
enr_cppflags += -DENR_QR
endif

# The recipe for a header that embeds its prerequisites: page.html becomes the array page_html.
enr_embed = $(MKDIR_P) $(@D) && for file in $^; do \
	    echo "static const unsigned char `basename $$file | tr . _`[] = {" && \
	    od -An -v -tu1 $$file | sed 's/^ *//; s/  */,/g; s/$$/,/' && echo "};" || exit 1; \
	done >$@.tmp && mv $@.tmp $@

noinst_LIBRARIES = libsim.a
libsim_a_SOURCES =
libsim_a_CPPFLAGS = $(enr_cppflags)
sim_libs = libsim.a libenr-os.la enr.gen/libspecs.a libdol-core.la $(ENGINE_LIBS) -lm

if NODE
noinst_LIBRARIES += libnode.a
libnode_a_SOURCES =
libnode_a_CPPFLAGS = $(enr_cppflags)
node_libs = libnode.a libenr-http.la libutil-core.la $(sim_libs) $(NODE_LIBS) $(GATEWAY_LIBS)
else
node_libs = libenr-http.la libutil-core.la $(sim_libs)
endif

bin_PROGRAMS += enr
enr_SOURCES =
enr_CPPFLAGS = $(enr_cppflags) -DENR_DATADIR='"$(pkgdatadir)"' -DENR_INCLUDEDIR='"$(includedir)"' \
    -DENR_LIBDIR='"$(pkglibdir)"'
enr_LDADD = $(node_libs) $(QR_LIBS)
enr_DEPENDENCIES = $(filter-out -%,$(enr_LDADD))
# A user's compiled scenarios and routing rules call the functions of libdol in this program.
enr_LDFLAGS = $(AM_LDFLAGS) -export-dynamic

# Objects that include generated headers.
enr_objects = $(libsim_a_OBJECTS) $(libnode_a_OBJECTS) $(enr_OBJECTS)

include runtime/enr/base/common/local.mk
include runtime/enr/base/os/local.mk
include runtime/enr/platform/config/local.mk
include runtime/enr/base/consensus/local.mk
include runtime/enr/base/crypto/local.mk
include runtime/enr/base/engines/local.mk
include runtime/enr/core/local.mk
include runtime/enr/dev/sim/local.mk
include runtime/enr/platform/net/local.mk
include runtime/enr/platform/http/local.mk
include runtime/enr/platform/identity/local.mk
include runtime/enr/platform/storage/local.mk
include runtime/enr/platform/tlog/local.mk
include runtime/enr/node/local.mk
include runtime/enr/host/local.mk
include runtime/enr/node/api/local.mk
include runtime/enr/cluster/paths/local.mk
include runtime/enr/cluster/recovery/local.mk
include runtime/enr/workloads/scheduler/local.mk
include runtime/enr/platform/blobs/local.mk
include runtime/enr/platform/sandbox/local.mk
include runtime/enr/platform/worker/local.mk
include runtime/enr/gateway/keys/local.mk
include runtime/enr/files/local.mk
include runtime/enr/gateway/local.mk
include runtime/enr/workloads/inference/local.mk
include runtime/enr/memory/local.mk
include runtime/enr/cluster/pulse/local.mk
include runtime/enr/cluster/access/local.mk
include runtime/enr/cluster/vote/local.mk
include runtime/enr/gateway/federation/local.mk
include runtime/enr/workloads/spirits/local.mk
include runtime/enr/workloads/jobs/local.mk
include runtime/enr/workloads/fleet/local.mk
include runtime/enr/dev/kernel/local.mk
include runtime/enr/dev/shim/local.mk
include runtime/enr/dev/chaos/local.mk
include runtime/enr/client/local.mk
include runtime/enr/cli/local.mk
include runtime/enr/packaging/local.mk

# After the first build, the compiler's dependency files say which headers each object includes.
$(enr_objects): | enr.gen/stamp

# The modules whose functions the C code calls.
enr_modules = node/node mesh/channel mesh/messages ledger/messages economy/messages economy/settlements \
    ledger/region_size mesh/authorization mesh/formats mesh/clocks mesh/wall_clock node/streams \
    node/api node/reads node/status node/settings chaos/audit chaos/engine chaos/runner chaos/scenarios \
    mesh/records recovery/merge recovery/snapshot \
    gateway/balancer gateway/breaker gateway/estimate gateway/openai gateway/presence \
    gateway/billing gateway/catalog gateway/config gateway/health gateway/rates gateway/sharing \
    gateway/answer gateway/capabilities gateway/chat gateway/context gateway/filters gateway/messages \
    gateway/ollama_chat gateway/responses gateway/ollama gateway/oracle gateway/retry gateway/status \
    logs/audit logs/lifecycle logs/policy logs/retention mesh/voter_policy node/access node/vote \
    gateway/history node/client_budgets spirits/config spirits/schedule paths/doctor \
    fleet/hub inference/commands inference/devices inference/head inference/supervision \
    keys/alerts keys/authority keys/capability keys/caveats keys/registry keys/status keys/usage \
    federation/directory federation/protocol federation/registry federation/status \
    files/registry files/status files/view \
    jobs/config jobs/owner jobs/protocol jobs/record jobs/status node/workload node/budget \
    fleet/chain fleet/changes fleet/desired fleet/machine fleet/manifest fleet/model fleet/status \
    scheduler/approvals scheduler/config scheduler/status \
    enr/host enr/leases spirits/patterns spirits/timetable \
    node/entropy node/senses spirits/manifest spirits/placement spirits/status spirits/storage \
    spirits/replication memory/texts spirits/budget \
    memory/api memory/notes memory/replica memory/search pulse/health \
    trust/actions trust/delegation trust/roster trust/statements

# dolc writes one C file and one header for each module. It does not rewrite files whose content is
# unchanged, so a stamp file records the last run.
enr.gen/stamp: $(build_dolc) $(top_srcdir)/runtime/enr/local.mk \
    $(wildcard $(top_srcdir)/specs/*/*.dol $(top_srcdir)/stdlib/*.dol)
	$(AM_V_GEN)$(build_dolc) compile $(enr_modules:%=$(srcdir)/specs/%.dol) \
	    $(srcdir)/specs/*/subsystem.dol -I $(srcdir)/specs --target c --deps -o enr.gen && touch $@

# The files of dolc's last run. The empty recipe makes make look at their times again.
enr_generated := $(filter enr.gen/%,$(subst :, ,$(shell cat enr.gen/dolc.d 2>/dev/null)))
$(enr_generated): enr.gen/stamp ;
enr.gen/stamp: $(if $(filter-out $(wildcard $(enr_generated)),$(enr_generated)),enr-regenerate)

# Only dolc knows which modules are imported, so a second make reads the list after dolc has run.
enr.gen/libspecs.a: enr.gen/stamp
	@$(MAKE) $(AM_MAKEFLAGS) --no-print-directory --old-file=$< enr-specs
specs_objects = $(patsubst %.c,%.o,$(filter %.c,$(enr_generated)))
enr-specs: $(specs_objects)
	$(AM_V_AR)rm -f enr.gen/libspecs.a && $(AR) qcs enr.gen/libspecs.a $^
enr.gen/%.o: enr.gen/%.c
	$(AM_V_CC)$(CC) -Ienr.gen -I$(top_srcdir)/runtime $(CPPFLAGS) $(AM_CFLAGS) $(CFLAGS) \
	    -MMD -MP -c -o $@ $<
-include $(wildcard $(specs_objects:.o=.d))

.PHONY: enr-regenerate enr-specs
