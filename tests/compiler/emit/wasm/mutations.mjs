// node mutations.mjs PACKAGE.js TABLE COUNT: parses COUNT texts with random changes, twice.
// JSON.parse judges the syntax. The module's memory must not grow in the second round.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'

let memory
WebAssembly.Instance = class extends WebAssembly.Instance {
  constructor(...args) {
    super(...args)
    memory = this.exports.memory
  }
}
const [file, table, count] = process.argv.slice(2)
const { forms, wanted } = await import(pathToFileURL(file))

const jobs = readFileSync(table, 'utf8').trimEnd().split('\n').slice(1)
const seeds = [
  ...jobs.map((row) => [wanted.Job, row.split('\t')[1]]),
  ...Array(Math.ceil(jobs.length / 4)).fill([
    [forms.Area, '{"width":10,"height":9,"name":"é"}'],
    [forms.Login, '{"password":"twelve bytes","answers":{"a":1,"b":2}}'],
    [forms.Event, '{"paidWith":{"kind":"by-invoice","to":"a@b"},"setting":{"low":1,"high":2},"n":3}'],
    [forms.Event, '{"paidWith":{"kind":"in-cash"},"setting":["a"],"payload":[{"a":1.5}]}'],
  ]).flat(),
]

let state = 1
const below = (n) => (state = state * 48271 % 2147483647) % n // Park and Miller's generator
const MARKS = Buffer.from('{}[]",:\\0123456789-.e nul')
const mutate = (text) => {
  const bytes = [...Buffer.from(text)]
  for (let edits = 1 + below(2); edits--;) {
    const byte = below(4) ? MARKS[below(MARKS.length)] : below(256)
    bytes.splice(below(bytes.length + 1), below(2), ...below(4) ? [byte] : [])
  }
  return Uint8Array.from(bytes)
}
const isJson = (bytes) => {
  try {
    JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes))
    return true
  } catch {
    return false
  }
}

const codes = new Set()
const round = () => {
  for (let i = 0; i < count; i++) {
    const [schema, seed] = seeds[below(seeds.length)], bytes = mutate(seed)
    const { data, error } = schema.safeParse(bytes), text = Buffer.from(bytes).toString()
    codes.add(error?.issues[0].code ?? 'valid')
    // JSON.parse accepts an escaped half of a surrogate pair, and DOL does not.
    if (!/\\ud/i.test(text)) assert.equal(error?.issues[0].code !== 'syntax', isJson(bytes), text)
    // JSON.parse turns a huge number inside a `Json` into Infinity, which has no JSON.
    if (!error && !/e\d{3}/i.test(text))
      assert.deepEqual(schema.parse(schema.stringify(data)), data, text)
  }
  return memory.buffer.byteLength
}
assert.equal(round(), round())
for (const code of ['valid', 'syntax', 'type', 'range', 'unknown_key', 'no_variant', 'constraint', 'trap'])
  assert(codes.has(code), code)
console.log('ok damaged JSON neither crashes the module nor makes it grow')
