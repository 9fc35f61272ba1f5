// node decode.mjs MODULE.wasm: like decode.c, through the exports of a WebAssembly module.
import { readFileSync } from 'node:fs'

const { exports: dol } = (await WebAssembly.instantiate(readFileSync(process.argv[2]))).instance
const word = (at) => new DataView(dol.memory.buffer).getUint32(at, true)
const bytes = (at, length) => Buffer.from(dol.memory.buffer, at, length)
const stringAt = (at) => bytes(word(at), word(at + 4)).toString()
const name = (at) => bytes(at, bytes(at).indexOf(0)).toString()

const types = new Map()
for (let i = 0; i < word(dol.dol_types.value + 4); i++) {
  const type = word(word(dol.dol_types.value) + 4 * i)
  types.set(name(word(type)), type)
}

function finish(call) {
  for (;; call = dol.dol_resume) {
    try {
      return call()
    } catch (e) {
      if (!(e instanceof WebAssembly.RuntimeError) || e.message !== 'unreachable') throw e
    }
  }
}

function answer(type, text) {
  const [at, value, json] = [text.length, word(type + 8), 8].map((size) => dol.dol_alloc(size))
  text.copy(bytes(at, text.length))
  const issues = finish(() => dol.dol_decode(type, at, text.length, value)) ||
    finish(() => dol.dol_encode(type, value, json))
  return issues ? stringAt(issues) : `{"value":${stringAt(json)}}`
}

const input = readFileSync(0), answers = []
for (let at = 0; at < input.length;) {
  const start = input.indexOf('\n', at) + 1
  const [type, length] = input.toString('utf8', at, start).split(' ')
  at = start + Number(length)
  answers.push(answer(types.get(type), input.subarray(start, at)) + '\n')
  dol.dol_reset()
}
process.stdout.write(answers.join(''))
