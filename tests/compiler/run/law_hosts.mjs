// node law_hosts.mjs LOADER: passes states of law_hosts.dol through each entry point of the
// JavaScript loader. See law_hosts.sh.
const { load, restore } = await import(process.argv[2])
const { law_hosts: m } = await load(undefined, { law_hosts: { fetch: n => ({ n }), publish() {} } })

function report(what, n, call) {
  let outcome = 'accepted'
  try {
    call()
  } catch (e) {
    outcome = e.issues?.[0].code ??
      (e.kind === 'law' ? 'law' : e.violations?.length ? 'constraint' : String(e))
  }
  console.log(what, n, outcome)
}

for (const n of [1, 7, 10]) {
  report('result', n, () => m.fetched(n))
  report('effect', n, () => m.published(n))
  report('argument', n, () => m.given({ n }))
  report('state', n, () => restore(m.Till.new, JSON.stringify({ n })))
}
