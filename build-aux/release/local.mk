# `make release` writes release/ in the build directory; see docs/internals/releasing.md.
EXTRA_DIST += build-aux/release

RELEASE_WORK = release-work
release:
	python3 -B $(srcdir)/build-aux/release/release.py --work $(RELEASE_WORK) --output release \
	    $(addprefix --platform=,$(PLATFORMS)) $(addprefix --key=,$(RELEASE_KEY)) \
	    $(addprefix --url=,$(RELEASE_URL))
.PHONY: release
