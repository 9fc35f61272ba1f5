# A Debian package of enr. Configure with --prefix=/usr so that enr finds the package's files.
EXTRA_DIST += runtime/enr/packaging/deb.sh
# The Ansible role with its playbooks, and the manifests for `enr admin operator`.
EXTRA_DIST += runtime/enr/packaging/ansible runtime/enr/packaging/kubernetes
deb: enr$(EXEEXT) dolc$(EXEEXT)
	@$(SHELL) $(srcdir)/runtime/enr/packaging/deb.sh . $(srcdir) $(PACKAGE_VERSION)
.PHONY: deb
