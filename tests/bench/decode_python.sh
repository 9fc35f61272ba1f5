#!/bin/sh
# Compares a package from --target python with pydantic and msgspec: the processor time from JSON
# bytes to a validated order. It installs them from PyPI.
# usage: decode_python.sh BUILDDIR SRCDIR
set -eu
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
python=$work/venv/bin/python
export DOLC_STDLIB=$src/stdlib PIP_DISABLE_PIP_VERSION_CHECK=1

if ! python3 -m venv "$work/venv" ||
    ! "$python" -m pip install -q pydantic==2.14.4 msgspec==0.23.0; then
    echo "decode_python: skipped, cannot install pydantic and msgspec"
    exit 0
fi
"$build/dolc" "$src/docs/examples/orders/orders.dol" --target python -o "$work/orders"
"$python" -m pip install -q "$work/orders"
"$python" "$src/tests/bench/decode_python.py"
