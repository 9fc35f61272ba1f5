if NODE
libnode_a_SOURCES += \
    runtime/enr/net/buffered.c runtime/enr/net/buffered.h \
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

test_hosts = tests/runtime/enr/net/hosts.c tests/runtime/enr/net/hosts.h \
    tests/runtime/enr/net/test.h
unit_programs += tests/runtime/enr/net/bytestream
tests_runtime_enr_net_bytestream_SOURCES = tests/runtime/enr/net/bytestream.c $(test_hosts)
tests_runtime_enr_net_bytestream_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_net_bytestream_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_net_bytestream_OBJECTS)
unit_programs += tests/runtime/enr/net/datagram
tests_runtime_enr_net_datagram_SOURCES = tests/runtime/enr/net/datagram.c $(test_hosts)
tests_runtime_enr_net_datagram_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_net_datagram_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_net_datagram_OBJECTS)
unit_programs += tests/runtime/enr/net/link
tests_runtime_enr_net_link_SOURCES = tests/runtime/enr/net/link.c $(test_hosts)
tests_runtime_enr_net_link_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_net_link_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_net_link_OBJECTS)
unit_programs += tests/runtime/enr/net/stream
tests_runtime_enr_net_stream_SOURCES = tests/runtime/enr/net/stream.c $(test_hosts)
tests_runtime_enr_net_stream_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_net_stream_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_net_stream_OBJECTS)
if NATS
libnode_a_SOURCES += \
    runtime/enr/net/nats.c runtime/enr/net/nats.h
endif
endif
