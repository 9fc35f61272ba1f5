// node instantiated.mjs MODULE.wasm FUNCTION...: prints each function's host calls. See calls.sh.
import { readFileSync } from 'node:fs'

const [file, ...names] = process.argv.slice(2)
let line
const act = (n) => { line += ` ${n}`; return n }
const calls = { act, note: act, later: (n) => { line += ` +${n}` } }
const { instance } = await WebAssembly.instantiate(readFileSync(file), { calls })
for (const name of names) {
  line = `${name}:`
  try { instance.exports[name]() } catch { line += ' !' }
  console.log(line)
}
