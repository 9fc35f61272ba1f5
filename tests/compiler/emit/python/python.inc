# Finds a Python that can build extensions, and sets $python, $here and $wanted.
here=$srcdir/tests/compiler/emit/python
wanted=$srcdir/tests/compiler/data/wanted
export DOLC_STDLIB=$srcdir/stdlib PYTHONDONTWRITEBYTECODE=1 PIP_DISABLE_PIP_VERSION_CHECK=1
unset PYTHONPATH
for python in /usr/bin/python3 python3 ''; do
    [ -n "$python" ] ||
        { echo "no Python 3.11 with headers, pip, setuptools, wheel and venv"; exit 77; }
    "$python" -c 'import importlib.util as u, os, sys, sysconfig
assert sys.version_info >= (3, 11) and os.path.exists(sysconfig.get_path("include") + "/Python.h")
assert all(map(u.find_spec, ["pip", "setuptools", "wheel", "ensurepip"]))' 2>/dev/null && break
done

# step NAME COMMAND...: reports one result, and ends the test if the command fails.
step() {
    name=$1
    shift
    if "$@" >"$scratch/log" 2>&1; then
        echo "ok $name"
    else
        echo "not ok $name"
        tail -n 60 "$scratch/log"
        exit 1
    fi
}

generate_features() { # directory
    dolc "$here/spec/features.dol" "$here/spec/parts.dol" "$wanted.dol" --target python -o "$1"
}
