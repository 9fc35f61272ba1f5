# RUN
# CHECKS: 11
# SLOW
# NEEDS: node npm chromium python3
# Installs a generated package with npm, and uses it with tsc, Hono, React Hook Form and bundlers.
set -u
. "$srcdir/tests/harness/wasm.sh"
. "$srcdir/tests/harness/browser.inc"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
here=$srcdir/tests/compiler/emit/wasm
cp -r "$here/ecosystem" "$scratch/app" && chmod -R u+w "$scratch/app" && cd "$scratch/app" || exit 2
verdict() { # NAME COMMAND...
    name=$1
    shift
    "$@" && echo "ok $name" || echo "not ok $name"
}

dolc compile "$here/forms.dol" --target wasm -O0 --emit js,dts -o forms/forms.wasm || exit 1
dolc compile "$srcdir/tests/compiler/data/models.dol" --target wasm -O0 --emit js,dts \
    -o models/models.wasm || exit 1
npm install --prefer-offline --no-audit --no-fund --ignore-scripts >npm.log 2>&1 ||
    { echo "npm cannot install the tools"; exit 77; }
# --install-links packs the folder as `npm publish` would, so a file that "files" omits is missed.
npm install --prefer-offline --no-audit --no-fund --ignore-scripts --install-links ./forms ./models ||
    exit 1

verdict "tsc --strict" node_modules/.bin/tsc
verdict Hono node server.mjs
verdict "React Hook Form" node form.mjs
verdict "the bundlers build without warnings" node bundle.mjs

echo '<!doctype html><body>' >out/index.html
for bundler in esbuild webpack vite; do
    for entry in embedded separate; do
        verdict "$bundler, Node.js, $entry" test "$(node "out/$bundler-node/$entry.js")" = "$entry 7"
        echo "<script type=\"module\" src=\"$bundler-browser/$entry.js\"></script>" >>out/index.html
    done
done
serve_folder out
browse page "$address/index.html" | sort | uniq -c | tr -s ' ' >seen
printf ' 3 embedded 7\n 3 separate 7\n' >wanted
verdict "all bundles in Chromium" diff wanted seen
