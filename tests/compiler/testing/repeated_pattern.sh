# RUN
# CHECKS: 1
# One rule requires a pattern, and a branch of another excludes it. If the generator gave up when it
# picks that branch, it would never complete a value with this many fields.
cd "$scratch" || exit 2
cat >words.dol <<'END'
gene Word {
    type: String
    constraint letters { this.value.matches("^[a-z]+$") }
    constraint no_triple { not this.value.matches("^[a-z]+$") or not this.value.contains("zzz") }
}
pub fun accepts(text: Text) {}
gene Text {
END
for i in 1 2 3 4; do printf "    has w$i%s: Word\n" a b c d e; done >>words.dol
echo '}' >>words.dol
dolc test words.dol --cases 5 2>&1 | grep -q '^1 passed, 0 failed, 0 not run' &&
    echo "ok values are generated" || echo "not ok values are generated"
