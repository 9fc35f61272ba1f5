if NODE
libnode_la_SOURCES += \
    runtime/enr/identity/keys.c runtime/enr/identity/keys.h \
    runtime/enr/identity/peers.c runtime/enr/identity/peers.h \
    runtime/enr/identity/rekey.c runtime/enr/identity/rekey.h \
    runtime/enr/identity/setup.c runtime/enr/identity/setup.h
endif
