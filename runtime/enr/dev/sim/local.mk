libsim_a_SOURCES += \
    runtime/enr/dev/sim/arbitrary.c runtime/enr/dev/sim/arbitrary.h \
    runtime/enr/dev/sim/audit.c \
    runtime/enr/dev/sim/disk.c runtime/enr/dev/sim/disk.h \
    runtime/enr/dev/sim/events.c \
    runtime/enr/dev/sim/faults.c \
    runtime/enr/dev/sim/hostile.c \
    runtime/enr/dev/sim/household.c runtime/enr/dev/sim/household.h \
    runtime/enr/dev/sim/inner.h \
    runtime/enr/dev/sim/keys.c \
    runtime/enr/dev/sim/machines.c \
    runtime/enr/dev/sim/market.c \
    runtime/enr/dev/sim/network.c \
    runtime/enr/dev/sim/paths.c \
    runtime/enr/dev/sim/random.h \
    runtime/enr/dev/sim/recovery.c \
    runtime/enr/dev/sim/roster.c \
    runtime/enr/dev/sim/services.c \
    runtime/enr/dev/sim/sim.h \
    runtime/enr/dev/sim/trade.c \
    runtime/enr/dev/sim/world.c \
    runtime/enr/dev/sim/writer.c

unit_programs += tests/runtime/enr/sim/gossip
tests_runtime_enr_sim_gossip_SOURCES = tests/runtime/enr/sim/gossip.c
tests_runtime_enr_sim_gossip_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_gossip_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_gossip_OBJECTS)
unit_programs += tests/runtime/enr/sim/network
tests_runtime_enr_sim_network_SOURCES = tests/runtime/enr/sim/network.c \
    tests/runtime/enr/sim/settings.h
tests_runtime_enr_sim_network_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_network_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_network_OBJECTS)
unit_programs += tests/runtime/enr/sim/single
tests_runtime_enr_sim_single_SOURCES = tests/runtime/enr/sim/single.c
tests_runtime_enr_sim_single_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_single_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_single_OBJECTS)
unit_programs += tests/runtime/enr/sim/services
tests_runtime_enr_sim_services_SOURCES = tests/runtime/enr/sim/services.c
tests_runtime_enr_sim_services_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_services_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_services_OBJECTS)
unit_programs += tests/runtime/enr/sim/members
tests_runtime_enr_sim_members_SOURCES = tests/runtime/enr/sim/members.c
tests_runtime_enr_sim_members_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_members_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_members_OBJECTS)

if CONSENSUS
libsim_a_SOURCES += \
    runtime/enr/dev/sim/group.c

test_helpers += tests/runtime/enr/sim/seeds
tests_runtime_enr_sim_seeds_SOURCES = tests/runtime/enr/sim/seeds.c
tests_runtime_enr_sim_seeds_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_seeds_LDADD = $(sim_libs)
enr_objects += $(tests_runtime_enr_sim_seeds_OBJECTS)
unit_programs += tests/runtime/enr/sim/reads
tests_runtime_enr_sim_reads_SOURCES = tests/runtime/enr/sim/reads.c
tests_runtime_enr_sim_reads_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_reads_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_reads_OBJECTS)
unit_programs += tests/runtime/enr/sim/primaries
tests_runtime_enr_sim_primaries_SOURCES = tests/runtime/enr/sim/primaries.c
tests_runtime_enr_sim_primaries_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_primaries_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_primaries_OBJECTS)
unit_programs += tests/runtime/enr/sim/clocks
tests_runtime_enr_sim_clocks_SOURCES = tests/runtime/enr/sim/clocks.c
tests_runtime_enr_sim_clocks_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_clocks_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_clocks_OBJECTS)
unit_programs += tests/runtime/enr/sim/bank
tests_runtime_enr_sim_bank_SOURCES = tests/runtime/enr/sim/bank.c \
    tests/runtime/enr/sim/settings.h
tests_runtime_enr_sim_bank_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_bank_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_bank_OBJECTS)
unit_programs += tests/runtime/enr/sim/disks
tests_runtime_enr_sim_disks_SOURCES = tests/runtime/enr/sim/disks.c
tests_runtime_enr_sim_disks_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_disks_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_disks_OBJECTS)
unit_programs += tests/runtime/enr/sim/restore
tests_runtime_enr_sim_restore_SOURCES = tests/runtime/enr/sim/restore.c
tests_runtime_enr_sim_restore_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_restore_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_restore_OBJECTS)
unit_programs += tests/runtime/enr/sim/partition
tests_runtime_enr_sim_partition_SOURCES = tests/runtime/enr/sim/partition.c \
    tests/runtime/enr/sim/settings.h
tests_runtime_enr_sim_partition_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_partition_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_partition_OBJECTS)
unit_programs += tests/runtime/enr/sim/catalogs
tests_runtime_enr_sim_catalogs_SOURCES = tests/runtime/enr/sim/catalogs.c
tests_runtime_enr_sim_catalogs_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_catalogs_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_catalogs_OBJECTS)
unit_programs += tests/runtime/enr/sim/paths
tests_runtime_enr_sim_paths_SOURCES = tests/runtime/enr/sim/paths.c
tests_runtime_enr_sim_paths_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_paths_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_paths_OBJECTS)
unit_programs += tests/runtime/enr/sim/regions
tests_runtime_enr_sim_regions_SOURCES = tests/runtime/enr/sim/regions.c \
    tests/runtime/enr/sim/settings.h
tests_runtime_enr_sim_regions_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_regions_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_regions_OBJECTS)
unit_programs += tests/runtime/enr/sim/storms
tests_runtime_enr_sim_storms_SOURCES = tests/runtime/enr/sim/storms.c \
    tests/runtime/enr/sim/settings.h
tests_runtime_enr_sim_storms_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_storms_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_storms_OBJECTS)
endif
if CONSENSUS
unit_programs += tests/runtime/enr/sim/recovery
tests_runtime_enr_sim_recovery_SOURCES = tests/runtime/enr/sim/recovery.c
tests_runtime_enr_sim_recovery_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_recovery_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_recovery_OBJECTS)
unit_programs += tests/runtime/enr/sim/voters
tests_runtime_enr_sim_voters_SOURCES = tests/runtime/enr/sim/voters.c
tests_runtime_enr_sim_voters_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_sim_voters_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_sim_voters_OBJECTS)
endif
unit_programs += tests/runtime/enr/core/signatures
tests_runtime_enr_core_signatures_SOURCES = tests/runtime/enr/core/signatures.c
tests_runtime_enr_core_signatures_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_core_signatures_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_core_signatures_OBJECTS)
unit_programs += tests/runtime/enr/core/traps
tests_runtime_enr_core_traps_SOURCES = tests/runtime/enr/core/traps.c
tests_runtime_enr_core_traps_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_core_traps_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_core_traps_OBJECTS)
