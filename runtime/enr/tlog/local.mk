if NODE
libnode_a_SOURCES += \
    runtime/enr/tlog/backup.c runtime/enr/tlog/backup.h \
    runtime/enr/tlog/chain.c runtime/enr/tlog/chain.h \
    runtime/enr/tlog/checkpoint.c runtime/enr/tlog/checkpoint.h \
    runtime/enr/tlog/daily.c runtime/enr/tlog/daily.h \
    runtime/enr/tlog/evidence.c \
    runtime/enr/tlog/files.c runtime/enr/tlog/files.h \
    runtime/enr/tlog/inner.h \
    runtime/enr/tlog/inclusion.c runtime/enr/tlog/inclusion.h \
    runtime/enr/tlog/merkle.c runtime/enr/tlog/merkle.h \
    runtime/enr/tlog/own.c \
    runtime/enr/tlog/quota.c \
    runtime/enr/tlog/replacement.c \
    runtime/enr/tlog/save.c runtime/enr/tlog/save.h \
    runtime/enr/tlog/segment.c runtime/enr/tlog/segment.h \
    runtime/enr/tlog/store.c runtime/enr/tlog/store.h \
    runtime/enr/tlog/sync.c runtime/enr/tlog/sync.h \
    runtime/enr/tlog/tiles.c runtime/enr/tlog/tiles.h \
    runtime/enr/tlog/verify.c runtime/enr/tlog/verify.h \
    runtime/enr/tlog/wire.c runtime/enr/tlog/wire.h \
    runtime/enr/tlog/witness.c runtime/enr/tlog/witness.h

unit_programs += tests/runtime/enr/tlog/test_store
tests_runtime_enr_tlog_test_store_SOURCES = tests/runtime/enr/tlog/test_store.c \
    tests/runtime/enr/tlog/cluster.c tests/runtime/enr/tlog/cluster.h
tests_runtime_enr_tlog_test_store_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_tlog_test_store_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_tlog_test_store_OBJECTS)

unit_programs += tests/runtime/enr/tlog/test_sync
tests_runtime_enr_tlog_test_sync_SOURCES = tests/runtime/enr/tlog/test_sync.c \
    tests/runtime/enr/tlog/cluster.c tests/runtime/enr/tlog/cluster.h
tests_runtime_enr_tlog_test_sync_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_tlog_test_sync_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_tlog_test_sync_OBJECTS)

unit_programs += tests/runtime/enr/tlog/test_save
tests_runtime_enr_tlog_test_save_SOURCES = tests/runtime/enr/tlog/test_save.c \
    tests/runtime/enr/tlog/cluster.c tests/runtime/enr/tlog/cluster.h
tests_runtime_enr_tlog_test_save_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_tlog_test_save_LDADD = $(node_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_tlog_test_save_OBJECTS)

test_helpers += tests/runtime/enr/tlog/write_example
tests_runtime_enr_tlog_write_example_SOURCES = tests/runtime/enr/tlog/write_example.c
tests_runtime_enr_tlog_write_example_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_tlog_write_example_LDADD = $(node_libs)
enr_objects += $(tests_runtime_enr_tlog_write_example_OBJECTS)
test_helpers += tests/runtime/enr/tlog/append_note
tests_runtime_enr_tlog_append_note_SOURCES = tests/runtime/enr/tlog/append_note.c \
    runtime/enr/chaos/forge.c
tests_runtime_enr_tlog_append_note_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_tlog_append_note_LDADD = $(node_libs)
enr_objects += $(tests_runtime_enr_tlog_append_note_OBJECTS)
endif
