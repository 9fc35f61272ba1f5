enr_SOURCES += \
    runtime/enr/dev/chaos/cmd_chaos.c runtime/enr/dev/chaos/cmd_criteria.c runtime/enr/dev/chaos/cmd_sim.c \
    runtime/enr/dev/chaos/faults.c runtime/enr/dev/chaos/topology.c runtime/enr/dev/chaos/sim_options.h \
    runtime/enr/dev/chaos/user_scenarios.c \
    runtime/enr/dev/chaos/history.c runtime/enr/dev/chaos/history.h \
    runtime/enr/dev/chaos/history_sim.c \
    runtime/enr/dev/chaos/report.c \
    runtime/enr/dev/chaos/report_html.c \
    runtime/enr/dev/chaos/runner.c runtime/enr/dev/chaos/runner.h
if NODE
if !PORTABLE_OS
enr_SOURCES += \
    runtime/enr/dev/chaos/files_real.c \
    runtime/enr/dev/chaos/forge.c runtime/enr/dev/chaos/forge.h \
    runtime/enr/dev/chaos/history_real.c \
    runtime/enr/dev/chaos/household.c runtime/enr/dev/chaos/household.h \
    runtime/enr/dev/chaos/household_clients.c \
    runtime/enr/dev/chaos/household_notes.c \
    runtime/enr/dev/chaos/inject.c \
    runtime/enr/dev/chaos/machines.c \
    runtime/enr/dev/chaos/netns.c \
    runtime/enr/dev/chaos/real.c runtime/enr/dev/chaos/real.h

simulation_PROGRAMS += enr-engine
enr_engine_SOURCES = runtime/enr/dev/chaos/engine.c runtime/enr/dev/chaos/engine.h
enr_engine_CPPFLAGS = $(enr_cppflags)
enr_engine_LDADD = $(sim_libs)
enr_objects += $(enr_engine_OBJECTS)
endif
endif
