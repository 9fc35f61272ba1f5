EXTRA_DIST += runtime/enr/api/openapi.json runtime/enr/api/page.html
if NODE
libnode_la_SOURCES += \
    runtime/enr/api/api.c
$(libnode_la_OBJECTS): enr.gen/node/page.h
endif

# Files that the node serves: the web page and the OpenAPI description.
enr.gen/node/page.h: runtime/enr/api/page.html runtime/enr/api/openapi.json
	$(AM_V_GEN)$(MKDIR_P) $(@D) && for file in $^; do \
	    name=`basename $$file | sed 's/\..*//'` && \
	    echo "static const unsigned char node_$$name[] = {" && \
	    od -An -v -tu1 $$file | sed 's/^ *//; s/  */,/g; s/$$/,/' && echo "};" || exit 1; \
	done >$@.tmp && mv $@.tmp $@
CLEANFILES += enr.gen/node/page.h
