// node readers.mjs MODULE.js [parse]: reads [[function, JSON text], …]. For each, it converts the text with
// JSON.parse, and passes the value to that function of the module `readers`. It prints a list of
// the results as JSON texts, or "error". With `parse`, each character of a text is a byte, and the
// type of the function's parameter parses those bytes.
import { readFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'

const { readers, ValidationError } = await import(pathToFileURL(process.argv[2]))

// Large integers become a BigInt where the type needs it, because JSON.parse would round them.
const parse = (name, text) => {
  const wide = ['u64', 'i64'].includes(name) && /^\s*-?\d{16,}\s*$/.test(text)
  return wide ? BigInt(text) : JSON.parse(text)
}

// Values that JSON cannot represent are written as marked strings. This removes the marks.
const plain = (_, v) => {
  if (typeof v === 'bigint') return `#${v}#`
  if (typeof v === 'number') return Object.is(v, -0) ? '#-0.0#' : Number.isFinite(v) ? v : String(v)
  return v
}

const answer = ([name, text]) => {
  let value
  try { value = parse(name, text) } catch { return 'error' }
  try {
    return JSON.stringify(readers[name](value), plain).replace(/"#([^"#]*)#"/g, '$1')
  } catch (e) {
    if (e instanceof ValidationError) return 'error'
    return String(e)
  }
}

const parseBytes = ([name, text]) => {
  const type = name.replace(/(?:^|_)(.)/g, (_, letter) => letter.toUpperCase())
  const schema = readers[type] ?? readers[`${type}Value`]
  const { success, data } = schema.safeParse(Buffer.from(text, 'latin1'))
  return success ? schema.stringify(data) : 'error'
}

const cases = JSON.parse(readFileSync(0, 'utf8'))
process.stdout.write(JSON.stringify(cases.map(process.argv[3] ? parseBytes : answer)))
