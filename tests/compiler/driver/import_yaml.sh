# RUN
# CHECKS: 2
# `dolc import` reads a schema in YAML as it reads the same in JSON.
cd "$scratch" || exit 2
echo '{"type": "array", "items": {"type": "integer", "maximum": 3}}' >a.json
printf 'type: array\nitems:\n  type: integer\n  maximum: 3\n' >a.yaml
dolc import a.yaml >got 2>err
! grep -q 'libyaml' err || { echo "dolc cannot read YAML"; exit 77; }
dolc import a.json | cmp - got && echo "ok the same module" || echo "not ok the same module"
printf -- '---\ntype: string\n' >>a.yaml
dolc import a.yaml 2>&1 | grep -q 'it must have exactly one YAML document' && echo "ok two documents" ||
    echo "not ok two documents"
