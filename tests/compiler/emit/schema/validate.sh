# RUN
# CHECKS: 10
# Judges the generated schemas with an independent validator, Python's jsonschema: see validate.py.
set -u
. "$srcdir/tests/compiler/emit/schema/python.inc"
exec "$python" "$srcdir/tests/compiler/emit/schema/validate.py" "$srcdir"
