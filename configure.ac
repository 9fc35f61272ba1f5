AC_PREREQ([2.69])
AC_INIT([dolc], [0.2.0], [], [dolc])
AC_CONFIG_SRCDIR([compiler/driver/main.c])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_MACRO_DIRS([m4])
AC_CONFIG_HEADERS([config.h])
AM_INIT_AUTOMAKE([1.15 foreign subdir-objects dist-xz no-dist-gzip -Wall -Wno-portability])
AM_SILENT_RULES([yes])

AC_PROG_CC
AM_PROG_AR
LT_INIT
AC_CHECK_TOOL([OBJCOPY], [objcopy], [no])
AC_PROG_MKDIR_P
AC_PROG_SED
AC_PROG_AWK

# The version of libdolc's interface, as current:revision:age. The manual of libtool explains when
# each number changes.
AC_SUBST([LIBDOLC_VERSION], [0:0:0])
AC_SUBST([LIBDOL_VERSION], [0:0:0])

# --- generators: only needed when lexer.re or parser.y is newer than what the tarball carries
AM_MISSING_PROG([RE2C], [re2c])
AM_MISSING_PROG([BISON], [bison])
AC_CHECK_PROG([have_re2c], [re2c], [yes], [no])
AC_CHECK_PROG([have_bison], [bison], [yes], [no])
AS_IF([test ! -f "$srcdir/compiler/syntax/lexer.c" && test "$have_re2c$have_bison" != yesyes],
      [AC_MSG_ERROR([building from a checkout needs re2c and bison (a release tarball does not)])])

# --- build variants
AC_ARG_ENABLE([werror], [AS_HELP_STRING([--enable-werror], [treat compiler warnings as errors])],
              [], [enable_werror=no])
AC_ARG_ENABLE([debug], [AS_HELP_STRING([--enable-debug], [verify the HIR after every pass])],
              [], [enable_debug=no])
AC_ARG_ENABLE([asan], [AS_HELP_STRING([--enable-asan], [build with AddressSanitizer])],
              [], [enable_asan=no])
AC_ARG_ENABLE([ubsan], [AS_HELP_STRING([--enable-ubsan],
              [build with UndefinedBehaviorSanitizer])], [], [enable_ubsan=no])
AC_ARG_ENABLE([gcov], [AS_HELP_STRING([--enable-gcov], [record line coverage])],
              [], [enable_gcov=no])
AC_ARG_ENABLE([fuzzers], [AS_HELP_STRING([--enable-fuzzers],
              [build the libFuzzer targets (needs clang)])], [], [enable_fuzzers=no])
AC_ARG_ENABLE([hardening], [AS_HELP_STRING([--disable-hardening],
              [omit the stack protector, _FORTIFY_SOURCE, full RELRO and PIE])],
              [], [enable_hardening=yes])
AC_ARG_ENABLE([ccache], [AS_HELP_STRING([--disable-ccache],
              [do not use ccache, even if it is installed])], [], [enable_ccache=check])

DOLC_CFLAGS=
DOLC_LDFLAGS=
DOLC_ADD_CFLAGS([-std=c11 -ffp-contract=off -fvisibility=hidden])
DOLC_ADD_CFLAGS([-Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wstrict-prototypes])
DOLC_ADD_CFLAGS([-Wmissing-prototypes -Wpointer-arith -Wwrite-strings -Wvla])
AS_IF([test "$enable_werror" = yes], [DOLC_ADD_CFLAGS([-Werror])])
AS_IF([test "$enable_asan" = yes], [DOLC_ADD_BOTH([-fsanitize=address -fno-omit-frame-pointer])])
AS_IF([test "$enable_ubsan" = yes], [DOLC_ADD_BOTH([-fsanitize=undefined])
       DOLC_ADD_BOTH([-fno-sanitize-recover=all])])
AS_IF([test "$enable_gcov" = yes], [DOLC_ADD_BOTH([--coverage])])
AS_IF([test "$enable_fuzzers" = yes], [DOLC_ADD_BOTH([-fsanitize=fuzzer-no-link])])
AS_IF([test "$enable_hardening" = yes], [DOLC_ADD_HARDENING])
AS_IF([test "$enable_debug" = yes], [AC_DEFINE([DOLC_VERIFY], [1], [Verify the HIR after passes])])
AC_SUBST([DOLC_CFLAGS])
AC_SUBST([DOLC_LDFLAGS])
AM_CONDITIONAL([FUZZERS], [test "$enable_fuzzers" = yes])
AM_CONDITIONAL([GCOV], [test "$enable_gcov" = yes])

# --- what the platform offers
AC_CANONICAL_HOST
AS_CASE([$host_os], [darwin*], [system=darwin], [mingw*], [system=windows], [system=linux])
AS_IF([test "$system" = windows], [CPPFLAGS="$CPPFLAGS -D_FILE_OFFSET_BITS=64"])
AS_IF([test "$system" = darwin], [CPPFLAGS="$CPPFLAGS -D_DARWIN_C_SOURCE"])
AM_CONDITIONAL([DARWIN], [test "$system" = darwin])
AM_CONDITIONAL([WINDOWS], [test "$system" = windows])
AC_ARG_ENABLE([portable-os], [AS_HELP_STRING([--enable-portable-os],
              [build enr as for macOS: without epoll and without isolation])],
              [], [enable_portable_os=no])
AS_IF([test "$system" != linux], [enable_portable_os=yes])
AM_CONDITIONAL([PORTABLE_OS], [test "$enable_portable_os" = yes])
AC_ARG_VAR([DOLC_FOR_BUILD], [a dolc that runs on this machine, for cross-compiling enr])
AC_SEARCH_LIBS([dlopen], [dl])
AC_SEARCH_LIBS([sqrt], [m])
AC_SEARCH_LIBS([pthread_create], [pthread])
DOLC_CHECK_VERSION_SCRIPT

# Headers of optional libraries. The libraries themselves are loaded at run time, when they are
# needed, unless they are linked.
AC_ARG_ENABLE([linked-libraries], [AS_HELP_STRING([--enable-linked-libraries],
              [link Binaryen, libyaml and libnats, instead of loading them on demand])],
              [], [enable_linked_libraries=no])
AC_ARG_WITH([binaryen], [AS_HELP_STRING([--without-binaryen], [leave the WASM target out])],
            [], [with_binaryen=check])
have_binaryen=no
AS_IF([test "$with_binaryen" != no],
      [AC_CHECK_HEADER([binaryen-c.h], [have_binaryen=yes])])
why_no_binaryen="no binaryen-c.h"
# Versions 110 to 117 changed the parameters of functions one after the other.
AS_IF([test "$have_binaryen" = yes],
      [AC_CHECK_DECLS([BinaryenFeatureExtendedConst, BinaryenFeatureStrings, BinaryenAddDataSegment],
                      [], [], [#include <binaryen-c.h>])
       AS_CASE([$ac_cv_have_decl_BinaryenFeatureExtendedConst:$ac_cv_have_decl_BinaryenFeatureStrings:$ac_cv_have_decl_BinaryenAddDataSegment],
               [yes:no:no|*:yes], [],
               [have_binaryen=no
                why_no_binaryen="binaryen-c.h is incompatible; it needs Binaryen 108, or 118 or later"])])
AS_IF([test "$with_binaryen$have_binaryen" = yesno], [AC_MSG_ERROR([$why_no_binaryen])])
# The tarball contains libdol as WebAssembly. In a checkout it is built.
AC_CHECK_PROGS([CLANG], [clang clang-19 clang-18 clang-17 clang-16 clang-15 clang-14], [no])
AC_CHECK_PROGS([WASM_LD], [wasm-ld wasm-ld-19 wasm-ld-18 wasm-ld-17 wasm-ld-16 wasm-ld-15 dnl
                           wasm-ld-14], [no])
why_no_wasm=
AS_IF([test "$have_binaryen" = no], [why_no_wasm=" ($why_no_binaryen)"],
      [test ! -f "$srcdir/compiler/emit/wasm/runtime_bytes.h" &&
       (test "$CLANG" = no || test "$WASM_LD" = no)],
      [have_binaryen=no
       why_no_wasm=" (a checkout needs clang and wasm-ld for it; a release tarball does not)"])
AS_IF([test "$have_binaryen" = yes],
      [AC_DEFINE([HAVE_BINARYEN], [1], [binaryen-c.h is there])])
AM_CONDITIONAL([BINARYEN], [test "$have_binaryen" = yes])

DOLC_CHECK_LLVM

AC_ARG_WITH([libyaml], [AS_HELP_STRING([--without-libyaml], [leave out the reading of YAML data])],
            [], [with_libyaml=check])
have_libyaml=no
why_no_libyaml=
AS_IF([test "$with_libyaml" != no],
      [AC_CHECK_HEADER([yaml.h], [have_libyaml=yes], [why_no_libyaml=" (install libyaml-dev)"])])
AS_IF([test "$with_libyaml$have_libyaml" = yesno], [AC_MSG_ERROR([yaml.h not found])])
AS_IF([test "$have_libyaml" = yes], [AC_DEFINE([HAVE_LIBYAML], [1], [yaml.h is there])])
AS_IF([test "$enable_linked_libraries" = yes],
      [CPPFLAGS="$CPPFLAGS -DLINKED_LIBRARIES"
       AS_IF([test "$have_binaryen" = yes], [LINKED_LIBS=-lbinaryen])
       AS_IF([test "$have_libyaml" = yes], [LINKED_LIBS="$LINKED_LIBS -lyaml"])])
AC_SUBST([LINKED_LIBS])
DOLC_CHECK_PLAYGROUND

# The consensus engine of the network is written in Rust. Nothing else needs it.
DOLC_CHECK_CONSENSUS([1.85])
DOLC_CHECK_NODE
DOLC_CHECK_GATEWAY
DOLC_CHECK_CHAT
DOLC_CHECK_SPIRITS([1.86])
AM_CONDITIONAL([WORKER], [test "$have_spirits$enable_portable_os" = yesno])

# --- needed only by the tests
DOLC_CHECK_CMOCKA
AC_CHECK_PROG([VALGRIND], [valgrind], [valgrind])

# This comes last, because the programs that configure compiles are not worth caching.
have_ccache=no
AS_IF([test "$enable_ccache" != no], [AC_CHECK_PROG([CCACHE], [ccache], [ccache])], [CCACHE=])
AS_CASE([$CC:$CCACHE], [*ccache*:*], [have_ccache=yes], [*:?*], [have_ccache=yes CC="$CCACHE $CC"])
AS_IF([test "$enable_ccache$have_ccache" = yesno], [AC_MSG_ERROR([ccache not found])])

AC_CONFIG_FILES([Makefile libdolc.pc libdol.pc])
# dolc looks for its standard library beside itself first, so that it can run from the build
# directory.
AC_CONFIG_COMMANDS([stdlib],
    [test -e stdlib || ln -s "`cd "$srcdir" && pwd`/stdlib" stdlib])
AC_OUTPUT

AC_MSG_NOTICE([
  dolc $PACKAGE_VERSION
    install to          $prefix
    compiler            $CC $CFLAGS
    warnings are errors $enable_werror
    sanitizers          asan=$enable_asan ubsan=$enable_ubsan
    hardening           $enable_hardening
    checked build       $enable_debug
    WASM target         $have_binaryen$why_no_wasm
    native target       $have_llvm$why_no_llvm
    YAML data           $have_libyaml$why_no_libyaml
    make playground     $have_playground$why_no_playground
    consensus engine    $have_consensus$why_no_consensus
    enr node            $have_node$why_no_node
    NATS as a bus       $have_nats$why_no_nats
    gateway             $have_gateway$why_no_gateway
    chat page           $have_chat$why_no_chat
    QR codes            $have_qr$why_no_qr
    enr spirit          $have_spirits$why_no_spirits
    portable code only  $enable_portable_os
    unit tests          $have_cmocka (cmocka)
])
