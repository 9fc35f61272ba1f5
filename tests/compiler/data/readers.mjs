// node readers.mjs MODULE.js: reads [[function, JSON text], …]. For each, it converts the text with
// JSON.parse, and passes the value to that function of the module `readers`. It prints a list of
// the results as JSON texts, or "error".
import { readFileSync, writeSync } from 'node:fs'
import { pathToFileURL } from 'node:url'

const { load } = await import(pathToFileURL(process.argv[2]))
const { readers } = await load()

// Large integers become a BigInt where the type needs it, because JSON.parse would round them.
const parse = (name, text) => {
  const wide = ['u64', 'i64'].includes(name) && /^\s*-?\d{16,}\s*$/.test(text)
  return wide ? BigInt(text) : JSON.parse(text)
}

// Values that JSON cannot represent are written as marked strings. This removes the marks.
const plain = (_, v) => {
  if (v === undefined) return null
  if (typeof v === 'bigint') return `#${v}#`
  if (typeof v === 'number') return Object.is(v, -0) ? '#-0.0#' : Number.isFinite(v) ? v : String(v)
  if (v instanceof Set) return [...v]
  if (!(v instanceof Map)) return v
  return [...v.keys()].some(Array.isArray) ? [...v] : Object.fromEntries(v)
}

const answer = ([name, text]) => {
  let value
  try { value = parse(name, text) } catch { return 'error' }
  try {
    return JSON.stringify(readers[name](value), plain).replace(/"#([^"#]*)#"/g, '$1')
  } catch (e) {
    if (e instanceof TypeError || e instanceof RangeError) return 'error'
    return String(e)
  }
}
writeSync(1, JSON.stringify(JSON.parse(readFileSync(0, 'utf8')).map(answer)))
