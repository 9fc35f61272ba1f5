if NODE
libnode_la_SOURCES += \
    runtime/enr/payments/payments.c
endif
