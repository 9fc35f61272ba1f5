libsim_a_SOURCES += runtime/enr/common/bytes.c runtime/enr/common/bytes.h \
    runtime/enr/common/backoff.h runtime/enr/common/member_id.h \
    runtime/enr/common/rate_limit.c runtime/enr/common/rate_limit.h

unit_programs += tests/runtime/enr/common/rate_limit
tests_runtime_enr_common_rate_limit_SOURCES = tests/runtime/enr/common/rate_limit.c
tests_runtime_enr_common_rate_limit_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_common_rate_limit_LDADD = $(sim_libs) $(CMOCKA_LIBS)

if NODE
libnode_a_SOURCES += \
    runtime/enr/common/address.c runtime/enr/common/address.h \
    runtime/enr/common/span.c runtime/enr/common/span.h \
    runtime/enr/common/text.c runtime/enr/common/text.h \
    runtime/enr/common/private.c runtime/enr/common/private.h \
    runtime/enr/common/log.c runtime/enr/common/log.h

unit_programs += tests/runtime/enr/common/address
tests_runtime_enr_common_address_SOURCES = tests/runtime/enr/common/address.c
tests_runtime_enr_common_address_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_common_address_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_common_address_OBJECTS)
unit_programs += tests/runtime/enr/common/log
tests_runtime_enr_common_log_SOURCES = tests/runtime/enr/common/log.c
tests_runtime_enr_common_log_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_common_log_LDADD = $(node_libs) $(CMOCKA_LIBS)
endif
