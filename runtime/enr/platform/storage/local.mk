libsim_a_SOURCES += \
    runtime/enr/platform/storage/disk.h \
    runtime/enr/platform/storage/log_store.c runtime/enr/platform/storage/log_store.h \
    runtime/enr/platform/storage/wal.c runtime/enr/platform/storage/wal.h
if NODE
libnode_a_SOURCES += \
    runtime/enr/platform/storage/directory_format.c runtime/enr/platform/storage/directory_format.h \
    runtime/enr/platform/storage/local_store.c runtime/enr/platform/storage/local_store.h \
    runtime/enr/platform/storage/migrations.c \
    runtime/enr/platform/storage/recorder.c runtime/enr/platform/storage/recorder.h \
    runtime/enr/platform/storage/sql_export.c runtime/enr/platform/storage/sql_export.h \
    runtime/enr/platform/storage/posix_disk.c runtime/enr/platform/storage/posix_disk.h

unit_programs += tests/runtime/enr/storage/sql_export
tests_runtime_enr_storage_sql_export_SOURCES = tests/runtime/enr/storage/sql_export.c
tests_runtime_enr_storage_sql_export_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_storage_sql_export_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_storage_sql_export_OBJECTS)
endif
