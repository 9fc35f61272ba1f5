# RUN
# CHECKS: 1
# NEEDS: python3
# dolc must read the same values from random YAML as PyYAML's own parser, which is not libyaml.
grep -q 'define HAVE_LIBYAML' "$builddir/config.h" || { echo "no libyaml-dev"; exit 77; }
for python in python3 /usr/bin/python3; do
    "$python" -c 'import yaml' 2>/dev/null &&
        exec "$python" "$srcdir/tests/compiler/data/yaml_oracle.py" dolc "$scratch" 1 150
done
echo "no python3-yaml"
exit 77
