# libenr, the C client of a node's HTTP API.
lib_LTLIBRARIES += libenr.la
libenr_la_SOURCES = runtime/enr/client/enr_client.c runtime/enr/client/enr_client.h
libenr_la_LDFLAGS = $(AM_LDFLAGS) -no-undefined
include_HEADERS += runtime/enr/client/enr_client.h
