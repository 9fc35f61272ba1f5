// Hono accepts the types through Standard Schema.
import assert from 'node:assert/strict'
import { sValidator } from '@hono/standard-validator'
import { Payment } from 'forms'
import { Hono } from 'hono'

const app = new Hono().post('/', sValidator('json', Payment),
  (c) => c.text(Payment.stringify(c.req.valid('json'))))
const post = (body) => app.request('/',
  { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) })

const good = await post({ kind: 'by-invoice', to: 'a@b' })
assert.equal(await good.text(), '{"kind":"by-invoice","to":"a@b","days":30}')
const bad = await post({ kind: 'by-invoice', to: 'nobody' })
assert.equal(bad.status, 400)
assert.deepEqual((await bad.json()).error.map(({ path, message }) => [path, message]),
  [[['to'], 'An address needs an @.']])
