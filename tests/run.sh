#!/bin/sh
# Runs tests from a build directory; see --help. harness/runner/ is the implementation.
command -v python3 >/dev/null || { echo "the tests need python3; please install it" >&2; exit 2; }
exec python3 -B "$(dirname "$0")/harness/runner" "$@"
