// node reuse.mjs MODULE.wasm FUNCTION N MEGABYTES: prints the result of FUNCTION(N), and an error if
// the module then has more memory.
import { readFileSync } from 'node:fs'
import { strings } from '../../harness/strings.mjs'

const [file, name, n, megabytes] = process.argv.slice(2)
const { exports: dol } =
  new WebAssembly.Instance(new WebAssembly.Module(readFileSync(file)), {})
const { put, take } = strings(dol)
console.log(take(dol.dol_call(...put(`reuse.${name}`), ...put(`[${n}]`))))
if (dol.memory.buffer.byteLength > megabytes << 20)
  console.log(`the module has ${dol.memory.buffer.byteLength} bytes`)
