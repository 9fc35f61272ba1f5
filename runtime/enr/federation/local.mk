if NODE
if GATEWAY
libnode_a_SOURCES += \
    runtime/enr/federation/borrower.c \
    runtime/enr/federation/driver.c \
    runtime/enr/federation/federation.h \
    runtime/enr/federation/inner.h \
    runtime/enr/federation/invitations.c \
    runtime/enr/federation/lender.c \
    runtime/enr/federation/remotes.c \
    runtime/enr/federation/resolve.c \
    runtime/enr/federation/routes.c \
    runtime/enr/federation/spaces.c
else
libnode_a_SOURCES += runtime/enr/federation/disabled.c
endif
endif
