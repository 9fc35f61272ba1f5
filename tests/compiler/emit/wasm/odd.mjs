// Tests the loader of odd.dol with names that have a meaning in JavaScript, and with values that
// misreport their own contents. Every such call must fail with the place of the error, and the next
// call must work. Prints "ok" lines.
import assert from 'node:assert/strict'
import { pathToFileURL } from 'node:url'

const loader = await import(pathToFileURL(process.argv[2]))
const { load, free, snapshot, restore, DolTrap, DolViolation } = loader
let answer = () => 1
const { odd } = await load(undefined, { odd: { ask: () => answer() } })

const test = (name, run) => {
  run()
  console.log(`ok ${name}`)
}
const names = ['free', 'name', 'length', 'constructor', 'then', 'toString', 'prototype', '__proto__', 'call',
  'apply', 'bind', 'arguments', 'caller', 'valueOf', 'hasOwnProperty']
const line = { name: 'a', amount: 1n }

// The call must throw an error of this class whose message contains the text, and leave the module
// unchanged.
const refused = (Kind, text, call) => {
  assert.throws(call, (e) => {
    assert(e instanceof Kind && e.message.includes(text), `${e}: not ${Kind.name} ${text}`)
    return true
  })
  assert.deepEqual(odd.order({ lines: [line], count: 2 }), { lines: [line], count: 2 })
}

test('functions, methods and modules may have any name', () => {
  const pool = odd.Pool.open(50)
  names.forEach((name, i) => {
    assert.equal(odd[name](), i)
    assert.equal(pool[name](), 50 + i)
  })
  assert.deepEqual(['name', 'length', 'arguments', 'prototype'].map((n) => odd.free[n]()), [20, 21, 22, 23])
  free(pool)
  assert.throws(() => pool.name(), /freed/)
})
test('fields may have any name, and what every object has is no field', () => {
  const given = JSON.parse('{"constructor":1,"toString":"t","__proto__":2}')
  const back = odd.odd(given)
  assert.deepEqual(Object.entries(back), [['constructor', 1], ['toString', 't'], ['__proto__', 2], ['valueOf', 7]])
  refused(TypeError, 'x.constructor of odd.Odd is missing', () => odd.odd({ toString: 't' }))
  assert.deepEqual(odd.table({ constructor: 1 }), new Map([['constructor', 1]]))
})
test('numbers that do not fit', () => {
  for (const v of [NaN, Infinity, 1.5, 128, -129, 1n, '1', null, undefined, {}, [1], new Number(1), true])
    refused(TypeError, 'x: expected an integer from -128 to 127', () => odd.small(v))
  for (const v of [2 ** 53, 0.5, NaN, 2n ** 63n, -(2n ** 63n) - 1n, '5', null])
    refused(TypeError, 'x: expected a BigInt of 64 bits', () => odd.wide(v))
  for (const v of [1e39, 1n, '1', null]) refused(TypeError, 'x: expected a number', () => odd.ratio(v))
  assert.equal(odd.small(-0), 0)
  assert.equal(odd.wide(-0), 0n)
  assert.equal(odd.ratio(Infinity), Infinity)
  refused(TypeError, 'x: expected undefined', () => odd.nothing(5))
})
test('values of another kind', () => {
  const kinds = [[], new Map(), new Set(), new Date(0), new String('a'), () => 1, Promise.resolve(), /a/, 5]
  for (const v of kinds) refused(TypeError, 'x: expected an object (odd.Order)', () => odd.order(v))
  for (const v of ['ab', { length: 1 }, new Set([1n]), new DataView(new ArrayBuffer(8)), null])
    refused(TypeError, 'xs: expected an array', () => odd.numbers(v))
  assert.equal(odd.numbers(new BigUint64Array(3)), 3n)
  for (const v of ['ab', new Set(), 5]) refused(TypeError, 'x: expected a Map', () => odd.table(v))
  refused(TypeError, 'expected pairs of key and value, got "ab"', () => odd.table(['ab']))
  refused(TypeError, 'x["a"]: this key is given twice', () => odd.table([['a', 1], ['a', 2]]))
})
test('the place of what is wrong', () => {
  refused(TypeError, 'x.lines[1].amount: expected a BigInt of 64 bits, not negative, got -1n',
    () => odd.order({ lines: [line, { name: 'b', amount: -1n }], count: 1 }))
  refused(TypeError, 'x["k"]: expected an integer', () => odd.table({ k: 'v' }))
  refused(TypeError, 'x.lines[0]: odd.Line has no more', () => odd.order({ lines: [{ ...line, more: 1 }], count: 1 }))
})
test('getters and proxies that throw, change or call back', () => {
  const why = new Error('no')
  const thrown = { lines: [line, { name: 'b', get amount() { throw why } }], count: 1 }
  refused(TypeError, 'x.lines[1].amount: no', () => odd.order(thrown))
  assert.throws(() => odd.order(thrown), (e) => e.cause === why)
  let asked = 0
  const changing = { lines: [], get count() { return asked++ ? 'text' : 3 } }
  assert.equal(odd.order(changing).count, 3)
  refused(Error, 'cannot be called while odd.order is running',
    () => odd.order({ lines: [], get count() { return odd.small(1) } }))
  refused(TypeError, 'x: ', () => odd.order(new Proxy({}, { get() { throw null }, ownKeys() { throw null } })))
  const { proxy, revoke } = Proxy.revocable([], {})
  revoke()
  refused(TypeError, 'xs: ', () => odd.numbers(proxy))
  const growing = [1n, 2n, 3n]
  Object.defineProperty(growing, 0, { get() { growing.push(...Array(100000).fill(4n)); return 1n } })
  assert.equal(odd.numbers(growing), 3n)
  const lying = (length) => new Proxy([], { get: (_, key) => key === 'length' ? length : 1n })
  for (const length of [NaN, -1, 0.5, 2 ** 40, 2 ** 53, '3']) refused(RangeError, 'xs: ', () => odd.numbers(lying(length)))
})
test('cycles and huge lists', () => {
  const tree = { kids: [] }
  tree.kids.push(tree)
  refused(RangeError, 'x.kids[0].kids[0]', () => odd.tree(tree))
  refused(RangeError, 'xs: this is too large', () => odd.numbers(new Array(2 ** 32 - 2)))
  refused(TypeError, 'xs[0]: expected a BigInt', () => odd.numbers(new Array(1000)))
})
test('host functions that answer wrongly', () => {
  const fails = (text, host) => {
    answer = host
    assert.throws(() => odd.asked(), (e) => e instanceof DolTrap && e.kind === 'host' && e.text.includes(text))
    answer = () => 5
    assert.equal(odd.asked(), 5)
  }
  fails('odd.ask: expected an integer', () => -1)
  fails('cannot be called while odd.asked is running', () => odd.small(1))
  fails('null', () => { throw null })
  fails('must answer at once', async () => 1)
})
test('snapshots', () => {
  const pool = odd.Pool.open(5)
  const text = snapshot(pool)
  assert.deepEqual(JSON.parse(text), { used: 5 })
  pool.use(3)
  const other = restore(odd.Pool.open, text)
  assert.deepEqual([pool.use(0), other.use(1)], [8, 6])
  assert.throws(() => restore(odd.Pool.open, '{"used":"5"}'), DolTrap)
  assert.throws(() => restore(odd.Pool.open, '{"used":5'), DolTrap)
  assert.throws(() => restore(odd.small, text), /a function that makes a system/)
  assert.throws(() => snapshot({}), /expected a system/)
  assert.equal(other.use(0), 6)
  free(pool)
  free(pool)
  assert.throws(() => snapshot(pool), /freed/)
})
