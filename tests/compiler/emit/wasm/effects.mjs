// Effects are sent after the state has been stored. If one fails, the state is kept, the others are
// still sent, and the next call works as usual.
import assert from 'node:assert/strict'
import { pathToFileURL } from 'node:url'

const { load, snapshot, DolTrap } = await import(pathToFileURL(process.argv[2]))
const told = []
const tell = (n) => {
  told.push(n)
  if (n === 2n) throw new Error('nobody listens')
}
const { effects } = await load(undefined, { effects: { send() {}, tell } })
const office = effects.Office.new()

for (const calls of [1, 2]) {
  assert.throws(() => office.tell_three(), (e) => e instanceof DolTrap && e.cause.message === 'nobody listens')
  assert.equal(told.length, 3 * calls)
  assert.equal(JSON.parse(snapshot(office)).n, calls)
}
assert.deepEqual(told, [1n, 2n, 3n, 1n, 2n, 3n])
console.log('ok an effect that fails leaves the state and the other effects alone')
