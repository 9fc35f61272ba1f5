enr_SOURCES += \
    runtime/enr/chaos/cmd_chaos.c runtime/enr/chaos/cmd_criteria.c runtime/enr/chaos/cmd_sim.c \
    runtime/enr/chaos/user_scenarios.c \
    runtime/enr/chaos/history.c runtime/enr/chaos/history.h \
    runtime/enr/chaos/history_sim.c \
    runtime/enr/chaos/report.c \
    runtime/enr/chaos/report_html.c \
    runtime/enr/chaos/runner.c runtime/enr/chaos/runner.h
if NODE
enr_SOURCES += \
    runtime/enr/chaos/files_real.c \
    runtime/enr/chaos/forge.c runtime/enr/chaos/forge.h \
    runtime/enr/chaos/history_real.c \
    runtime/enr/chaos/inject.c \
    runtime/enr/chaos/netns.c \
    runtime/enr/chaos/notes_real.c \
    runtime/enr/chaos/real.c runtime/enr/chaos/real.h
endif
