libdolc_sources += compiler/emit/package/package.c compiler/emit/package/package.h
BUILT_SOURCES += compiler/emit/package/libdol_files.h
CLEANFILES += compiler/emit/package/libdol_files.h
EXTRA_DIST += compiler/emit/package/embed.sh

# The sources of libdol are built in, because packages contain them.
compiler/emit/package/libdol_files.h: compiler/emit/package/embed.sh $(libdol_core_la_SOURCES) \
    $(dol_HEADERS)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SHELL) $(top_srcdir)/compiler/emit/package/embed.sh \
	    libdol_files $(top_srcdir) $(libdol_core_la_SOURCES) $(dol_HEADERS) >$@.tmp && mv $@.tmp $@
