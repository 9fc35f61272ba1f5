// Tests the loader of odd.dol with names that have a meaning in JavaScript, and with values that
// misreport their own contents. Every such call must fail with the place of the error, and the next
// call must work. Prints "ok" lines.
import assert from 'node:assert/strict'
import { pathToFileURL } from 'node:url'

const loader = await import(pathToFileURL(process.argv[2]))
const { load, free, snapshot, restore, DolTrap, ValidationError } = loader
let answer = () => 1
const { odd } = await load(undefined, { odd: { ask: () => answer() } })

const test = (name, run) => {
  run()
  console.log(`ok ${name}`)
}
const names = ['free', 'name', 'length', 'constructor', 'then', 'toString', 'prototype', '__proto__', 'call',
  'apply', 'bind', 'arguments', 'caller', 'valueOf', 'hasOwnProperty']
const line = { name: 'a', amount: 1n }

// The call must throw a ValidationError whose message starts with the text, and leave the module
// unchanged.
const refused = (text, call) => {
  assert.throws(call, (e) => {
    assert(e instanceof ValidationError && e.message.startsWith(text), `${e}: not ${text}`)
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
  refused('/x/constructor: ', () => odd.odd({ toString: 't' }))
  assert.deepEqual(odd.table({ constructor: 1 }), { constructor: 1 })
})
test('numbers that do not fit', () => {
  for (const v of [NaN, Infinity, 1.5, 128, -129, 128n, '1', null, undefined, {}, [1], new Number(1), true])
    refused('/x: ', () => odd.small(v))
  for (const v of [2 ** 53, 0.5, NaN, 2n ** 63n, -(2n ** 63n) - 1n, 'five', null])
    refused('/x: ', () => odd.wide(v))
  for (const v of [1e39, 10n ** 39n, '1', null]) refused('/x: ', () => odd.ratio(v))
  assert.equal(odd.small(-0), 0)
  assert.equal(odd.wide(-0), 0n)
  assert.equal(odd.ratio(Infinity), Infinity)
  for (let i = 1; i < 20; i += 2) assert.equal(odd.ratio(1 + i * 2 ** -24), Math.fround(1 + i * 2 ** -24))
  refused('/x: ', () => odd.nothing(5))
})
test('values of another kind', () => {
  const kinds = [[], new Set(), new Date(0), new String('a'), () => 1, Promise.resolve(), /a/, 5]
  for (const v of kinds) refused('/x: ', () => odd.order(v))
  refused('/x/lines: ', () => odd.order(new Map()))
  for (const v of ['ab', { length: 1 }, new Map([[0, 1n]]), new DataView(new ArrayBuffer(8)), null])
    refused('/xs: ', () => odd.numbers(v))
  assert.equal(odd.numbers(new BigUint64Array(3)), 3n)
  for (const v of ['ab', new Set(), 5]) refused('/x: ', () => odd.table(v))
  refused('/x: ', () => odd.table(['ab']))
  refused('/x/1: ', () => odd.table(new Map([[1, 1], ['1', 2]])))
})
test('the place of what is wrong', () => {
  refused('/x/lines/1/amount: ',
    () => odd.order({ lines: [line, { name: 'b', amount: -1n }], count: 1 }))
  refused('/x/k: ', () => odd.table({ k: 'v' }))
  refused('/x/lines/0/more: ', () => odd.order({ lines: [{ ...line, more: 1 }], count: 1 }))
})
test('getters and proxies that throw, change or call back', () => {
  const why = new Error('no')
  const thrown = { lines: [line, { name: 'b', get amount() { throw why } }], count: 1 }
  refused('/x/lines/1/amount: reading this value failed: no', () => odd.order(thrown))
  assert.throws(() => odd.order(thrown), (e) => e.cause === why)
  let asked = 0
  const changing = { lines: [], get count() { return asked++ ? 'text' : 3 } }
  assert.equal(odd.order(changing).count, 3)
  refused('/x/count: reading this value failed: odd.small cannot be called while odd.order is',
    () => odd.order({ lines: [], get count() { return odd.small(1) } }))
  refused('/x: ', () => odd.order(new Proxy({}, { get() { throw null }, ownKeys() { throw null } })))
  const { proxy, revoke } = Proxy.revocable([], {})
  revoke()
  refused('/xs: ', () => odd.numbers(proxy))
  const growing = [1n, 2n, 3n]
  Object.defineProperty(growing, 0, { get() { growing.push(...Array(100000).fill(4n)); return 1n } })
  assert.equal(odd.numbers(growing), 3n)
  const lying = (length) => new Proxy([], { get: (_, key) => key === 'length' ? length : 1n })
  for (const length of [NaN, -1, 0.5, 2 ** 40, 2 ** 53, '3']) refused('/xs: ', () => odd.numbers(lying(length)))
})
test('cycles and huge lists', () => {
  const tree = { kids: [] }
  tree.kids.push(tree)
  refused('/x/kids/0/kids/0', () => odd.tree(tree))
  refused('/xs: this value is too large', () => odd.numbers(new Array(2 ** 32 - 2)))
  refused('/xs/0: ', () => odd.numbers(new Array(1000)))
})
test('host functions that answer wrongly', () => {
  const fails = (text, host) => {
    answer = host
    assert.throws(() => odd.asked(), (e) => e instanceof DolTrap && e.kind === 'host' && e.text.includes(text))
    answer = () => 5
    assert.equal(odd.asked(), 5)
  }
  fails('odd.ask: ', () => -1)
  fails('odd.ask: NaN', () => NaN)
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
  assert.throws(() => restore(odd.Pool.open, '{"used":"5"}'), ValidationError)
  assert.throws(() => restore(odd.Pool.open, '{"used":5'), ValidationError)
  assert.throws(() => restore(odd.small, text), /a function that makes a system/)
  assert.throws(() => snapshot({}), /expected a system/)
  assert.equal(other.use(0), 6)
  free(pool)
  free(pool)
  assert.throws(() => snapshot(pool), /freed/)
})
