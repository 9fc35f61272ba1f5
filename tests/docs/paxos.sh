# RUN
# CHECKS: 2
# LONG
# The largest example of docs/dol/protocols.md must fit within the default limit of dolc prove.
if ! grep -q '^#define HAVE_LLVM' "$builddir/config.h"; then
    echo "the default limit suffices only for compiled code, and this build has no LLVM"
    exit 77
fi
. "$srcdir/tests/docs/protocols.inc"
check_protocol paxos
