# A Debian package of enr. Configure with --prefix=/usr so that enr finds the package's files.
EXTRA_DIST += runtime/enr/packaging/deb.sh
deb: enr$(EXEEXT)
	@$(SHELL) $(srcdir)/runtime/enr/packaging/deb.sh . $(srcdir) $(PACKAGE_VERSION)
.PHONY: deb
