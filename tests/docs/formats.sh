# RUN
# CHECKS: 16
# LONG
# The formats of docs/examples/formats must accept their samples and report mistakes at their lines.
set -u
examples=$srcdir/docs/examples/formats
if ! /usr/bin/python3 -c 'import jsonschema, tomllib, yaml' 2>/dev/null; then
    echo "no Python modules jsonschema and yaml (Debian: python3-jsonschema, python3-yaml)"
    exit 77
fi
if dolc test --written --deny warnings "$examples" >"$scratch/log" 2>&1; then
    echo "ok the tests of the formats pass"
else
    echo "not ok the tests of the formats pass: $(head -n 3 "$scratch/log")"
fi
/usr/bin/python3 "$srcdir/tests/docs/formats.py" "$examples"
