chat_files = runtime/enr/gateway/chat/index.html runtime/enr/gateway/chat/chat.css \
    runtime/enr/gateway/chat/chat.js
EXTRA_DIST += $(chat_files)
CLEANFILES += enr.gen/gateway/chat_files.h
if CHAT
$(libnode_a_OBJECTS): | enr.gen/gateway/chat_files.h
enr.gen/gateway/chat_files.h: $(chat_files) $(MARKED_JS) $(PURIFY_JS)
	$(AM_V_GEN)$(enr_embed)
endif

if NODE
libnode_a_SOURCES += runtime/enr/gateway/lifecycle.c
libnode_a_SOURCES += runtime/enr/gateway/seal.c runtime/enr/gateway/seal.h
if GATEWAY
libnode_a_SOURCES += \
    runtime/enr/gateway/adapt.c \
    runtime/enr/gateway/aliases.c \
    runtime/enr/gateway/attempt.c \
    runtime/enr/gateway/blocks.c \
    runtime/enr/gateway/blocks.h \
    runtime/enr/gateway/body.c \
    runtime/enr/gateway/body.h \
    runtime/enr/gateway/cache.c \
    runtime/enr/gateway/calibrate.c \
    runtime/enr/gateway/chat_page.c \
    runtime/enr/gateway/clients.c \
    runtime/enr/gateway/decisions.c \
    runtime/enr/gateway/demand.c \
    runtime/enr/gateway/power.c \
    runtime/enr/gateway/pull.c \
    runtime/enr/gateway/endpoints.def \
    runtime/enr/gateway/events.c \
    runtime/enr/gateway/events.h \
    runtime/enr/gateway/extension.h \
    runtime/enr/gateway/feedback.c \
    runtime/enr/gateway/filter.c \
    runtime/enr/gateway/fit.c \
    runtime/enr/gateway/form.c \
    runtime/enr/gateway/gateway.c \
    runtime/enr/gateway/inner.h \
    runtime/enr/gateway/limits.c \
    runtime/enr/gateway/managed.c \
    runtime/enr/gateway/members.c \
    runtime/enr/gateway/models.c \
    runtime/enr/gateway/pages.c \
    runtime/enr/gateway/partners.c \
    runtime/enr/gateway/history.c runtime/enr/gateway/privacy.c \
    runtime/enr/gateway/probe.c \
    runtime/enr/gateway/provider.c \
    runtime/enr/gateway/publish.c \
    runtime/enr/gateway/request.c \
    runtime/enr/gateway/resume.c \
    runtime/enr/gateway/route.c \
    runtime/enr/gateway/rule.c \
    runtime/enr/gateway/server.c \
    runtime/enr/gateway/settings.c \
    runtime/enr/gateway/status.c \
    runtime/enr/gateway/subrequest.c \
    runtime/enr/gateway/transfer.c \
    runtime/enr/gateway/translator.c \
    runtime/enr/gateway/translator.h \
    runtime/enr/gateway/weights.c \
    runtime/enr/gateway/tunnel.c \
    runtime/enr/gateway/inbound.c

unit_programs += tests/runtime/enr/gateway/parsers
tests_runtime_enr_gateway_parsers_SOURCES = tests/runtime/enr/gateway/parsers.c
tests_runtime_enr_gateway_parsers_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_gateway_parsers_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_gateway_parsers_OBJECTS)
else
libnode_a_SOURCES += runtime/enr/gateway/disabled.c
endif
endif
