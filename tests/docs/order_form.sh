# RUN
# CHECKS: 1
# SLOW
# NEEDS: node npm chromium python3
# Builds docs/examples/orders/web with the commands of its README, and fills in the form in Chromium.
# If $SCREENSHOT names a file, the last state of the page is saved there.
set -u
. "$srcdir/tests/harness/wasm.sh"
. "$srcdir/tests/harness/browser.inc"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
example=$srcdir/docs/examples/orders
mkdir -p "$scratch/web" && cp "$example/orders.dol" "$scratch" && cd "$scratch/web" || exit 2
cp "$example"/web/*.json "$example/web/form.ts" . && cat "$example/web/index.html" >index.html
export npm_config_audit=false npm_config_fund=false npm_config_prefer_offline=true
sed -n '/^```sh/,/^```$/p' "$example/web/README.md" | grep -v '^```' >commands
while read -r command; do
    sh -c "$command" </dev/null && continue
    [ "$command" != "npm install" ] || { echo "npm cannot install the tools"; exit 77; }
    exit 1
done <commands

cat >>index.html <<'SCRIPT'
<script>
  const log = document.body.appendChild(document.createElement('div'))
  log.hidden = true
  const see = (name) => {
    const invalid = [...document.querySelectorAll('[aria-invalid]')].map((input) => input.name)
    const sum = document.forms[0].textContent.includes('The total must be the sum of the lines.')
    log.appendChild(document.createElement('pre')).textContent =
      `SEEN ${name}: [${invalid}] ${sum ? 'wrong sum, ' : ''}${document.getElementById('shipping').value}`
  }
  const type = (name, text) => {
    const input = document.forms[0].elements[name]
    input.select()
    input.focus()
    document.execCommand(text ? 'insertText' : 'delete', false, text)
  }
  see('first')
  document.getElementById('add').click()
  type('/lines/1/quantity', '8')
  see('another line')
  type('/total', '6000')
  see('new total')
  document.forms[0].elements['/express'].click()
  see('express')
  type('/customer', '')
  type('/lines/0/cents', '')
  type('/lines/1/quantity', '1001')
  see('mistakes')
</script>
SCRIPT
serve_folder .
browse page "$address/index.html" ${SCREENSHOT:+"--screenshot=$SCREENSHOT"} >seen
cat >wanted <<'LINES'
first: [] 490 cents
another line: [/total] wrong sum, unknown
new total: [] 0 cents
express: [] 1500 cents
mistakes: [/customer,/lines/0/cents,/lines/1/quantity] unknown
LINES
diff wanted seen && echo "ok the form shows issues and results" || echo "not ok the form"
