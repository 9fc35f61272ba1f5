# DOLC_ADD_CFLAGS(FLAGS): adds each flag that the compiler takes to DOLC_CFLAGS.
AC_DEFUN([DOLC_ADD_CFLAGS], [
for dolc_flag in $1; do
    AC_MSG_CHECKING([whether $CC takes $dolc_flag])
    dolc_saved_cflags=$CFLAGS
    CFLAGS="$CFLAGS -Werror $dolc_flag"
    AC_COMPILE_IFELSE([AC_LANG_PROGRAM([], [])],
        [AC_MSG_RESULT([yes]); DOLC_CFLAGS="$DOLC_CFLAGS $dolc_flag"],
        [AC_MSG_RESULT([no])])
    CFLAGS=$dolc_saved_cflags
done
])

# DOLC_ADD_BOTH(FLAGS): the same for compiling and linking; a flag that is refused is an error,
# because it was asked for by name.
AC_DEFUN([DOLC_ADD_BOTH], [
AC_MSG_CHECKING([whether $CC takes $1])
dolc_saved_cflags=$CFLAGS
CFLAGS="$CFLAGS $1"
AC_LINK_IFELSE([AC_LANG_PROGRAM([], [])],
    [AC_MSG_RESULT([yes])
     DOLC_CFLAGS="$DOLC_CFLAGS $1"
     DOLC_LDFLAGS="$DOLC_LDFLAGS $1"],
    [AC_MSG_RESULT([no]); AC_MSG_ERROR([$CC does not take $1])])
CFLAGS=$dolc_saved_cflags
])

# DOLC_TRY_FLAGS(CFLAGS, LDFLAGS): adds the flags to DOLC_CFLAGS and DOLC_LDFLAGS if a program
# builds with them without a warning.
AC_DEFUN([DOLC_TRY_FLAGS], [
AC_MSG_CHECKING([whether $CC takes $1 $2])
dolc_saved_cflags=$CFLAGS
dolc_saved_ldflags=$LDFLAGS
CFLAGS="-Werror $1 $CFLAGS"
LDFLAGS="$2 $LDFLAGS"
AC_LINK_IFELSE([AC_LANG_PROGRAM([#include <stdio.h>], [[char line[64]; return !fgets(line, 64, stdin);]])],
    [AC_MSG_RESULT([yes])
     DOLC_CFLAGS="$DOLC_CFLAGS $1"
     DOLC_LDFLAGS="$DOLC_LDFLAGS $2"],
    [AC_MSG_RESULT([no])])
CFLAGS=$dolc_saved_cflags
LDFLAGS=$dolc_saved_ldflags
])

# DOLC_IF_CPP(CONDITION, ACTION): runs ACTION if the preprocessor condition is true with the user's
# flags.
AC_DEFUN([DOLC_IF_CPP], [AC_COMPILE_IFELSE([AC_LANG_PROGRAM([[
#if !($1)
#error false
#endif
]], [])], [$2])])

# _FORTIFY_SOURCE needs optimization, and would hide calls from AddressSanitizer's interceptors. A
# level that the compiler or the user has defined is kept.
AC_DEFUN([DOLC_ADD_HARDENING], [
DOLC_TRY_FLAGS([-fstack-protector-strong], [])
DOLC_TRY_FLAGS([], [-Wl,-z,relro -Wl,-z,now -Wl,-z,noexecstack])
DOLC_IF_CPP([!defined __PIE__], [DOLC_TRY_FLAGS([-fPIE], [-pie])])
AS_IF([test "$enable_asan" != yes],
      [DOLC_IF_CPP([defined __OPTIMIZE__ && !defined _FORTIFY_SOURCE],
                   [DOLC_TRY_FLAGS([-D_FORTIFY_SOURCE=2], [])])])
])

# Versioned symbols need a linker that knows version scripts.
AC_DEFUN([DOLC_CHECK_VERSION_SCRIPT], [
AC_MSG_CHECKING([whether the linker takes version scripts])
dolc_saved_ldflags=$LDFLAGS
LDFLAGS="$LDFLAGS -Wl,--version-script=$srcdir/compiler/driver/libdolc.map"
AC_LINK_IFELSE([AC_LANG_PROGRAM([], [])], [dolc_version_script=yes], [dolc_version_script=no])
LDFLAGS=$dolc_saved_ldflags
AC_MSG_RESULT([$dolc_version_script])
AM_CONDITIONAL([VERSION_SCRIPT], [test "$dolc_version_script" = yes])
])

AC_DEFUN([DOLC_CHECK_CMOCKA], [
have_cmocka=no
CMOCKA_LIBS=
AC_CHECK_HEADER([cmocka.h],
    [AC_CHECK_LIB([cmocka], [_cmocka_run_group_tests],
                  [have_cmocka=yes; CMOCKA_LIBS=-lcmocka])],
    [], [#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
])
AC_SUBST([CMOCKA_LIBS])
AM_CONDITIONAL([CMOCKA], [test "$have_cmocka" = yes])
])

# DOLC_CHECK_CONSENSUS(VERSION): finds out whether runtime/enr/base/engines can be built, which needs this
# version of Rust or a later one, and crates that cargo has or can download. Sets have_consensus and
# why_no_consensus.
AC_DEFUN([DOLC_CHECK_CONSENSUS], [
AC_ARG_WITH([consensus], [AS_HELP_STRING([--with-consensus=auto|yes|no],
            [build the consensus engine, which needs cargo and rustc $1 (auto)])],
            [], [with_consensus=auto])
AC_ARG_VAR([CARGO_BUILD_TARGET], [the target of cargo, for cross-compiling enr])
AC_CHECK_PROGS([CARGO], [cargo], [no])
have_consensus=no
why_no_consensus=
AS_IF([test "$with_consensus" = no], [why_no_consensus=" (switched off)"],
      [test "$CARGO" = no], [why_no_consensus=" (it needs cargo: install cargo-web and rustc-web)"],
      [test "$cross_compiling" = yes && test -z "$CARGO_BUILD_TARGET"],
      [why_no_consensus=" (cross-compiling it needs CARGO_BUILD_TARGET)"],
      [dolc_rust=`rustc --version 2>/dev/null | $SED 's/^rustc //; s/ .*//'`
       AS_VERSION_COMPARE([${dolc_rust:-0}], [$1],
           [why_no_consensus=" (rustc is ${dolc_rust:-missing}, and it needs $1)"])])
AS_IF([test -z "$why_no_consensus"],
      [AC_MSG_CHECKING([for the crates of the consensus engine])
       AS_IF([$CARGO fetch --locked --manifest-path "$srcdir/runtime/enr/base/engines/Cargo.toml" \
                  >&AS_MESSAGE_LOG_FD 2>&1],
             [have_consensus=yes],
             [why_no_consensus=" (cargo can't download its crates: see config.log)"])
       AC_MSG_RESULT([$have_consensus])])
AS_IF([test "$with_consensus$have_consensus" = yesno],
      [AC_MSG_ERROR([the consensus engine can't be built$why_no_consensus])])
AM_CONDITIONAL([CONSENSUS], [test "$have_consensus" = yes])
])

# DOLC_CHECK_NODE: finds out whether nodes can run on real machines, which needs the consensus engine
# and four libraries. Sets have_node, why_no_node and NODE_LIBS.
AC_DEFUN([DOLC_CHECK_NODE], [
AC_ARG_WITH([node], [AS_HELP_STRING([--with-node=auto|yes|no],
            [build 'enr node', which needs libuv, libsodium, libmicrohttpd and SQLite (auto)])],
            [], [with_node=auto])
have_node=no
why_no_node=
NODE_LIBS=
AS_IF([test "$with_node" = no], [why_no_node=" (switched off)"],
      [test "$have_consensus" = no], [why_no_node=" (it needs the consensus engine)"],
      [dolc_missing=
       dolc_libs=$LIBS
       AC_CHECK_HEADER([uv.h], [AC_CHECK_LIB([uv], [uv_loop_init], [NODE_LIBS="-luv"],
                       [dolc_missing="$dolc_missing libuv1-dev"])],
                       [dolc_missing="$dolc_missing libuv1-dev"])
       AC_CHECK_HEADER([sodium.h], [AC_CHECK_LIB([sodium], [sodium_init],
                       [NODE_LIBS="$NODE_LIBS -lsodium"],
                       [dolc_missing="$dolc_missing libsodium-dev"])],
                       [dolc_missing="$dolc_missing libsodium-dev"])
       AC_CHECK_HEADER([microhttpd.h], [AC_CHECK_LIB([microhttpd], [MHD_run],
                       [NODE_LIBS="$NODE_LIBS -lmicrohttpd"],
                       [dolc_missing="$dolc_missing libmicrohttpd-dev"])],
                       [dolc_missing="$dolc_missing libmicrohttpd-dev"])
       AC_CHECK_HEADER([sqlite3.h], [AC_CHECK_LIB([sqlite3], [sqlite3_open],
                       [NODE_LIBS="$NODE_LIBS -lsqlite3"],
                       [dolc_missing="$dolc_missing libsqlite3-dev"])],
                       [dolc_missing="$dolc_missing libsqlite3-dev"])
       LIBS=$dolc_libs
       AS_IF([test -z "$dolc_missing"], [have_node=yes],
             [why_no_node=" (install$dolc_missing)"])])
AS_IF([test "$with_node$have_node" = yesno],
      [AC_MSG_ERROR(['enr node' can't be built$why_no_node])])
AM_CONDITIONAL([NODE], [test "$have_node" = yes])

# Nodes can use a NATS server as their message bus. The library is loaded on demand, because its name
# changes with each version.
have_nats=no
why_no_nats=
AS_IF([test "$have_node" = yes],
      [AC_CHECK_HEADER([nats/nats.h], [have_nats=yes], [why_no_nats=" (install libnats-dev)"])])
AS_IF([test "$have_nats$enable_linked_libraries" = yesyes], [NODE_LIBS="$NODE_LIBS -lnats"])
AC_SUBST([NODE_LIBS])
AM_CONDITIONAL([NATS], [test "$have_nats" = yes])
])

# The headers of LLVM's C API, version 16 or later. dolc loads the library when it makes native code.
AC_DEFUN([DOLC_CHECK_LLVM], [
AC_ARG_WITH([llvm], [AS_HELP_STRING([--without-llvm], [leave the native target out])],
            [], [with_llvm=check])
AC_PATH_PROGS([LLVM_CONFIG], [llvm-config-19 llvm-config-18 llvm-config-17 llvm-config-16 dnl
                              llvm-config], [no])
have_llvm=no
why_no_llvm=
LLVM_CPPFLAGS=
AS_IF([test "$with_llvm" != no && test "$LLVM_CONFIG" != no],
      [LLVM_CPPFLAGS="-isystem `$LLVM_CONFIG --includedir`"
       dolc_saved_cppflags=$CPPFLAGS
       CPPFLAGS="$CPPFLAGS $LLVM_CPPFLAGS"
       AC_MSG_CHECKING([whether LLVM is version 16 or later])
       AC_COMPILE_IFELSE([AC_LANG_PROGRAM([[
#include <llvm/Config/llvm-config.h>
#include <llvm-c/Transforms/PassBuilder.h>
#if LLVM_VERSION_MAJOR < 16
#error too old
#endif
]], [])], [have_llvm=yes], [LLVM_CPPFLAGS=])
       AC_MSG_RESULT([$have_llvm])
       CPPFLAGS=$dolc_saved_cppflags])
AS_IF([test "$with_llvm$have_llvm" = yesno], [AC_MSG_ERROR([no headers of LLVM 16 or later])])
AS_IF([test "$with_llvm" = no], [why_no_llvm=" (switched off)"],
      [test "$have_llvm" = no], [why_no_llvm=" (no llvm-19-dev, or 16 to 18)"],
      [AC_DEFINE([HAVE_LLVM], [1], [The headers of LLVM are there])])
AC_SUBST([LLVM_CPPFLAGS])
AM_CONDITIONAL([LLVM], [test "$have_llvm" = yes])
])

# DOLC_CHECK_GATEWAY: finds out whether the gateway can be built, which needs a node and libcurl 7.85.
# Sets have_gateway, why_no_gateway and GATEWAY_LIBS.
AC_DEFUN([DOLC_CHECK_GATEWAY], [
AC_ARG_WITH([gateway], [AS_HELP_STRING([--with-gateway=auto|yes|no],
            [build the gateway, which needs 'enr node' and libcurl (auto)])],
            [], [with_gateway=auto])
have_gateway=no
why_no_gateway=
GATEWAY_LIBS=
AS_IF([test "$with_gateway" = no], [why_no_gateway=" (switched off)"],
      [test "$have_node" = no], [why_no_gateway=" (it needs enr node)"],
      [dolc_libs=$LIBS
       AC_CHECK_DECL([CURLOPT_PROTOCOLS_STR],
                     [AC_CHECK_LIB([curl], [curl_multi_socket_action],
                                   [have_gateway=yes; GATEWAY_LIBS=-lcurl])],
                     [], [#include <curl/curl.h>])
       LIBS=$dolc_libs
       AS_IF([test "$have_gateway" = no],
             [why_no_gateway=" (install libcurl4-openssl-dev, 7.85 or later)"])])
AS_IF([test "$with_gateway$have_gateway" = yesno],
      [AC_MSG_ERROR([the gateway can't be built$why_no_gateway])])
AC_SUBST([GATEWAY_LIBS])
AM_CONDITIONAL([GATEWAY], [test "$have_gateway" = yes])
])

# DOLC_FIND_SCRIPT(VARIABLE, FILE, PACKAGE): sets VARIABLE to the path of a JavaScript library, or
# adds its package to dolc_missing.
AC_DEFUN([DOLC_FIND_SCRIPT], [
AC_MSG_CHECKING([for $2])
$1=no
for dolc_directory in ${SCRIPT_DIRS-/usr/share/javascript/marked /usr/share/nodejs/dompurify/dist}; do
    AS_IF([test -f "$dolc_directory/$2"], [$1=$dolc_directory/$2; break])
done
AC_MSG_RESULT([$$1])
AS_IF([test "$$1" = no], [dolc_missing="$dolc_missing $3"])
AC_SUBST([$1])
])

# DOLC_CHECK_CHAT: finds the libraries of the gateway's chat page, and of the QR code that opens it.
# Sets have_chat, why_no_chat, have_qr, why_no_qr and QR_LIBS.
AC_DEFUN([DOLC_CHECK_CHAT], [
AC_ARG_VAR([SCRIPT_DIRS], [directories with marked.min.js and purify.min.js, for the chat page])
dolc_missing=
DOLC_FIND_SCRIPT([MARKED_JS], [marked.min.js], [libjs-marked])
DOLC_FIND_SCRIPT([PURIFY_JS], [purify.min.js], [node-dompurify])
have_chat=no
why_no_chat=
AS_IF([test "$have_gateway" = no], [why_no_chat=" (it needs the gateway)"],
      [test -n "$dolc_missing"], [why_no_chat=" (install$dolc_missing)"], [have_chat=yes])
have_qr=no
why_no_qr=
QR_LIBS=
AC_CHECK_HEADER([qrcodegen/qrcodegen.h],
                [AC_CHECK_LIB([qrcodegen], [qrcodegen_encodeText], [have_qr=yes QR_LIBS=-lqrcodegen])])
AS_IF([test "$have_qr" = no], [why_no_qr=" (install libqrcodegen-dev)"])
AC_SUBST([QR_LIBS])
AM_CONDITIONAL([CHAT], [test "$have_chat" = yes])
AM_CONDITIONAL([QR], [test "$have_qr" = yes])
])

# DOLC_CHECK_SPIRITS(VERSION): finds out whether Spirits can run, which needs the gateway, this version
# of Rust, and a processor that the worker's seccomp filter knows. Sets have_spirits and why_no_spirits.
AC_DEFUN([DOLC_CHECK_SPIRITS], [
AC_ARG_WITH([spirits], [AS_HELP_STRING([--with-spirits=auto|yes|no],
            [build 'enr spirit', which needs the gateway and rustc $1 (auto)])],
            [], [with_spirits=auto])
have_spirits=no
why_no_spirits=" (it needs x86-64 or AArch64)"
DOLC_IF_CPP([defined __LP64__ && (defined __x86_64__ || defined __AARCH64EL__)], [why_no_spirits=])
AS_IF([test "$with_spirits" = no], [why_no_spirits=" (switched off)"],
      [test "$have_gateway" = no], [why_no_spirits=" (it needs the gateway)"],
      [AS_VERSION_COMPARE([$dolc_rust], [$1],
           [why_no_spirits=" (it needs rustc $1: install rustc-web from bookworm-security)"])])
AS_IF([test -z "$why_no_spirits"],
      [AC_MSG_CHECKING([for the crates of the WebAssembly engine])
       AS_IF([$CARGO fetch --locked --manifest-path "$srcdir/runtime/enr/platform/worker/Cargo.toml" \
                  >&AS_MESSAGE_LOG_FD 2>&1],
             [have_spirits=yes],
             [why_no_spirits=" (cargo can't download its crates: see config.log)"])
       AC_MSG_RESULT([$have_spirits])])
AS_IF([test "$with_spirits$have_spirits" = yesno],
      [AC_MSG_ERROR(['enr spirit' can't be built$why_no_spirits])])
AM_CONDITIONAL([SPIRITS], [test "$have_spirits" = yes])
])

# DOLC_CHECK_PLAYGROUND: sets have_playground and why_no_playground. The playground needs a clang
# that can link programs for wasm32-wasi, including the 128-bit arithmetic of compiler-rt.
AC_DEFUN([DOLC_CHECK_PLAYGROUND], [
AC_MSG_CHECKING([whether $CLANG can link for wasm32-wasi])
echo 'int main(void) { return 0; }' >conftest.c
AS_IF([$CLANG --target=wasm32-wasi conftest.c -o conftest.wasm >&AS_MESSAGE_LOG_FD 2>&1],
      [have_playground=yes why_no_playground=],
      [have_playground=no
       why_no_playground=" (install clang, lld, wasi-libc and libclang-rt-14-dev-wasm32)"])
rm -f conftest.c conftest.wasm
AC_MSG_RESULT([$have_playground])
AC_ARG_VAR([JS_YAML], [the file js-yaml.min.js, with which the playground reads YAML])
: "${JS_YAML=/usr/share/nodejs/js-yaml/dist/js-yaml.min.js}"
AS_IF([test "$have_playground" = yes && test ! -r "$JS_YAML"],
      [have_playground=no why_no_playground=" (install node-js-yaml)"])
AC_SUBST([why_no_playground])
])
