# RUN
# CHECKS: 1
# The messages for YAML with mistakes must have the places and underlines in yaml_errors.out.
grep -q 'define HAVE_LIBYAML' "$builddir/config.h" || { echo "no libyaml-dev"; exit 77; }
cd "$scratch" || exit 2
cp "$srcdir/tests/compiler/data/yaml.dol" .

show() { # NAME [TYPE]; the file is on standard input
    cat >"$1.yaml"
    {
        echo "== $1"
        dolc check yaml.dol --data "$1.yaml" --as "${2:-Service}" 2>&1
        echo "exit $?"
    } >>shown
}

show valid <<'END'
---
base: &base {cpu: .5, memory: 0x100}
name: no
on: on
ports: {80: http, 0x1BB: https}
limits:
  <<: *base
  cpu: 2
---
END
show values <<'END'
name: a name, that is ] too long # a comment
replicas: 0
ports: {é: "é", 70000: x}
args:
  - 3.10
  - 'it''s'
  - {a: b}
limits:
  cpu: |
    two
    cores
---
name:
limits: &wrong {cpu: 0, memory: 1}
args: *wrong
END
printf '\357\273\277name: é\r\nx: "a\342\200\250b"\r\nreplicas: many things\r\n' | show line_ends
show twice <<'END'
a: &a {x: 1}
name: a
ignored: {1: a, 0x1: b}
<<: *a
<<: *a
name: b
END
printf '# nothing\n' | show empty
printf 'name: a\nlimits:\n\tcpu: 1\n' | show tab
printf 'name: a: b\n' | show colon
printf 'name: a\nargs: [a, b\non: c\n' | show bracket
printf 'name: "a\n' | show quote
printf 'name: a\377\n' | show encoding
printf 'name: &a a\n---\nname: *a\n' | show anchor
printf 'args: &a [*a]\n' | show cycle
printf 'name: !Ref a\n' | show scalar_tag
printf 'args: !Join [a]\n' | show sequence_tag
printf 'replicas: !!int 1.5\n' | show mismatch
printf 'name: {{ name }}\n' | show template
printf '<<: [1]\n' | show merge
previous=x
for name in a b c d e f g h i; do
    echo "$name: &$name [$previous, $previous, $previous, $previous, $previous, $previous]"
    previous="*$name"
done | show laughs
awk 'BEGIN { for (i = 0; i < 100000; i++) print "[" }' | show deep
awk 'BEGIN { for (k = 0; k < 2; k++) {
    printf "k%d: &a%d\n", k, k
    for (i = 0; i < 1500; i++) print " ["
    print k ? " *a0" : " x"
    for (i = 0; i < 1500; i++) print " ]"
} }' | show deep_alias
printf 'password: hunter2\npassword: hunter3: x\n' | show personal Login

printf 'type: string\n---\ntype: string\n' >two.yaml
{ echo '== a schema with two documents' && dolc import two.yaml 2>&1; } >>shown

golden=$srcdir/tests/compiler/data/yaml_errors.out
[ "${DOLC_TEST_BLESS:-no}" = yes ] && cp shown "$golden"
diff "$golden" shown &&
    echo "ok the messages are those of yaml_errors.out"
