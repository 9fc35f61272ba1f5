# RUN
# Judges the generated schemas with an independent validator, Python's jsonschema: see validate.py.
set -u
# Debian installs the module for the system's Python, which may not be the first on PATH.
for python in python3 /usr/bin/python3; do
    if "$python" -c 'from jsonschema import Draft202012Validator' 2>/dev/null; then
        exec "$python" "$srcdir/tests/compiler/emit/schema/validate.py" "$srcdir"
    fi
done
echo "no Python module jsonschema (Debian: python3-jsonschema)"
exit 77
