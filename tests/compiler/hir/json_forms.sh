# RUN
# CHECKS: 2
# The text form of HIR keeps the JSON forms.
set -u
cd "$scratch" || exit 2
check() { # name, command
    name=$1
    shift
    if "$@"; then echo "ok $name"; else echo "not ok $name"; fi
}
events() {
    dolc run "$1" --call foreign.events \
        --args '[[{"KeyCode":3,"type":"key_down"},{"a":true,"type":"custom","name":"n"}]]'
}

dolc dump --stage hir "$srcdir/tests/compiler/run/foreign.dol" >first.hir || exit 1
dolc dump --stage hir --after lower first.hir >second.hir
check "the text reads back" cmp first.hir second.hir
check "the forms apply" [ "$(events first.hir)" = \
    '[{"type":"key_down","KeyCode":3},{"type":"custom","a":true,"name":"n"}]' ]
