EXTRA_DIST += runtime/enr/node/api/openapi.in.json runtime/enr/node/api/page.html \
    runtime/enr/node/api/page.js
if NODE
libnode_a_SOURCES += \
    runtime/enr/node/api/admin_routes.c \
    runtime/enr/node/api/findings.c \
    runtime/enr/node/api/entropy.c \
    runtime/enr/node/api/idempotency.c runtime/enr/node/api/idempotency.h \
    runtime/enr/node/api/identity_routes.c \
    runtime/enr/node/api/api.c runtime/enr/node/api/api_internal.h \
    runtime/enr/node/api/login.c \
    runtime/enr/node/api/message_routes.c \
    runtime/enr/node/api/metrics.c \
    runtime/enr/node/api/parameters.c \
    runtime/enr/node/api/path_routes.c \
    runtime/enr/node/api/payment_routes.c \
    runtime/enr/node/api/read_routes.c \
    runtime/enr/node/api/reads.c \
    runtime/enr/node/api/status.c \
    runtime/enr/node/api/throughput.c
# A rule that named the one object would replace the rule that Automake generates for it.
$(libnode_a_OBJECTS): | enr.gen/node/page.h
endif

# Replaces the line "schemas": {} of the template with the `$defs` of the generated JSON Schema.
enr.gen/node/openapi.json: runtime/enr/node/api/openapi.in.json enr.gen/stamp
	$(AM_V_GEN)$(build_dolc) compile $(srcdir)/specs/node/api.dol $(srcdir)/specs/*/subsystem.dol \
	    $(srcdir)/specs/spirits/status.dol $(srcdir)/specs/memory/api.dol \
	    $(srcdir)/specs/scheduler/approvals.dol $(srcdir)/specs/scheduler/status.dol \
	    $(srcdir)/specs/jobs/status.dol $(srcdir)/specs/jobs/record.dol \
	    $(srcdir)/specs/keys/status.dol $(srcdir)/specs/federation/status.dol \
	    $(srcdir)/specs/federation/registry.dol $(srcdir)/specs/files/status.dol \
	    $(srcdir)/specs/fleet/changes.dol $(srcdir)/specs/fleet/desired.dol \
	    $(srcdir)/specs/fleet/status.dol $(srcdir)/specs/node/vote.dol $(srcdir)/specs/node/access.dol \
	    -I $(srcdir)/specs --target json-schema -Wno-schema-rule -o - >$@.schema && \
	sed -e '1,/^  "\$$defs": {$$/d' -e '$$d' -e 's|#/\$$defs/|#/components/schemas/|g' \
	    $@.schema >$@.defs && \
	sed -e '/^    "schemas": {}$$/{' -e 's/}$$//' -e 'r $@.defs' -e '}' \
	    $(srcdir)/runtime/enr/node/api/openapi.in.json >$@.tmp && \
	rm $@.schema $@.defs && mv $@.tmp $@

enr.gen/node/page.html: runtime/enr/node/api/page.html runtime/enr/node/api/page.js
	$(AM_V_GEN)$(MKDIR_P) $(@D) && sed '/^<script>$$/r $(srcdir)/runtime/enr/node/api/page.js' \
	    $(srcdir)/runtime/enr/node/api/page.html >$@.tmp && mv $@.tmp $@

enr.gen/node/page.h: enr.gen/node/page.html enr.gen/node/openapi.json
	$(AM_V_GEN)$(enr_embed)
CLEANFILES += enr.gen/node/openapi.json enr.gen/node/page.h enr.gen/node/page.html
