# The only Makefile. Each folder of compiler/ adds its files to the lists below in its own local.mk.
ACLOCAL_AMFLAGS = -I m4
AM_CPPFLAGS = $(LLVM_CPPFLAGS) -I$(top_srcdir)/compiler -I$(top_builddir)/compiler -I$(top_srcdir)/include \
    -I$(top_srcdir)/runtime \
    -D_XOPEN_SOURCE=700 -DDOLC_DATADIR='"$(pkgdatadir)"' -DDOLC_LIBDIR='"$(pkglibdir)"'
AM_CFLAGS = $(DOLC_CFLAGS)
AM_LDFLAGS = $(DOLC_LDFLAGS) $(if $(filter -fsanitize=address,$(DOLC_LDFLAGS)),$(load_cxx_library))
# Binaryen is loaded on demand and throws exceptions, which AddressSanitizer can intercept only if
# the C++ library was loaded at startup.
load_cxx_library = -Wl,--push-state,--no-as-needed,-l:libstdc++.so.6,--pop-state

# ccache then reads the compiler's dependency files, instead of running the preprocessor again.
export CCACHE_DEPEND = 1

# The dolc that generates sources during the build.
build_dolc = $(or $(DOLC_FOR_BUILD),./dolc$(EXEEXT))

bin_PROGRAMS = dolc
lib_LTLIBRARIES = libdolc.la
noinst_LTLIBRARIES = libdolc-core.la
check_PROGRAMS =
EXTRA_PROGRAMS =
include_HEADERS = include/dolc.h
pkgconfigdir = $(libdir)/pkgconfig
pkgconfig_DATA = libdolc.pc libdol.pc
dist_man1_MANS =
BUILT_SOURCES =
CLEANFILES =
EXTRA_DIST =

# --- lists that the fragments extend
libdolc_sources =
unit_programs =
test_helpers =

include runtime/util/local.mk
include compiler/source/local.mk
include compiler/syntax/local.mk
include compiler/regex/local.mk
include compiler/sema/local.mk
include compiler/hir/local.mk
include compiler/fmt/local.mk
include compiler/import/local.mk
include compiler/eval/local.mk
include compiler/breaking/local.mk
include compiler/testing/local.mk
include compiler/explore/local.mk
include compiler/prove/local.mk
include compiler/solver/local.mk
include compiler/doc/local.mk
include compiler/emit/c/local.mk
include compiler/emit/wasm/local.mk
include compiler/emit/llvm/local.mk
include compiler/emit/schema/local.mk
include compiler/jit/local.mk
include compiler/data/local.mk
include compiler/driver/local.mk
include compiler/lsp/local.mk
include runtime/dol/local.mk
include runtime/wasm/local.mk
include compiler/emit/package/local.mk
include compiler/emit/python/local.mk
include compiler/emit/rust/local.mk
include runtime/enr/local.mk
include build-aux/release/local.mk
include docs/local.mk
include editors/local.mk
include tests/local.mk

# Everything but main(): dolc and the tests are linked with it directly, and libdolc exports only
# its API.
libdolc_core_la_SOURCES = $(libdolc_sources)
libdolc_core_la_LIBADD = libdol-core.la libutil-core.la $(LINKED_LIBS)

libdolc_la_SOURCES =
libdolc_la_LIBADD = libdolc-core.la
libdolc_la_LDFLAGS = $(AM_LDFLAGS) -version-info $(LIBDOLC_VERSION) -no-undefined
libdolc_la_DEPENDENCIES = libdolc-core.la compiler/driver/libdolc.map \
    compiler/driver/link_library.sh
if VERSION_SCRIPT
libdolc_la_LDFLAGS += -Wl,--version-script=$(top_srcdir)/compiler/driver/libdolc.map
endif

libdolc_la_LINK = LD='$(LD)' NM='$(NM)' AR='$(AR)' RANLIB='$(RANLIB)' $(SHELL) \
    $(top_srcdir)/compiler/driver/link_library.sh '$(OBJCOPY)' .libs/libdolc.a \
    '--localize-symbol=dol_*' dolc_new \
    $(LIBTOOL) $(AM_V_lt) --tag=CC $(AM_LIBTOOLFLAGS) $(LIBTOOLFLAGS) --mode=link \
    $(CCLD) $(AM_CFLAGS) $(CFLAGS) $(libdolc_la_LDFLAGS) $(LDFLAGS) -o $@

dolc_SOURCES = compiler/driver/main.c
dolc_LDADD = libdolc-core.la

# `make dolc` needs this rule, because it does not build BUILT_SOURCES by itself.
$(libdolc_core_la_OBJECTS): | $(BUILT_SOURCES)

# If shared libraries are enabled, libtool compiles every file with and without -fPIC, but puts only
# the PIC object into a convenience library. This flag omits the other object. It is set on the
# objects because a per-library LIBTOOLFLAGS variable would make Automake rename them.
$(libdolc_core_la_OBJECTS) $(libdol_core_la_OBJECTS) $(libutil_core_la_OBJECTS): \
    AM_LIBTOOLFLAGS = --tag=disable-static

# --- re2c and Bison; their output is part of the tarball
.re.c:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(RE2C) -W --no-generation-date $(RE2CFLAGS) -o $@ $<
SUFFIXES = .re

compiler/syntax/parser.c: compiler/syntax/parser.y
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(BISON) -Wall -Werror -Wno-yacc \
	    --defines=compiler/syntax/parser.h -o $@ $(srcdir)/compiler/syntax/parser.y
compiler/syntax/parser.h: compiler/syntax/parser.c
	@test -f $@ || test -f $(srcdir)/$@

# --- data: the library and the specifications are installed and shipped as they are
EXTRA_DIST += compiler/driver/libdolc.map compiler/driver/link_library.sh LICENSE LICENSE-MIT LICENSE-APACHE \
    README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md .clang-format \
    .pre-commit-hooks.yaml .github

install-data-local:
	cd $(srcdir) && find stdlib specs -name '*.dol' -o -name '*.h' -o -name dol.toml | \
	    while read -r file; do \
	    $(MKDIR_P) "$(DESTDIR)$(pkgdatadir)/$${file%/*}" && \
	    $(INSTALL_DATA) "$$file" "$(DESTDIR)$(pkgdatadir)/$$file" || exit 1; \
	done
uninstall-local:
	rm -rf "$(DESTDIR)$(pkgdatadir)/stdlib" "$(DESTDIR)$(pkgdatadir)/specs"
	-rmdir "$(DESTDIR)$(pkgdatadir)" 2>/dev/null

distclean-local:
	test ! -h stdlib || rm -f stdlib

# In the build directory stdlib is a link, which EXTRA_DIST would not treat as a folder.
dist-hook:
	cp -R $(srcdir)/stdlib $(srcdir)/specs $(distdir)/
	find $(distdir)/tests '(' -name '*.o' -o -name '*.lo' -o -name '.libs' -o -name '.deps' \
	    -o -name '.dirstamp' ')' -prune -exec rm -rf {} +
	cd $(distdir) && rm -f $(check_PROGRAMS) $(test_helpers)

AM_DISTCHECK_CONFIGURE_FLAGS = --enable-werror
