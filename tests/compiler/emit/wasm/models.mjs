// Uses the package of tests/compiler/data/models.dol, as a module and as CommonJS.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'

const folder = process.argv[2], require = createRequire(import.meta.url)
const id = '00000000-0000-0000-0000-000000000000', eq = { op: 'eq', field: 'a' }
assert.equal(require(`${folder}/package.json`).name, '@shop/rules')

const copies = [await import(pathToFileURL(`${folder}/models.js`)), require(folder)]
const error = copies[0].Level.safeCheck(2).error
assert.deepEqual(['DolError', 'ValidationError', 'DolTrap'].map((name) => error instanceof copies[1][name]),
  [true, true, false])

for (const m of copies) {
  const issueOf = (type, value) => type.safeCheck(value).error.issues[0]
  const kept = (type, value) => assert.deepEqual(type.check(value), value)
  kept(m.Category, { name: 'a', parent: { name: 'b', parent: null } })
  kept(m.Filter, { op: 'not', arg: { op: 'both', left: eq, right: { op: 'not', arg: eq } } })
  kept(m.Tree, { a: { id: 'x' } })
  kept(m.UserPatch, { mail: null, points: 7 })
  kept(m.UserPatch, { mail: 'a@b.c' })
  assert.deepEqual(m.Line.check({ price: 12.5, quantity: 3 }), { price: '12.5', quantity: 3 })
  assert.equal(m.Price.check('100.00'), '100')
  assert.equal(m.Line.gross({ price: '12.50', quantity: 3 }, '-1.01'), '-0.38')

  const user = m.User.check({ name: 'Al', id, password_hash: 'x', seen: '2026-01-31t12:00:00.5+02:00' })
  assert.deepEqual(user.seen, new Date(Date.UTC(2026, 0, 31, 10, 0, 0, 500)))
  assert.deepEqual(m.User.parse(JSON.stringify(user)), user)
  assert.match(m.User.stringify(user), /"2026-01-31t12:00:00.5\+02:00"/)
  user.seen.setUTCMilliseconds(0)
  assert.match(m.User.stringify(user), /"2026-01-31T10:00:00.000Z"/)
  kept(m.Routes, { filter: '(a)\\1', 'x-a': [], '/b': 1 })
  assert.equal(m.User.greeting(user), 'Hi Al')

  assert.deepEqual([m.Level.variants, m.Filter.variants], [[1, 5], ['eq', 'not', 'both']])
  assert.deepEqual(issueOf(m.Account, { name: 'Al', age: 3 }).limit, { minimum: 18 })
  assert.match(issueOf(m.Tree, { id: 7 }).reasons[0], /^as `One`: .*, at \/id$/)
  assert.deepEqual(m.Search.strings.check(new URLSearchParams('limit=5&tags=a&tags=b&level=5&after=')),
    { limit: 5, after: null, archived: false, tags: ['a', 'b'], level: 5 })
  assert.equal(m.Search.strings['~standard'].validate({ limit: '0' }).issues[0].pointer, '/limit')
  assert.equal(issueOf(m.Search, { limit: '5' }).code, 'type')
}
console.log('ok everyday models')
