if NODE
libnode_la_SOURCES += \
    runtime/enr/payments/holds.c \
    runtime/enr/payments/payments.c
endif
