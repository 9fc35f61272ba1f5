if NODE
libnode_a_SOURCES += runtime/enr/host/registry.c runtime/enr/host/registry.h
endif
