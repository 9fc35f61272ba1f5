if NODE
libnode_la_SOURCES += \
    runtime/enr/net/bytestream.c runtime/enr/net/bytestream.h \
    runtime/enr/net/datagram.c runtime/enr/net/datagram.h \
    runtime/enr/net/echo.c runtime/enr/net/echo.h \
    runtime/enr/net/inbox.c runtime/enr/net/inbox.h \
    runtime/enr/net/interfaces.c runtime/enr/net/interfaces.h \
    runtime/enr/net/join.c runtime/enr/net/join.h \
    runtime/enr/net/lane.c \
    runtime/enr/net/link.c runtime/enr/net/link.h \
    runtime/enr/net/link_datagram.c runtime/enr/net/link_internal.h \
    runtime/enr/net/messages.h \
    runtime/enr/net/strangers.c runtime/enr/net/strangers.h \
    runtime/enr/net/stream.c runtime/enr/net/stream.h
if NATS
libnode_la_SOURCES += \
    runtime/enr/net/nats.c runtime/enr/net/nats.h
endif
endif
