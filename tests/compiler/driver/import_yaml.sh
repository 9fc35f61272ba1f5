# RUN
# CHECKS: 1
# `dolc import` reads a schema in YAML as it reads the same in JSON.
cd "$scratch" || exit 2
echo '{"type": "array", "items": {"type": "integer", "maximum": 3}}' >a.json
printf 'type: array\nitems:\n  type: integer\n  maximum: 3\n' >a.yaml
dolc import a.yaml >got 2>err
! grep -q 'libyaml' err || { echo "dolc cannot read YAML"; exit 77; }
dolc import a.json | cmp - got && echo "ok the same module" || echo "not ok the same module"
