// See decode_node.sh. Each validator has the same rules, including the sum of the lines.
import assert from 'node:assert/strict'
import Ajv from 'ajv'
import { z } from 'zod'
import { Order } from './orders.js'

const addsUp = (order) =>
  order.total === order.lines.reduce((sum, line) => sum + line.quantity * line.cents, 0)

const zod = z.strictObject({
  id: z.int().min(1),
  customer: z.string().min(1).max(64),
  status: z.enum(['open', 'paid', 'shipped']),
  express: z.boolean().default(false),
  note: z.string().nullish(),
  lines: z.array(z.strictObject({
    sku: z.string().min(1).max(32),
    quantity: z.int().min(1).max(1000),
    cents: z.int().min(0).max(1e6),
  })).min(1),
  total: z.uint32(),
}).refine(addsUp)

const object = (properties, ...optional) => ({
  type: 'object',
  properties,
  additionalProperties: false,
  required: Object.keys(properties).filter((key) => !optional.includes(key)),
})
const integer = (minimum, maximum) => ({ type: 'integer', minimum, maximum })
const string = (maxLength) => ({ type: 'string', minLength: 1, maxLength })
const line = object({ sku: string(32), quantity: integer(1, 1000), cents: integer(0, 1e6) })
const fitsSchema = new Ajv({ useDefaults: true }).compile(object({
  id: integer(1, 2 ** 53),
  customer: string(64),
  status: { enum: ['open', 'paid', 'shipped'] },
  express: { type: 'boolean', default: false },
  note: { type: 'string', nullable: true },
  lines: { type: 'array', minItems: 1, items: line },
  total: integer(0, 2 ** 32 - 1),
}, 'express', 'note'))
const ajv = (order) => {
  assert(fitsSchema(order) && addsUp(order))
  return order
}

const utf8 = new TextDecoder()
const fromBytes = (bytes) => JSON.parse(utf8.decode(bytes))
const toBytes = (order) => Buffer.from(JSON.stringify(order))
const GROUPS = [
  ['bytes', toBytes, { 'Order.parse': Order.parse, zod: (bytes) => zod.parse(fromBytes(bytes)),
    ajv: (bytes) => ajv(fromBytes(bytes)) }],
  ['value', (order) => fromBytes(toBytes(order)),
    { 'Order.check': Order.check, zod: (order) => zod.parse(order), ajv }],
]

const makeOrder = (id, count) => {
  const lines = Array.from({ length: count }, (_, i) => ({
    sku: `SKU-${(id * 7919 + i * 104729) % 1e6}`,
    quantity: 1 + (id + i) % 20,
    cents: (id * 31 + i * 997) % 10000,
  }))
  const total = lines.reduce((sum, { quantity, cents }) => sum + quantity * cents, 0)
  return { id, customer: `Customer ${id}`, status: 'paid', note: null, lines, total }
}

const microseconds = () => {
  const { user, system } = process.cpuUsage()
  return user + system
}

// Returns the best CPU time per input of each validator. They take turns, so that they see the same
// load on the machine.
const measure = (validators, inputs) => {
  const best = validators.map(() => Infinity)
  for (let round = 0; round < 12; round++) {
    validators.forEach((validate, i) => {
      const start = microseconds()
      for (const input of inputs) validate(input)
      best[i] = Math.min(best[i], (microseconds() - start) / inputs.length)
    })
  }
  return best
}

console.log(`Node.js ${process.versions.node}, microseconds for an order (and as a multiple of DOL's):`)
for (const [from, prepare, ways] of GROUPS) {
  const names = Object.keys(ways), validators = Object.values(ways)
  for (const validate of validators) assert.throws(() => validate(prepare({ ...makeOrder(1, 3), total: 1 })))
  for (const [lines, count] of [[3, 4000], [200, 120], [3000, 8]]) {
    const times = measure(validators, Array.from({ length: count }, (_, i) => prepare(makeOrder(i + 1, lines))))
    const cells = times.map((time, i) =>
      `${names[i]} ${time.toFixed(1)}${i ? ` (${(time / times[0]).toFixed(2)})` : ''}`)
    console.log(`  from ${from}, ${String(lines).padStart(4)} lines: ${cells.join(', ')}`)
  }
}
