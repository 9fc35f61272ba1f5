# enr: the network of specs/mesh in the simulator. The new dolc compiles the node from DOL to C.
bin_PROGRAMS += enr
noinst_LTLIBRARIES += libsim.la
libsim_la_SOURCES = runtime/mesh/entries.c runtime/mesh/entries.h \
    runtime/mesh/mesh.c runtime/mesh/mesh.h \
    runtime/sim/audit.c runtime/sim/events.c runtime/sim/faults.c runtime/sim/inner.h \
    runtime/sim/market.c \
    runtime/sim/network.c runtime/sim/sim.h runtime/sim/trade.c runtime/sim/world.c \
    runtime/sim/writer.c
nodist_libsim_la_SOURCES = enr.gen/mesh/node.c
libsim_la_CPPFLAGS = -Ienr.gen -I$(top_srcdir)/runtime
libsim_la_LIBADD = libdol.la -lm
enr_SOURCES = runtime/enr/chaos.c runtime/enr/criteria.c runtime/enr/enr.h \
    runtime/enr/faults.c runtime/enr/main.c runtime/enr/page.c runtime/enr/report.c \
    runtime/enr/route.c runtime/gateway/rule.h \
    runtime/enr/sim.c runtime/enr/trial.c runtime/enr/trial.h runtime/enr/user.c
enr_CPPFLAGS = $(libsim_la_CPPFLAGS) -D_XOPEN_SOURCE=700 -D_DEFAULT_SOURCE \
    -DENR_VERSION='"$(PACKAGE_VERSION)"' \
    -DENR_DATADIR='"$(pkgdatadir)"' -DENR_INCLUDEDIR='"$(includedir)"'
# enr_core is the compiled node with libdol, the simulator and the consensus engine.
enr_LDADD = $(enr_node) $(enr_core) $(enr_libs)
enr_node =
enr_libs = $(consensus_needs)
sim_libs = libsim.la $(CONSENSUS_LIBS)
# The compiled scenarios of a user call the functions of libdol in this program.
enr_LDFLAGS = $(AM_LDFLAGS) -export-dynamic
if CONSENSUS
libsim_la_SOURCES += runtime/mesh/voter.c runtime/mesh/voter.h runtime/sim/group.c
libsim_la_CPPFLAGS += -DSIM_CONSENSUS
endif

# Nodes on real machines.
EXTRA_DIST += runtime/node/openapi.json runtime/node/page.html
if NODE
noinst_LTLIBRARIES += libnode.la
libnode_la_SOURCES = runtime/node/api.c runtime/node/buy.c runtime/node/bytes.c \
    runtime/node/clock.c runtime/node/news.c \
    runtime/node/bytes.h \
    runtime/node/config.c runtime/node/config.h runtime/node/frame.c runtime/node/frame.h \
    runtime/node/identity.c runtime/node/identity.h runtime/node/inbox.c \
    runtime/node/inbox.h runtime/node/receive.c runtime/node/log.c runtime/node/log.h \
    runtime/node/machine.c runtime/node/machine.h runtime/node/node.c runtime/node/node.h \
    runtime/node/peers.c runtime/node/peers.h runtime/node/record.c \
    runtime/node/record.h runtime/node/renew.c runtime/node/renew.h \
    runtime/node/seat.c runtime/node/services.c runtime/node/setup.c runtime/node/setup.h runtime/node/stream.c \
    runtime/node/stream.h runtime/node/view.c runtime/node/view.h runtime/node/watch.c
libnode_la_CPPFLAGS = $(libsim_la_CPPFLAGS) -D_GNU_SOURCE -I$(top_srcdir)/compiler
if NATS
libnode_la_SOURCES += runtime/node/bus.c runtime/node/bus.h runtime/node/carry.c
libnode_la_CPPFLAGS += -DENR_NATS
endif
enr_SOURCES += runtime/enr/ask.c runtime/enr/backup.c runtime/enr/daemon.c \
    runtime/enr/http.c runtime/enr/http.h runtime/enr/node.h runtime/enr/pay.c \
    runtime/enr/harm.c runtime/enr/real.c runtime/enr/real.h runtime/enr/torture.c \
    runtime/enr/trade.c \
    runtime/enr/wires.c \
    runtime/enr/up.c runtime/enr/up.h runtime/gateway/seal.c runtime/gateway/seal.h
enr_CPPFLAGS += -DENR_NODE -D_GNU_SOURCE -I$(top_srcdir)/compiler
node_libs = libnode.la libsim.la libdolc-core.la $(CONSENSUS_LIBS) $(NODE_LIBS)
enr_node += libnode.la
enr_libs += libdolc-core.la $(NODE_LIBS)
$(libnode_la_OBJECTS): enr.gen/mesh/node.h enr.gen/node/page.h

if GATEWAY
enr_SOURCES += runtime/enr/gateway.c runtime/gateway/attempt.c runtime/gateway/cache.c \
    runtime/gateway/exo.c \
    runtime/gateway/gateway.c runtime/gateway/gateway.h runtime/gateway/inner.h \
    runtime/gateway/money.c runtime/gateway/provider.c runtime/gateway/request.c runtime/gateway/resume.c \
    runtime/gateway/server.c runtime/gateway/status.c runtime/gateway/transfer.c
enr_CPPFLAGS += -DENR_GATEWAY
enr_libs += $(GATEWAY_LIBS)
endif

EXTRA_DIST += tests/node/format.txt
unit_programs += tests/node/format
tests_node_format_SOURCES = tests/node/format.c
tests_node_format_CPPFLAGS = $(libnode_la_CPPFLAGS)
tests_node_format_LDADD = $(node_libs) $(CMOCKA_LIBS)
unit_programs += tests/node/liar tests/node/member tests/node/node tests/node/view
tests_node_liar_SOURCES = tests/node/liar.c
tests_node_liar_CPPFLAGS = $(libnode_la_CPPFLAGS)
tests_node_liar_LDADD = $(node_libs) $(CMOCKA_LIBS)
tests_node_liar_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=consensus_propose
tests_node_member_SOURCES = tests/node/member.c
tests_node_member_CPPFLAGS = $(libnode_la_CPPFLAGS)
tests_node_member_LDADD = $(node_libs) $(CMOCKA_LIBS)
tests_node_node_SOURCES = tests/node/node.c
tests_node_node_CPPFLAGS = $(libnode_la_CPPFLAGS)
tests_node_node_LDADD = $(node_libs) $(CMOCKA_LIBS)
tests_node_view_SOURCES = tests/node/view.c
tests_node_view_CPPFLAGS = $(libnode_la_CPPFLAGS)
tests_node_view_LDADD = $(node_libs) $(CMOCKA_LIBS)
endif

if TUNING
include runtime/enr/tuning.mk
else
enr_core = libsim.la $(consensus_library)
endif
enr_DEPENDENCIES = $(filter-out -%,$(enr_LDADD))

# The client for programs in C. They may also copy its two files.
lib_LTLIBRARIES += libenr.la
libenr_la_SOURCES = runtime/client/enr_client.c runtime/client/enr_client.h
libenr_la_LDFLAGS = $(AM_LDFLAGS) -no-undefined
include_HEADERS += runtime/client/enr_client.h

# A Debian package of enr. Configure with --prefix=/usr if it should find the files of the package.
EXTRA_DIST += runtime/enr/deb.sh
deb: enr$(EXEEXT)
	@$(SHELL) $(srcdir)/runtime/enr/deb.sh . $(srcdir) $(PACKAGE_VERSION)
.PHONY: deb

# Files that the node serves: the web page, and the description of its interface.
enr.gen/node/page.h: runtime/node/page.html runtime/node/openapi.json
	$(AM_V_GEN)$(MKDIR_P) $(@D) && for file in $^; do \
	    name=`basename $$file | sed 's/\..*//'` && \
	    echo "static const unsigned char node_$$name[] = {" && \
	    od -An -v -tu1 $$file | sed 's/^ *//; s/  */,/g; s/$$/,/' && echo "};" || exit 1; \
	done >$@.tmp && mv $@.tmp $@
CLEANFILES += enr.gen/node/page.h

if CONSENSUS
unit_programs += tests/sim/partition tests/sim/regions tests/sim/disks tests/sim/storms
tests_sim_partition_SOURCES = tests/sim/partition.c tests/sim/settings.h
tests_sim_partition_CPPFLAGS = $(libsim_la_CPPFLAGS)
tests_sim_partition_LDADD = $(sim_libs) $(CMOCKA_LIBS)
$(tests_sim_partition_OBJECTS): enr.gen/mesh/node.h
tests_sim_regions_SOURCES = tests/sim/regions.c tests/sim/settings.h
tests_sim_regions_CPPFLAGS = $(libsim_la_CPPFLAGS)
tests_sim_regions_LDADD = $(sim_libs) $(CMOCKA_LIBS)
$(tests_sim_regions_OBJECTS): enr.gen/mesh/node.h
tests_sim_disks_SOURCES = tests/sim/disks.c
tests_sim_disks_CPPFLAGS = $(libsim_la_CPPFLAGS)
tests_sim_disks_LDADD = $(sim_libs) $(CMOCKA_LIBS)
$(tests_sim_disks_OBJECTS): enr.gen/mesh/node.h
tests_sim_storms_SOURCES = tests/sim/storms.c tests/sim/settings.h
tests_sim_storms_CPPFLAGS = $(libsim_la_CPPFLAGS)
tests_sim_storms_LDADD = $(sim_libs) $(CMOCKA_LIBS)
$(tests_sim_storms_OBJECTS): enr.gen/mesh/node.h
endif
unit_programs += tests/sim/network tests/sim/news tests/sim/single
tests_sim_network_SOURCES = tests/sim/network.c tests/sim/settings.h
tests_sim_network_CPPFLAGS = $(libsim_la_CPPFLAGS)
tests_sim_network_LDADD = $(sim_libs) $(CMOCKA_LIBS)
tests_sim_news_SOURCES = tests/sim/news.c
tests_sim_news_CPPFLAGS = $(libsim_la_CPPFLAGS)
tests_sim_news_LDADD = $(sim_libs) $(CMOCKA_LIBS)
tests_sim_single_SOURCES = tests/sim/single.c
tests_sim_single_CPPFLAGS = $(libsim_la_CPPFLAGS)
tests_sim_single_LDADD = $(sim_libs) $(CMOCKA_LIBS)
$(libsim_la_OBJECTS) $(enr_OBJECTS) $(tests_sim_network_OBJECTS) \
    $(tests_sim_news_OBJECTS) $(tests_sim_single_OBJECTS): enr.gen/mesh/node.h

# dolc does not rewrite files whose content is the same, so a stamp file records the last run.
enr.gen/stamp: dolc$(EXEEXT) $(wildcard $(top_srcdir)/specs/mesh/*.dol \
    $(top_srcdir)/specs/enr/*.dol $(top_srcdir)/specs/routing/*.dol $(top_srcdir)/stdlib/*.dol)
	$(AM_V_GEN)./dolc compile $(srcdir)/specs/mesh/node.dol $(srcdir)/specs/mesh/status.dol \
	    $(srcdir)/specs/mesh/audit.dol $(srcdir)/specs/mesh/settings.dol \
	    $(srcdir)/specs/mesh/validation.dol \
	    $(srcdir)/specs/mesh/scenario.dol $(srcdir)/specs/routing/agent.dol \
	    $(srcdir)/specs/routing/breaker.dol \
	    $(srcdir)/specs/routing/balancer.dol $(srcdir)/specs/routing/estimate.dol \
	    $(srcdir)/specs/routing/presence.dol \
	    -I $(srcdir)/specs --target c --single-file -o enr.gen && \
	    touch $@
enr.gen/mesh/node.c enr.gen/mesh/node.h: enr.gen/stamp
	@test -f $@ || { rm -f enr.gen/stamp; $(MAKE) $(AM_MAKEFLAGS) enr.gen/stamp; }
