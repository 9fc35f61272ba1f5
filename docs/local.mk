# The parts of the documentation that are in the tarball. The pages of docs/diagnostics/ are listed
# in driver/local.mk.
dist_man1_MANS += docs/man/dolc.1 docs/man/enr.1
EXTRA_DIST += docs/dol
EXTRA_DIST += docs/README.md docs/enr docs/errata.md docs/glossary.md docs/install.md \
    docs/internals docs/operations

bashcompletiondir = $(datadir)/bash-completion/completions
zshcompletiondir = $(datadir)/zsh/site-functions
fishcompletiondir = $(datadir)/fish/vendor_completions.d
dist_zshcompletion_DATA = docs/completions/_dolc docs/completions/_enr
dist_fishcompletion_DATA = docs/completions/dolc.fish docs/completions/enr.fish
EXTRA_DIST += docs/completions/dolc.bash docs/completions/enr.bash
install-data-hook:
	$(MKDIR_P) "$(DESTDIR)$(bashcompletiondir)"
	$(INSTALL_DATA) $(srcdir)/docs/completions/dolc.bash "$(DESTDIR)$(bashcompletiondir)/dolc"
	$(INSTALL_DATA) $(srcdir)/docs/completions/enr.bash "$(DESTDIR)$(bashcompletiondir)/enr"
uninstall-hook:
	rm -f "$(DESTDIR)$(bashcompletiondir)/dolc" "$(DESTDIR)$(bashcompletiondir)/enr"

# --- docs/examples/enr-demo: the demonstration of specs/enr as a C program
EXTRA_DIST += docs/examples
EXTRA_PROGRAMS += enr-demo
enr_demo_SOURCES = docs/examples/enr-demo/main.c
enr_demo_CPPFLAGS = -Ienr-demo.gen -I$(top_srcdir)/runtime
enr_demo_LDADD = enr-demo.gen/generated.a libdol.la
docs/examples/enr-demo/enr_demo-main.$(OBJEXT): enr-demo.gen/generated.a

enr-demo.gen/generated.a: dolc$(EXEEXT) $(wildcard $(top_srcdir)/specs/*.dol $(top_srcdir)/specs/*/*.dol \
    $(top_srcdir)/stdlib/*.dol)
	$(AM_V_GEN)rm -rf enr-demo.gen && ./dolc compile $(srcdir)/specs/demo.dol -I $(srcdir)/specs --target c -o enr-demo.gen
	$(AM_V_CC)for file in `find enr-demo.gen -name '*.c' -type f`; do \
	    $(CC) $(AM_CFLAGS) $(CFLAGS) -Ienr-demo.gen -I$(top_srcdir)/runtime \
	    -c $$file -o $${file%.c}.o || exit 1; done
	$(AM_V_AR)$(AR) cr $@ `find enr-demo.gen -name '*.o'`
clean-local: clean-playground
	rm -rf enr-demo.gen enr.gen
