libsim_la_SOURCES += \
    runtime/enr/core/channels.c runtime/enr/core/channels.h runtime/enr/core/subsystems.def \
    runtime/enr/core/effects.c runtime/enr/core/inner.h runtime/enr/core/signatures.c \
    runtime/enr/core/core.c runtime/enr/core/core.h \
    runtime/enr/core/entry_cache.c runtime/enr/core/entry_cache.h
if CONSENSUS
libsim_la_SOURCES += \
    runtime/enr/core/voter.c runtime/enr/core/voter.h
endif
