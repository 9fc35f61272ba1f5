// Calls functions in WebAssembly and prints the steps of each call. A step is the start of a
// function or of a loop iteration, including those of libdol.
// usage: counted.mjs MODULE.wasm (FUNCTION JSON-ARGUMENTS)...
// The module must be compiled with --with-main and instrumented by wasm-opt --log-execution.
import { readFileSync } from 'node:fs'
import { strings } from '../../harness/strings.mjs'

const [file, ...calls] = process.argv.slice(2)
const module = new WebAssembly.Module(readFileSync(file))
let steps = 0
const env = { log_execution: () => void steps++ }
const { exports: dol } = new WebAssembly.Instance(module, { env })
const { put } = strings(dol)

for (let i = 0; i < calls.length; i += 2) {
  steps = 0
  if (!dol.dol_call(...put(calls[i]), ...put(calls[i + 1])))
    throw new Error(`cannot call '${calls[i]}'`)
  console.log(steps)
  dol.dol_reset()
}
