libsim_a_SOURCES += \
    runtime/enr/storage/disk.h \
    runtime/enr/storage/log_store.c runtime/enr/storage/log_store.h \
    runtime/enr/storage/wal.c runtime/enr/storage/wal.h
if NODE
libnode_a_SOURCES += \
    runtime/enr/storage/directory_format.c runtime/enr/storage/directory_format.h \
    runtime/enr/storage/local_store.c runtime/enr/storage/local_store.h \
    runtime/enr/storage/migrations.c \
    runtime/enr/storage/recorder.c runtime/enr/storage/recorder.h \
    runtime/enr/storage/sql_export.c runtime/enr/storage/sql_export.h \
    runtime/enr/storage/posix_disk.c runtime/enr/storage/posix_disk.h

unit_programs += tests/runtime/enr/storage/sql_export
tests_runtime_enr_storage_sql_export_SOURCES = tests/runtime/enr/storage/sql_export.c
tests_runtime_enr_storage_sql_export_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_storage_sql_export_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_storage_sql_export_OBJECTS)
endif
