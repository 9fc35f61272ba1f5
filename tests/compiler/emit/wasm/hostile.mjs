// node hostile.mjs LOADER.js COUNT SEED: passes random values, valid and invalid ones, through the
// loader of tests/compiler/data/readers.dol, whose functions return their argument. The expected results are
// computed here from the table "Values in JavaScript" of docs/dol/how-to/wasm.md. Prints "ok" lines.
import assert from 'node:assert/strict'
import { inspect } from 'node:util'
import { pathToFileURL } from 'node:url'

const [file, count, seed] = process.argv.slice(2)
const { load, ValidationError } = await import(pathToFileURL(file))
const { readers } = await load()

let state = BigInt(seed ?? 1)
const below = (n) => { // xorshift64*
  state ^= state >> 12n
  state ^= BigInt.asUintN(64, state << 25n)
  state ^= state >> 27n
  return Number((BigInt.asUintN(64, state * 2685821657736338717n) >> 33n) % BigInt(n))
}
const pick = (items) => items[below(items.length)]
const times = (n, make) => Array.from({ length: n }, make)

// ---- types: `read` returns what the function must return, or throws Refused; `make` makes a valid
// value.
class Refused extends Error {}
const refuse = () => { throw new Refused() }
const check = (good, value) => good ? value : refuse()
const isPlain = (v) => typeof v === 'object' && v !== null && !Array.isArray(v) && !(v instanceof Map || v instanceof Set)
const itemsOf = (v) => v instanceof Set || Array.isArray(v) ? Array.from(v) : refuse()
const keyOf = (k) => check(['string', 'number', 'bigint'].includes(typeof k), String(k))
const membersOf = (v) => (v instanceof Map ? Array.from(v, ([k, x]) => [keyOf(k), x])
  : isPlain(v) ? Object.entries(v) : refuse()).filter(([, x]) => x !== undefined)
const objectOf = (v) => Object.fromEntries(membersOf(v))
const numberOf = (v) => typeof v === 'bigint' ? Number(v) : v
const compare = (a, b) => Array.isArray(a) ? compare(a[0], b[0]) || compare(a[1], b[1])
  : typeof a === 'string' ? Buffer.compare(Buffer.from(a), Buffer.from(b)) : a - b
const EDGES = [0, 1, 127, 128, 255, 256, 32767, 32768, 65535, 65536, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1, 2 ** 32]

const integer = (low, high) => ({
  read: (v) => check(Number.isInteger(numberOf(v)) && v >= low && v <= high, Number(v) + 0),
  make: () => pick([...EDGES, ...EDGES.map((n) => -n)].filter((n) => n >= low && n <= high)),
})
const wide = (low, high) => ({
  read: (v) => check((typeof v === 'bigint' || Number.isSafeInteger(v) || typeof v === 'string' && /^\d+$/.test(v)) &&
    v >= low && v <= high, BigInt(v)),
  make: () => pick([low, high, 0n, 5, high - 1n, 2n ** 53n + 1n]),
})
const float = (bits) => ({
  read: (given, v = numberOf(given)) =>
    check(typeof v === 'number' && (bits === 64 || !Number.isFinite(v) || Number.isFinite(Math.fround(v))),
      bits === 64 ? v : Math.fround(v)),
  make: () => pick([0, -0, 0.1, -1.5, 3e38, 1e-45, NaN, Infinity, -Infinity, 2 ** 60]),
})
const bool = { read: (v) => check(typeof v === 'boolean', v), make: () => below(2) === 1 }
const text = { read: (v) => check(typeof v === 'string' && !/\p{Cs}/u.test(v), v), make: () => pick(['', 'a', 'é\u0000', '😀b', '\ufeffx']) }
const char = { read: (v) => check(text.read(v) && [...v].length === 1, v), make: () => pick(['a', '😀', '\u0000', '\uffff']) }
const option = (inner, nullable) => ({
  read: (v) => {
    if (v === null || v === undefined) return null
    if (!nullable) return inner.read(v)
    return check(Object.keys(objectOf(v)).join() === 'Some', { Some: inner.read(objectOf(v).Some) })
  },
  make: () => below(3) ? (nullable ? { Some: inner.make() } : inner.make()) : null,
})
const variants = (cases) => ({ // { Name: null, or the functions that read and make its payload }
  read: (v) => {
    if (typeof v === 'string') return check(Object.hasOwn(cases, v) && cases[v] === null, v)
    const [name, ...more] = Object.keys(objectOf(v))
    if (more.length || !Object.hasOwn(cases, name) || cases[name] === null) refuse()
    return { [name]: cases[name].read(objectOf(v)[name]) }
  },
  make: () => {
    const name = pick(Object.keys(cases))
    return cases[name] ? { [name]: cases[name].make() } : name
  },
})
const list = (elem) => ({
  read: (v) => itemsOf(v).map((x) => elem.read(x)),
  make: () => times(below(4), elem.make),
})
const set = (elem) => ({
  read: (v) => {
    const items = itemsOf(v).map((x) => elem.read(x))
    return check(new Set(items).size === items.length, items.sort(compare))
  },
  make: () => new Set(times(below(4), elem.make)),
})
const tuple = (...parts) => ({
  read: (v) => check(itemsOf(v).length === parts.length, parts).map((p, i) => p.read(itemsOf(v)[i])),
  make: () => parts.map((p) => p.make()),
})
const map = (key, value, fromText) => ({ // without `fromText`, the map is a list of pairs
  read: (v) => {
    const pairs = fromText ? membersOf(v).map(([k, x]) => [fromText(k), x])
      : v instanceof Map ? [...v] : itemsOf(v)
    const read = pairs.map(tuple(key, value).read)
    if (new Set(read.map(([k]) => inspect(k))).size !== read.length) refuse()
    return fromText ? Object.fromEntries(read) : read.sort(compare)
  },
  make: () => new Map(times(below(4), () => [key.make(), value.make()])),
})
const record = (fields, defaults = {}) => ({
  read: (given) => {
    const v = objectOf(given)
    if (Object.keys(v).some((name) => !Object.hasOwn(fields, name))) refuse()
    return Object.fromEntries(Object.entries(fields).map(([name, type]) => [name,
      v[name] === undefined && Object.hasOwn(defaults, name) ? defaults[name] : type.read(v[name])]))
  },
  make: () => Object.fromEntries(Object.entries(fields).filter(([name]) => !Object.hasOwn(defaults, name) || below(2))
    .map(([name, type]) => [name, type.make()])),
})
const decimal = (k) => /^(0|-?[1-9]\d*)$/.test(k) ? Number(k) : refuse()
const decimalWide = (k) => /^(0|-?[1-9]\d*)$/.test(k) ? BigInt(k) : refuse()
const u8 = integer(0, 255)
const i16 = integer(-(2 ** 15), 2 ** 15 - 1)
const i32 = integer(-(2 ** 31), 2 ** 31 - 1)
const u64 = wide(0n, 2n ** 64n - 1n)
const color = variants({ Red: null, Green: null })
const tree = record({ kids: { read: (v) => list(tree).read(v), make: () => below(3) ? [] : times(below(3), tree.make) } })
const types = {
  u8, i16, i32, u64, color, tree, text, char,
  u16: integer(0, 65535), u32: integer(0, 2 ** 32 - 1), i8: integer(-128, 127), i64: wide(-(2n ** 63n), 2n ** 63n - 1n),
  f32: float(32), f64: float(64), flag: bool,
  option: option(i32), nested: option(option(i32), true),
  answer: variants({ Ok: i32, Err: text }),
  list: list(u8), set: set(u8), words: set(text), pair: tuple(u8, text),
  by_text: map(text, u8, (k) => k), by_number: map(i16, u8, decimal), by_wide: map(u64, u8, decimalWide),
  by_color: map(color, u8, (k) => k), by_pair: map(tuple(u8, u8), u8),
  shape: variants({ Dot: null, Circle: float(64), Pair: tuple(integer(-128, 127), bool), Named: record({ name: text, size: u8 }) }),
  record: record({ id: u8, size: integer(0, 2 ** 32 - 1), note: option(text) }, { size: 3, note: null }),
}

// ---- values that no type expects. For those after `odd`, only the end of the call is checked, not
// its result.
const plain = [null, undefined, true, 0, -0, -1, 1.5, 300, 2 ** 53, NaN, 1n, -1n, 2n ** 64n, '', 'a', 'ab', '7', '\ud800', 'Red',
  [], [1], [[1, 'a']], [1, 1], {}, { a: 1 }, { Some: null }, { Ok: 1 }, { Dot: [] }, new Map(), new Map([[1, 1]]), new Set(['a'])]
const odd = [Symbol('s'), () => 1, new Date(NaN), new String('a'), new Number(1), new Uint8Array(2), /x/, new WeakMap(),
  Object.create(null), Object.create({ id: 1 }), Object.assign(() => 1, { id: 1 }), [, 1], { length: 2, 0: 1 },
  { get id() { throw new Error('no') } }, { get id() { return this } }, { toString: null, valueOf: null },
  new Proxy([], { get() { throw null } }), new Proxy({}, { ownKeys: () => ['id', 'id'] }), Promise.resolve(1),
  new Map([[{}, 1]]), { [Symbol.iterator]: () => ({ next: () => ({}) }) }, globalThis]

let strange
const spoilt = (v) => { // replaces something in the value
  if (below(3) && typeof v === 'object' && v !== null) {
    if (v instanceof Map) return new Map([...v].map(([k, x]) => below(2) ? [spoilt(k), x] : [k, spoilt(x)]))
    if (v instanceof Set) return new Set([...v].map((x) => below(2) ? spoilt(x) : x))
    const names = Object.keys(v)
    if (names.length) return Object.assign(Array.isArray(v) ? [] : {}, v, { [pick(names)]: spoilt(v[pick(names)]) })
  }
  if (below(4)) return pick(plain)
  strange = true
  return pick(odd)
}

const attempt = (run) => {
  try { return { value: run() } } catch (e) { return { error: e } }
}
const right = { list: [1, 2], text: 'é', record: { id: 1, size: 3, note: null } }
const found = { taken: 0, refused: 0, strange: 0 }
for (let i = 0; i < Number(count); i++) {
  const name = pick(Object.keys(types))
  strange = false
  const given = below(2) ? types[name].make() : spoilt(types[name].make())
  const got = attempt(() => readers[name](given))
  const wanted = strange ? null : attempt(() => types[name].read(given))
  const about = `${name}(${inspect(given, { depth: 5 })}) gave ${inspect(got.error ?? got.value)}`
  if (got.error) assert(got.error instanceof ValidationError, about)
  else assert.deepEqual(readers[name](got.value), got.value, about)
  if (wanted) assert(Boolean(wanted.error) === Boolean(got.error), about)
  if (wanted && !wanted.error) assert.deepEqual(got.value, wanted.value, about)
  found[strange ? 'strange' : got.error ? 'refused' : 'taken']++
  if (i % 50 === 0) for (const [f, v] of Object.entries(right)) assert.deepEqual(readers[f](v), v)
}
assert(Object.values(found).every((n) => n > count / 20), inspect(found))
console.log('ok every value is taken as docs/dol/how-to/wasm.md says')
