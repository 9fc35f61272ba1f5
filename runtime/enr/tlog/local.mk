if NODE
libnode_la_SOURCES += \
    runtime/enr/tlog/chain.c runtime/enr/tlog/chain.h \
    runtime/enr/tlog/checkpoint.c runtime/enr/tlog/checkpoint.h \
    runtime/enr/tlog/daily.c runtime/enr/tlog/daily.h \
    runtime/enr/tlog/evidence.c \
    runtime/enr/tlog/files.c runtime/enr/tlog/files.h \
    runtime/enr/tlog/inner.h \
    runtime/enr/tlog/merkle.c runtime/enr/tlog/merkle.h \
    runtime/enr/tlog/own.c \
    runtime/enr/tlog/segment.c runtime/enr/tlog/segment.h \
    runtime/enr/tlog/store.c runtime/enr/tlog/store.h \
    runtime/enr/tlog/sync.c runtime/enr/tlog/sync.h \
    runtime/enr/tlog/tiles.c runtime/enr/tlog/tiles.h \
    runtime/enr/tlog/wire.c runtime/enr/tlog/wire.h \
    runtime/enr/tlog/witness.c runtime/enr/tlog/witness.h
endif
