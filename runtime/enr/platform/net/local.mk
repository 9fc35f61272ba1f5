if NODE
libnode_a_SOURCES += \
    runtime/enr/platform/net/buffered.c runtime/enr/platform/net/buffered.h \
    runtime/enr/platform/net/bytestream.c runtime/enr/platform/net/bytestream.h \
    runtime/enr/platform/net/datagram.c runtime/enr/platform/net/datagram.h \
    runtime/enr/platform/net/echo.c runtime/enr/platform/net/echo.h \
    runtime/enr/platform/net/inbox.c runtime/enr/platform/net/inbox.h \
    runtime/enr/platform/net/interfaces.c runtime/enr/platform/net/interfaces.h \
    runtime/enr/platform/net/join.c runtime/enr/platform/net/join.h \
    runtime/enr/platform/net/pairing.c runtime/enr/platform/net/pairing.h \
    runtime/enr/platform/net/lane.c \
    runtime/enr/platform/net/link.c runtime/enr/platform/net/link.h \
    runtime/enr/platform/net/link_datagram.c runtime/enr/platform/net/link_internal.h \
    runtime/enr/platform/net/messages.h \
    runtime/enr/platform/net/strangers.c runtime/enr/platform/net/strangers.h \
    runtime/enr/platform/net/stream.c runtime/enr/platform/net/stream.h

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
    runtime/enr/platform/net/nats.c runtime/enr/platform/net/nats.h
endif
endif
