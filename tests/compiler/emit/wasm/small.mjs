// node small.mjs: tests the modules that small.sh has written to the current directory.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'

const DIVISION_BY_ZERO = 1, EXPECT = 6, DEPTH_LIMIT = 19, INPUT = 22
const START_SECTION = 8

const bytes = (name) => readFileSync(`${name}.wasm`)
const compile = (name) => new WebAssembly.Module(bytes(name))
const load = (name, imports) => new WebAssembly.Instance(compile(name), imports).exports
const imports = (name) => WebAssembly.Module.imports(compile(name)).map((i) => `${i.module} ${i.name}`)
const pages = (dol) => dol.memory.buffer.byteLength / 65536
const text = (dol, at, length) => Buffer.from(dol.memory.buffer, at, length).toString()
const string = (dol, at) => text(dol, ...new Uint32Array(dol.memory.buffer, at, 2))
const test = (name, f) => {
  try { f(); console.log(`ok ${name}`) } catch (e) { console.log(`not ok ${name}\n${e.stack}`) }
}

function put(dol, to, value) {
  const at = dol.dol_alloc(value.length)
  Buffer.from(dol.memory.buffer).write(value, at)
  new Uint32Array(dol.memory.buffer, to, 2).set([at, value.length])
  return to
}

function trap(dol, name, ...args) {
  assert.throws(() => dol[name](...args), /unreachable/)
  return [dol.dol_error_kind(), string(dol, dol.dol_error_text())]
}

function * sections(b) {
  for (let at = 8; at < b.length;) {
    yield b[at++]
    let size = 0
    for (let shift = 0, byte = 128; byte & 128; shift += 7) size += ((byte = b[at++]) & 127) << shift
    at += size
  }
}

for (const name of ['buy', 'answer'])
  test(`${name} is small and has no start function`, () => {
    assert.ok(bytes(name).length < 20000, `${bytes(name).length} bytes`)
    assert.ok(![...sections(bytes(name))].includes(START_SECTION))
  })
test('only the selected functions are exported', () => {
  assert.deepEqual(WebAssembly.Module.exports(compile('two')).map((e) => e.name).sort(),
    ['dol_abandon', 'dol_alloc', 'dol_error_at', 'dol_error_kind', 'dol_error_text', 'dol_reset',
      'memory', 'small.buy', 'small.role'])
})
test('only reachable host functions are imported', () => {
  assert.deepEqual(imports('buy'), ['enr.spirit host_enr_reserve_credits'])
  assert.equal(imports('two').length, 2)
})
test("a user's enr.spirit hides the standard one", () => {
  assert.deepEqual(imports('own'), ['enr.spirit mine'])
})
test('a trap has a kind and a location', () => {
  const dol = load('buy', { 'enr.spirit': { host_enr_reserve_credits: (n) => n + 1n } })
  assert.deepEqual(trap(dol, 'small.buy', 0n), [DIVISION_BY_ZERO, ''])
  assert.match(text(dol, dol.dol_error_at(), 500).split('\0')[0], /small\.dol:21:30$/)
  assert.equal(dol['small.buy'](4n), 26n)
})
test('a trap has a text', () => {
  const dol = load('role', { 'enr.spirit': { host_enr_get_role: () => 1 } })
  assert.deepEqual(trap(dol, 'small.role'), [EXPECT, 'unknown role'])
})
test('strings pass in both directions, within two pages', () => {
  const dol = load('answer', { small: { ask: (to, at, n) => put(dol, to, `${text(dol, at, n)}!`) } })
  const result = dol.dol_alloc(8)
  dol['small.answer'](result, put(dol, dol.dol_alloc(8), 'why'))
  assert.equal(string(dol, result), '<?why!')
  assert.equal(pages(dol), 2)
})
test('arguments are checked', () => {
  assert.deepEqual(trap(load('level'), 'small.level', 10), [INPUT, 'this.n < 10'])
})
test('floats are formatted', () => {
  const dol = load('show'), result = dol.dol_alloc(8)
  dol['small.show'](result, 1.5)
  assert.equal(string(dol, result), '[1.5]')
})
test('recursion has the large stack and the depth limit', () => {
  const dol = load('deep')
  assert.equal(pages(dol), 65)
  assert.equal(dol['small.deep'](999), 999)
  assert.deepEqual(trap(dol, 'small.deep', 1000), [DEPTH_LIMIT, ''])
})
test('a recursive type has the large stack', () => assert.equal(pages(load('same')), 65))
test('large frames have the large stack', () => {
  assert.equal(load('wide', { wide: { fetch() {} } })['wide.run'](), 1)
})
