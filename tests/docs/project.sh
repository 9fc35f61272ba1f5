# RUN
# CHECKS: 5
# docs/dol/reference/project.md must describe every key of dol.toml and no others, and its example must be
# accepted. The files that `dolc init` writes must be formatted and free of errors, and they must do
# what their comments say.
set -u
page=$srcdir/docs/dol/reference/project.md
{
    sed -n '/^static void set_project/,/^}/s/.*known\[\] = {\(.*\)};/\1/p' "$srcdir/compiler/driver/project.c" |
        tr -d '" ' | tr ',' '\n'
    sed -n 's/.*SEV_WARNING, "\([a-z-]*\)".*/\1/p' "$srcdir/compiler/source/diag.def"
} | LC_ALL=C sort -u >"$scratch/keys"
[ "$(wc -l <"$scratch/keys")" -gt 20 ] || echo "not ok the keys are found"
sed -n 's/^| `\([a-z-]*\)` |.*/\1/p' "$page" | LC_ALL=C sort >"$scratch/described"
if diff "$scratch/keys" "$scratch/described"; then
    echo "ok every key is described"
else
    echo "not ok every key is described"
fi

rm -rf "$scratch/example"
mkdir -p "$scratch/example/specs" && cd "$scratch/example" || exit 2
awk '/^```toml/ { inside = 1; next } /^```/ { inside = 0 } inside' "$page" >dol.toml
echo 'module m' >specs/m.dol
if dolc check; then echo "ok the example is accepted"; else echo "not ok the example is accepted"; fi

rm -rf "$scratch/new"
dolc init "$scratch/new" >"$scratch/said" && cd "$scratch/new" || echo "not ok init"
if dolc check && dolc fmt --check; then echo "ok init writes no mistakes"; else echo "not ok init writes no mistakes"; fi
sed -n "s|^// *\(dolc eval .*\)|\1|p" shop.dol >commands
sh commands >answers 2>/dev/null
if [ "$(head -n 1 answers)" = 20 ] && grep -q never_overpaid answers; then
    echo "ok its commands do what it says"
else
    echo "not ok its commands do what it says"
    cat answers
fi
if dolc init . 2>"$scratch/said"; then echo "not ok init keeps what is there"; else echo "ok init keeps what is there"; fi
grep -q "exists already" "$scratch/said" || echo "not ok it says why"
