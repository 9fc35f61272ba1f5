# libenr, the C client of a node's HTTP API. The enr program links the same HTTP client statically.
noinst_LTLIBRARIES += libenr-http.la
libenr_http_la_SOURCES = runtime/enr/client/http.c runtime/enr/client/http.h \
    runtime/enr/client/payment.c runtime/enr/client/payment.h

# Only the utilities that the JSON parser needs are included, so libenr depends on libc alone.
lib_LTLIBRARIES += libenr.la
libenr_la_SOURCES = runtime/enr/client/enr_client.c runtime/enr/client/enr_client.h \
    runtime/util/arena.c runtime/util/json.c runtime/util/num.c runtime/util/pages.c \
    runtime/util/utf8.c runtime/util/vec.c
libenr_la_LIBADD = libenr-http.la libenr-os.la
libenr_la_LDFLAGS = $(AM_LDFLAGS) -no-undefined -export-symbols-regex '^enr_'
libenr_la_LINK = LD='$(LD)' NM='$(NM)' AR='$(AR)' RANLIB='$(RANLIB)' $(SHELL) \
    $(top_srcdir)/compiler/driver/link_library.sh '$(OBJCOPY)' .libs/libenr.a \
    '--keep-global-symbol=enr_*' enr_client_new \
    $(LIBTOOL) $(AM_V_lt) --tag=CC $(AM_LIBTOOLFLAGS) $(LIBTOOLFLAGS) --mode=link \
    $(CCLD) $(AM_CFLAGS) $(CFLAGS) $(libenr_la_LDFLAGS) $(LDFLAGS) -o $@
include_HEADERS += runtime/enr/client/enr_client.h
