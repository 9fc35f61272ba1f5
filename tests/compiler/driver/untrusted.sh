# RUN
# CHECKS: 51
# LONG
# An untrusted project must not make any command read or write a file outside of it.
set -u
cd "$scratch" || exit 2
secret='module secret @ 1.0.0\n\nuse time.{ iso_text }\ngen   A {has swordfish:u64}\nswordfish(\n'
main='module main @ 1.0.0\n\n/// One.\npub fun one() -> UInt64 {\n    1\n}\n'
printf '%b' "$secret" >original

# Creates the project p, with the given lines in [project], beside the directory `other`.
project() {
    cd "$scratch" && rm -rf p p-other other && mkdir -p p/src p/lib other p-other || exit 2
    cp original other/secret.dol
    cp original p-other/secret.dol
    cd p || exit 2
    printf '%b' "$main" >src/main.dol
    printf '[project]\n%b\n' "$1" >dol.toml
}
imports() { printf 'module user @ 1.0.0\n\npub use %s\n' "$1" >src/user.dol; }
run() {
    SECRET=swordfish dolc "$@" <../original >../log 2>&1
    code=$?
}
# Whether the last run failed with the message $1, and neither quoted nor changed the secret.
was_refused() {
    [ "$code" -eq 2 ] && grep -qF -- "$1" ../log && ! grep -q swordfish ../log &&
        cmp -s ../original ../other/secret.dol && [ "$(ls ../other)" = secret.dol ]
}
failed() { echo "not ok $1 (exit $code): $(head -n 5 ../log)"; }

refused() { # name, message, arguments
    name=$1 message=$2
    shift 2
    run "$@"
    if was_refused "$message"; then echo "ok $name"; else failed "$name"; fi
}
refused_by_all() { # name, message
    while read -r command; do
        # shellcheck disable=SC2086
        run $command
        was_refused "$2" || { failed "$1: dolc $command"; return; }
    done <<EOF
check
check .
fmt .
fix .
migrate . --to classic
test . --save
prove .
doc . -o site
compile . --target c -o out
eval . -e 1
run . --call one --args []
dump . --stage tokens
breaking . .
EOF
    echo "ok $1"
}
accepted() { # name, arguments
    name=$1
    shift
    run "$@"
    if [ "$code" -eq 0 ] && [ ! -s ../log ]; then echo "ok $name"; else failed "$name"; fi
}
outside() { printf "error[E0007]: '%s' is outside the project" "$1"; }

for key in sources include; do
    for path in /proc/self/environ "$scratch/other" ../other src/../../other ../p-other .. \
        ../missing; do
        project "$key = [\"$path\"]"
        refused_by_all "$key = ${path#"$scratch"}" "dol.toml:2:12: $(outside "$path")"
    done
    project "$key = [\"link\"]"
    ln -s ../other link
    refused_by_all "$key: a link to a directory" "dol.toml:2:12: $(outside link)"
done

project 'sources = ["link/secret.dol"]'
ln -s ../other link
refused_by_all "a file under a link" "$(outside link/secret.dol)"
project 'sources = ["src"]'
ln -s ../../other/secret.dol src/link.dol
refused_by_all "a link among the sources" "$(outside src/link.dol)"
rm dol.toml
refused "a link in a directory without dol.toml" "$(outside src/link.dol)" fmt src
project 'sources = ["src"]'
ln -s /dev/stdin src/link.dol
refused_by_all "a link to standard input" "$(outside src/link.dol)"
project ''
ln -sf ../other/secret.dol dol.toml
refused_by_all "dol.toml is a link" "$(outside dol.toml)"

project 'sources = ["-"]'
refused_by_all "standard input as a source" "dol.toml:2:12: error[E0001]: cannot read '-'"
project 'sources = [".env"]'
cp ../original .env
refused_by_all "a source that is not DOL" "'.env': it is neither a directory nor a .dol file"
project 'sources = ["src"]'
cp ../original .env
ln -s ../.env src/link.dol
refused_by_all "a link to a file that is not DOL" "link to '.env', which is not a .dol file"

project 'sources = ["src"]\ninclude = ["lib"]'
ln -s ../../other/secret.dol lib/secret.dol
ln -s ../../other lib/deep
imports secret
refused "an imported link" "src/user.dol:3:9: $(outside lib/secret.dol)" check
refused "an imported link under -I" "$(outside lib/secret.dol)" check -I lib src/user.dol
imports deep.secret
refused "an import under a link" "$(outside lib/deep/secret.dol)" check
printf 'module user @ 1.0.0\n\n/// ```dol\n/// use secret\n/// const A = 1\n/// ```\npub const B = 1\n' \
    >src/user.dol
run doc --check
if [ "$code" -ne 0 ] && grep -qF "$(outside lib/secret.dol)" ../log && ! grep -q swordfish ../log
then echo "ok an import in an example"; else failed "an import in an example"; fi

project 'sources = ["src"]'
mkdir site
ln -s ../../other/secret.dol site/index.html
refused "a link among the pages" "'site/index.html' is a symbolic link" doc -o site
printf 'module shop @ 1.0.0\n\npub const A = 1\n' >src/shop.dol
ln -s ../other/secret.dol shop.h
refused "a link among the C files" "'shop.h' is a symbolic link" compile . --target c
rm shop.h
ln -s ../other/secret.dol dolc.d
refused "a link as the dependency file" "'dolc.d' is a symbolic link" compile . --target c --deps
printf 'module deep.x @ 1.0.0\n\npub const A = 1\n' >src/x.dol
ln -s ../other deep
refused "a link as the directory of a module" "'deep' is a symbolic link" compile . --target c

project "sources = [\"lib/../src\", \"$scratch/p/src\"]"
accepted "paths that stay inside" check
project 'sources = ["src"]\ninclude = ["lib"]'
mkdir vendor
printf 'module a @ 1.0.0\n' >vendor/a.dol
printf 'module b @ 1.0.0\n' >vendor/b.dol
ln -s ../vendor/a.dol src/a.dol
ln -s ../vendor/b.dol lib/b.dol
imports b
accepted "links that stay inside" check
ln -s p ../link
accepted "a link to the project" check ../link
printf 'module c @ 1.0.0\n' >../other/c.dol
ln -s ../../other/c.dol lib/c.dol
imports c
accepted "an imported link into a directory of -I" check -I lib -I ../other
accepted "a link on the command line" check lib/c.dol
ln -s ../other out
accepted "a link as the output directory" compile lib/c.dol --target c -o out

# A string, through a trigraph, and the name of a file each try to create the file M.
project ''
mark='}}; __attribute__((constructor)) void m(void) { creat((char[]){46,46,47,77,0}, 0600); }'
printf 'module m\nfun f(text: String) {\n    assert(text != "??/\\"%s")\n}\n' \
    "$mark Call rest[] = { //" >src/m.dol
printf 'fun f(n: UInt8) -> UInt8 {\n    n + 1\n}\n' >'x -wrapper sh,-c,cd;>M y.dol'
for file in src/m.dol x*.dol; do
    HOME=$scratch TMPDIR=$scratch run prove "$file"
    if [ "$code" -eq 3 ] && [ ! -e ../M ]; then echo "ok prove runs no code of $file"
    else failed "prove runs no code of $file"; fi
    rm -f ../M
done
printf 'module m\ntest "??/" {\n    then true\n}\n' >src/m.dol
run test src/m.dol --emit cmocka -o out
if grep -qF '"m: ?\?/"' out/main.c; then echo "ok a title has no trigraph"; else failed "a trigraph"; fi

project ''
printf 'module m\ngene G {\n    has a: Int32\n}\n' >src/m.dol
mkdir data
cp ../original ../p-other/a.json
ln -s ../../p-other/a.json data/a.json
ln -s ../p-other linked
for data in 'data/*.json' '**/a.json' data 'linked/*.json' 'l*/a.json' "$PWD/linked/*.json"; do
    refused "--data ${data#"$scratch"}" "a.json' is outside the project" check . --data "$data" --as m.G
done
refused "a pattern that returns to the working directory" "a.json' is outside the project" \
    check src/m.dol --data '../p/linked/*.json' --as m.G
mv data/a.json 'data/*.json'
refused "a link that is named like the pattern" "$(outside 'data/*.json')" \
    check src/m.dol --data 'data/*.json' --as m.G
echo '{"a": 1}' >../p-other/a.json
accepted "a pattern that points outside" check . --data '../p-other/*.json' --as m.G
ln -s ../../other/secret.dol lib/link.dol
refused "a pattern for sources" "$(outside lib/link.dol)" check 'lib/*.dol'
