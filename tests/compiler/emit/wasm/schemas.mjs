// node schemas.mjs FOLDER TABLE: tests the package of forms.dol and wanted.dol. Prints "ok" lines.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { inspect } from 'node:util'
import { runInNewContext } from 'node:vm'

const [folder, table] = process.argv.slice(2)
const all = await import(pathToFileURL(`${folder}/forms.js`))
const { forms, wanted, ValidationError } = all
const { Area, Count, Event, Id, Login, Loose, Mails, Payment, Price, Setting, Version } = forms

const test = async (name, run) => {
  await run()
  console.log(`ok ${name}`)
}
const places = (result) => result.error?.issues.map(({ code, pointer }) => `${code} ${pointer}`)
const refuses = (schema, value, ...expected) =>
  assert.deepEqual(places(schema.safeCheck(value)), expected)
const cash = { paidWith: { kind: 'in-cash' } }

await test('the table of verdicts', () => {
  const rows = readFileSync(table, 'utf8').trimEnd().split('\n').slice(1)
  assert(rows.length > 20)
  for (const row of rows) {
    const [verdict, text] = row.split('\t'), result = wanted.Job.safeParse(text)
    const found = result.error?.issues.map((i) => i.code === 'syntax' ? 'not JSON' : i.pointer)
    assert.deepEqual(found ?? ['valid'], [verdict], text)
    assert.deepEqual(wanted.Job.safeParse(Buffer.from(text)).error?.issues, result.error?.issues)
    if (result.success) {
      assert.deepEqual(wanted.Job.check(JSON.parse(text)), result.data, text)
      assert.deepEqual(wanted.Job.parse(wanted.Job.stringify(result.data)), result.data, text)
    } else if (!['syntax', 'duplicate_key'].includes(result.error.issues[0].code)) {
      assert.deepEqual(wanted.Job.safeCheck(JSON.parse(text)).error?.issues[0].pointer, verdict, text)
    }
  }
})
await test('public types are exported under their module, and by their own name', async () => {
  assert.equal(all.Count, Count)
  assert.equal(all.URL, forms.URL)
  assert(!('Hidden' in all) && !('Hidden' in forms))
  const loader = await import(pathToFileURL(`${folder}/forms.loader.js`))
  assert.equal(loader.ValidationError, ValidationError)
  assert.deepEqual((await loader.load()).forms.Count.parse('{"n":1}'), { n: 1 })
})
await test('a function of DOL replaces a method of the same name', () => {
  assert.deepEqual(Version.parse('abc'), { major: 3 })
  assert.deepEqual(Version.safeParse('{"major":1}').data, { major: 1 })
})
await test('parse sees the text, not what JSON.parse makes of it', () => {
  assert.deepEqual(Count.parse('{"n":7.0}'), { n: 7 })
  assert.deepEqual(Id.parse('{"n":"7"}'), { n: 7n })
  assert.deepEqual(Id.parse('{"n":9007199254740993}'), { n: 2n ** 53n + 1n })
  assert.deepEqual(places(Count.safeParse('{"n":1,"n":2}')), ['duplicate_key /n'])
  assert.deepEqual(Price.parse('{"amount":"Infinity"}'), { amount: Infinity })
})
await test('parse takes strings and bytes', () => {
  const text = '{"name":"é😀"}', bytes = new TextEncoder().encode(`xx${text}`)
  const inputs = [text, bytes.subarray(2), bytes.slice(2).buffer, new DataView(bytes.buffer, 2),
    runInNewContext('Uint8Array').from(bytes.subarray(2))]
  for (const input of inputs) assert.deepEqual(Loose.parse(input), { name: 'é😀' })
  assert.throws(() => Loose.parse({ name: 'a' }), /use check for a value/)
  const [{ code, line, column }] = Loose.safeParse('{"name":\n"é\ud800"}').error.issues
  assert.deepEqual([code, line, column], ['syntax', 2, 3])
})
await test('stringify writes 64-bit integers, and checks the value', () => {
  assert.equal(Id.stringify({ n: 2n ** 64n - 1n }), '{"n":18446744073709551615}')
  assert.throws(() => Price.stringify({ amount: -1 }), ValidationError)
})
await test('one error lists all issues', () => {
  assert.throws(() => Mails.check({ all: ['x', 1, 'a@b', () => 1] }), (error) => {
    assert(error instanceof ValidationError && !error.truncated)
    const issues = Object.fromEntries(error.issues.map((issue) => [issue.pointer, issue]))
    assert.deepEqual(Object.keys(issues).sort(), ['/all/0', '/all/1', '/all/3'])
    const { code, path, rule, message, line } = issues['/all/0']
    assert.deepEqual([code, path, rule, message, line],
      ['constraint', ['all', 0], 'has_at', 'An address needs an @.', undefined])
    assert.match(error.message, /^\/all\/0: An address needs an @\.$/m)
    return error.issues.length === 3
  })
})
await test('the list of issues is capped', () => {
  const many = (item) => ({ all: Array(250000).fill(item) })
  const results = [Mails.safeParse(JSON.stringify(many('x'))), Mails.safeCheck(many(1)),
    Mails.safeCheck(many(NaN))]
  for (const { error } of results) {
    assert.deepEqual([error.issues.length, error.truncated], [100, true])
    assert(error.message.length < 2000)
  }
})
await test('a trap in a rule is an issue', () => {
  assert.deepEqual(Area.safeCheck({ width: 0, height: 2, name: '' }).error.issues.map((i) => i.code),
    ['trap'])
  assert.equal(Area.check({ width: 10, height: 10, name: '' }).width, 10)
})
await test('errors never show personal values', () => {
  const password = 'long enough to pass'
  const values = [{ password: 'secret' }, { password: 'secret\ud800' }, { password: ['secret'] },
    { password, answers: { secret: 300 } }, { password, answers: { secret: NaN } },
    { password, answers: new Map([['secret\ud800', 1]]) },
    { password, secret: 300 }, { password, secret: NaN },
    { get password() { throw new Error('secret') } }]
  for (const value of values) {
    const { error } = Login.safeCheck(value)
    assert.equal(error.issues.length, 1)
    assert.doesNotMatch(inspect(error, { depth: null }), /secret/)
  }
})
await test('values have their JSON form', () => {
  assert.deepEqual(Payment.check({ last_digits: '42', kind: 'by-card' }),
    { kind: 'by-card', last_digits: '42' })
  assert.deepEqual(Payment.check({ kind: 'by-invoice', to: '@' }),
    { kind: 'by-invoice', to: '@', days: 30n })
  for (const value of ['Auto', 0.5, -0, ['a'], { low: -1n, high: 2n ** 62n }])
    assert.deepEqual(Setting.check(value), value)
  assert.deepEqual(Event.check({ ...cash, setting: null, payload: undefined }), cash)
  const event = { ...cash, payload: { a: [1, null, 'é"'] }, 'a/b~"': true, seen: 2n }
  assert.deepEqual(Event.check(event), event)
  assert.deepEqual(Event.check({ ...cash, sentAt: new Date(5) }).sentAt, { ms: 5n })
  refuses(Event, { ...cash, 'a/b~"': 1 }, 'type /a~1b~0"')
  refuses(Event, { ...cash, 'a/b~"': NaN }, 'type /a~1b~0"')
})
await test('__proto__ is a key like any other', () => {
  const text = '{"paidWith":{"kind":"in-cash"},"payload":{"__proto__":{"x":1}},"__proto__":3}'
  for (const event of [Event.parse(text), Event.check(JSON.parse(text))]) {
    assert.equal(Object.getPrototypeOf(event), Object.prototype)
    assert.equal(event.payload.x, undefined)
    assert.equal(Event.stringify(event), text)
  }
})
await test('what JSON cannot represent is an issue, never a changed value', () => {
  const parts = [NaN, Infinity, () => 1, Symbol('s'), '\ud800', new Date(NaN), /a/, Promise.resolve(),
    new Map([[{}, 1]])]
  for (const part of parts) refuses(Event, { ...cash, payload: { a: [part] } }, 'type /payload/a/0')
  refuses(Loose, { name: NaN }, 'type /name')
  refuses(Id, { n: 2 ** 53 }, 'type /n')
  refuses(Count, undefined, 'type ')
  refuses(Count, { n: undefined, more: undefined }, 'missing_key /n')
  const cycle = {}
  cycle.left = cycle.right = cycle
  assert.match(Event.safeCheck({ ...cash, payload: cycle }).error.message, /contains itself/)
  assert.deepEqual(Loose.check({ name: 'a', cycle, call() {} }), { name: 'a' })
})
await test('instances of classes', () => {
  class Named { get name() { return 'a' } }
  assert.deepEqual(Loose.check(new Named()), { name: 'a' })
  assert.deepEqual(Loose.check({ name: new URL('https://example.org') }), { name: 'https://example.org/' })
  assert.deepEqual(Count.check(runInNewContext('({ n: 1 })')), { n: 1 })
  assert.deepEqual(Count.check(Object.assign(Object.create(null), { n: 1 })), { n: 1 })
})
await test('Standard Schema', () => {
  const { version, vendor, validate } = Mails['~standard']
  assert.deepEqual([version, vendor], [1, 'dol'])
  assert.deepEqual(validate({ all: ['@'] }), { value: { all: ['@'] } })
  assert.deepEqual(validate({ all: ['x'] }).issues.map(({ path, message }) => [path, message]),
    [[['all', 0], 'An address needs an @.']])
})
