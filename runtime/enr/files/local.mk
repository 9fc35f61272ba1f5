if NODE
libnode_a_SOURCES += \
    runtime/enr/files/copies.c \
    runtime/enr/files/download.c \
    runtime/enr/files/download.h \
    runtime/enr/files/driver.c \
    runtime/enr/files/files.h \
    runtime/enr/files/hash.c \
    runtime/enr/files/hash.h \
    runtime/enr/files/inner.h \
    runtime/enr/files/jobs.c \
    runtime/enr/files/partial.c \
    runtime/enr/files/partial.h \
    runtime/enr/files/routes.c \
    runtime/enr/files/sources.c \
    runtime/enr/files/store.c \
    runtime/enr/files/store.h \
    runtime/enr/files/upload.c
endif

unit_programs += tests/runtime/enr/files/placement
tests_runtime_enr_files_placement_SOURCES = tests/runtime/enr/files/placement.c
tests_runtime_enr_files_placement_CPPFLAGS = $(enr_cppflags)
tests_runtime_enr_files_placement_LDADD = $(sim_libs) $(CMOCKA_LIBS)
enr_objects += $(tests_runtime_enr_files_placement_OBJECTS)
