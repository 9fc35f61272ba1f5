# RUN
# CHECKS: 62
# An imported module gives the verdicts of its schema, and marks what it leaves out.
cd "$scratch" || exit 2

verdict() { [ "$1" = 0 ] && echo "ok $2" || echo "not ok $2"; }
import() { # name, number of marks; the schema is on standard input
    name=$1
    cat >"$name.json"
    dolc import "$name.json" -o "$name.dol" 2>err && dolc check "$name.dol" &&
        dolc fmt --check "$name.dol" && [ "$(grep -c 'not imported' "$name.dol")" = "$2" ]
    verdict $? "$name is imported with $2 marks"
}
has() { grep -qF -- "$1" "$name.dol"; verdict $? "$name has $1"; }
judge() { # exit code, type, document
    printf '%s\n' "$3" >data.json
    dolc check "$name.dol" --data data.json --as "$name.$2" 2>/dev/null
    [ $? = "$1" ]
    verdict $? "$name gives $1 for $3"
}
valid() { judge 0 "$@"; }
invalid() { judge 1 "$@"; }
refused() { # message, schema
    printf '%s\n' "$2" >bad.json
    dolc import bad.json >out 2>err
    [ $? = 1 ] && [ ! -s out ] && grep -qF -- "$1" err
    verdict $? "refused: $1"
}

import shop 0 <<'EOF'
{"title": "order", "description": "An order.", "type": "object", "additionalProperties": false,
 "required": ["id", "note"],
 "properties": {
   "id": {"type": "integer", "minimum": 1},
   "note": {"anyOf": [{"type": "string", "maxLength": 2}, {"type": "null"}]},
   "size": {"enum": ["s", "x-l"], "default": "s"},
   "count": {"type": "integer", "minimum": 1, "default": 0},
   "mail": {"type": "string", "format": "email"},
   "tags": {"type": "array", "items": {"type": "string", "pattern": "^\\d"}, "uniqueItems": true},
   "next": {"$ref": "#"},
   "pet": {"oneOf": [{"$ref": "#/$defs/Cat"}, {"$ref": "#/$defs/Dog"}]}},
 "$defs": {
   "Cat": {"type": "object", "required": ["kind", "lives"],
           "properties": {"kind": {"const": "cat"}, "lives": {"type": "number"}}},
   "Dog": {"type": "object", "required": ["kind"], "properties": {"kind": {"const": "dog"}}}}}
EOF
has '/// An order.'
has '@json(tag = "kind")'
has '= OrderSize::S'
valid Order '{"id": 1, "note": null}'
valid Order '{"id": 1, "note": "éé", "size": "x-l", "tags": ["1", "2"], "pet": {"kind": "dog", "x": 1}}'
invalid Order '{"id": 1}'
invalid Order '{"id": "1", "note": null}'
invalid Order '{"id": 1, "note": "abc"}'
invalid Order '{"id": 1, "note": null, "count": null}'
invalid Order '{"id": 1, "note": null, "mail": "nobody"}'
invalid Order '{"id": 1, "note": null, "tags": ["1", "1"]}'
invalid Order '{"id": 1, "note": null, "next": {"id": 0, "note": null}}'
invalid Order '{"id": 1, "note": null, "pet": {"kind": "cat", "lives": "NaN"}}'
invalid Order '{"id": 1, "note": null, "other": 1}'

import logic 0 <<'EOF'
{"properties": {"mode": {"type": "string"}},
 "patternProperties": {"^n": {"type": "integer"}},
 "oneOf": [{"required": ["a"]}, {"required": ["b"]}, {"type": "string"}],
 "dependentRequired": {"b": ["c"]},
 "if": {"properties": {"mode": {"const": "on"}}, "required": ["mode"]}, "then": {"required": ["d"]}}
EOF
valid Logic '{"a": null, "mode": "off", "n1": 1, "x": []}'
valid Logic '{"b": 1, "c": 1, "mode": "on", "d": 1}'
invalid Logic '{"a": 1, "b": 1, "c": 1}'
invalid Logic '{"b": 1}'
invalid Logic '{"a": 1, "mode": "on"}'
invalid Logic '{"a": 1, "n1": "1"}'
invalid Logic '7' # fits two branches, since `required` applies only to objects

import overlap 0 <<'EOF'
{"type": "string", "oneOf": [{"pattern": "a"}, {"pattern": "b"}]}
EOF
valid Overlap '"a"'
invalid Overlap '"ab"'

import merged 0 <<'EOF'
{"type": "object", "allOf": [{"properties": {"a": {"type": "boolean"}}}],
 "properties": {"b": {}}, "unevaluatedProperties": false}
EOF
valid Merged '{"a": true, "b": 1}'
invalid Merged '{"c": 1}'

import old 0 <<'EOF'
{"$schema": "http://json-schema.org/draft-04/schema#", "type": "array", "minItems": 2,
 "items": [{"type": "number", "minimum": 0, "exclusiveMinimum": true},
           {"$ref": "#/definitions/a~1b", "maxLength": 0}],
 "additionalItems": false, "definitions": {"a/b": {"type": "string"}}}
EOF
valid Old '[0.5, "x"]'
invalid Old '[0, "x"]'
invalid Old '[1, "x", 1]'

import api 0 <<'EOF'
{"openapi": "3.0.3", "components": {"schemas": {
  "String": {"type": "string", "nullable": true},
  "User": {"type": "object", "required": ["if"],
           "properties": {"if": {"$ref": "#/components/schemas/String"}}}}}}
EOF
valid User '{"if": null}'
invalid User '{"if": 1}'

import paths 0 <<'EOF'
{"type": "object", "additionalProperties": false, "maxProperties": 2,
 "patternProperties": {"^/": {"type": "integer"}, "^x-": {"type": "string", "format": "regex"}}}
EOF
valid Paths '{"/a": 1, "x-a": "(?=a)"}'
invalid Paths '{"/a": "a"}'
invalid Paths '{"x-a": 1}'
invalid Paths '{"x-a": "("}'
invalid Paths '{"a": "a"}'
invalid Paths '{"/a": 1, "/b": 1, "x-a": ""}'

import ambiguous 1 <<'EOF'
{"type": "object", "patternProperties": {"a": {"type": "integer"}, "b": {"minimum": 1}}}
EOF

import pets 0 <<'EOF'
{"openapi": "3.1.0", "components": {"schemas": {
  "Pet": {"oneOf": [{"$ref": "#/components/schemas/Cat"}, {"$ref": "#/components/schemas/Dog"}],
          "discriminator": {"propertyName": "kind", "mapping": {"dog": "#/components/schemas/Dog"}}},
  "Cat": {"type": "object", "properties": {"kind": {"type": "string"}}},
  "Dog": {"type": "object", "properties": {"kind": {"type": "string"}, "bark": {"type": "boolean"}}}}}}
EOF
has '@json(tag = "kind")'
valid Pet '{"kind": "Cat", "bark": 1}'
invalid Pet '{"kind": "dog", "bark": 1}'
invalid Pet '{"kind": "Dog"}'

import partial 3 <<'EOF'
{"type": "object", "properties": {
  "a": {"type": "array", "contains": {"const": 1}},
  "b": {"type": "string", "pattern": "(?=x)"},
  "c": {"$ref": "other.json"}}}
EOF
grep -q '3 keywords were not imported' err
verdict $? "the marks are counted"
has '// not imported: contains at #/properties/a'
valid Partial '{"a": [], "b": "", "c": 1}'
invalid Partial '{"b": 1}'

refused 'bad.json:1:10: error' '{"type": }'
refused "there is no type 'text', at #/items" '{"items": {"type": "text"}}'
refused '`minimum` needs a number' '{"minimum": "1"}'
refused 'which does not exist' '{"$ref": "#/$defs/a"}'
refused 'through a cycle' '{"$ref": "#/$defs/a", "$defs": {"a": {"anyOf": [{"$ref": "#"}]}}}'
refused 'must be an object or a Boolean' '[]'
refused 'no components.schemas' '{"openapi": "3.1.0"}'
refused 'nested too deeply' "$(awk 'BEGIN {
    for (i = 0; i < 900; i++) { head = head "{\"items\":"; tail = tail "}" }
    print head "false" tail }')"
