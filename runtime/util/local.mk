# Utilities that both dolc and enr use. They depend on nothing else in the tree.
noinst_LTLIBRARIES += libutil-core.la
libutil_core_la_SOURCES = \
    runtime/util/arena.c runtime/util/arena.h \
    runtime/util/fs.c runtime/util/fs.h runtime/util/fs_system.h \
    runtime/util/intern.c runtime/util/intern.h \
    runtime/util/json.c runtime/util/json.h runtime/util/json_write.c \
    runtime/util/load.c runtime/util/load.h \
    runtime/util/map.c runtime/util/map.h \
    runtime/util/ascii.h \
    runtime/util/num.c runtime/util/num.h \
    runtime/util/out.c runtime/util/out.h \
    runtime/util/pages.h runtime/util/process.h \
    runtime/util/sha256.c runtime/util/sha256.h \
    runtime/util/spelling.c runtime/util/spelling.h \
    runtime/util/stack.c runtime/util/stack.h \
    runtime/util/toml.c runtime/util/toml.h runtime/util/toml_value.c runtime/util/toml_value.h \
    runtime/util/utf8.c runtime/util/utf8.h \
    runtime/util/vec.c runtime/util/vec.h
if WINDOWS
libutil_core_la_SOURCES += runtime/util/fs_windows.c runtime/util/process_windows.c
else
libutil_core_la_SOURCES += runtime/util/fs_posix.c runtime/util/pages.c runtime/util/process.c
endif

unit_programs += tests/runtime/util/test_base
tests_runtime_util_test_base_SOURCES = tests/runtime/util/test_base.c

unit_programs += tests/runtime/util/test_json
tests_runtime_util_test_json_SOURCES = tests/runtime/util/test_json.c
