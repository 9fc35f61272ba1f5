libsim_a_SOURCES += runtime/enr/base/common/bytes.c runtime/enr/base/common/bytes.h \
    runtime/enr/base/common/backoff.h runtime/enr/base/common/member_id.h \
    runtime/enr/base/common/rate_limit.c runtime/enr/base/common/rate_limit.h

unit_programs += tests/runtime/enr/common/rate_limit
tests_runtime_enr_common_rate_limit_SOURCES = tests/runtime/enr/common/rate_limit.c
tests_runtime_enr_common_rate_limit_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_common_rate_limit_LDADD = $(sim_libs) $(CMOCKA_LIBS)

if NODE
libnode_a_SOURCES += \
    runtime/enr/base/common/address.c runtime/enr/base/common/address.h \
    runtime/enr/base/common/span.c runtime/enr/base/common/span.h \
    runtime/enr/base/common/text.c runtime/enr/base/common/text.h \
    runtime/enr/base/common/private.c runtime/enr/base/common/private.h \
    runtime/enr/base/common/log.c runtime/enr/base/common/log.h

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
