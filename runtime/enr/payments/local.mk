if NODE
libnode_a_SOURCES += \
    runtime/enr/payments/holds.c \
    runtime/enr/payments/payments.c
endif
