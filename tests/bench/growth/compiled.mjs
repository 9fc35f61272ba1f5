// Makes the calls of rows.dol in WebAssembly, and prints the same as evaluated.c. A step is the
// beginning of a function or of a round of a loop, those of libdol included.
// usage: compiled.mjs FOLDER CALLS SIZE...
// FOLDER has the package rows.wasm, and counting.wasm, which wasm-opt --log-execution has made of it.
import { pathToFileURL } from 'node:url'

const [folder, calls, ...sizes] = process.argv.slice(2)
const { load, free } = await import(pathToFileURL(`${folder}/rows.js`))
const plain = await load(pathToFileURL(`${folder}/rows.wasm`))

// The loader takes every import for a host function of the specification, so it is bypassed.
let steps = 0
const { Instance } = WebAssembly
WebAssembly.Instance = function (module, imports) {
  return new Instance(module, { ...imports, env: { log_execution: () => void steps++ } })
}
const counting = await load(pathToFileURL(`${folder}/counting.wasm`), { env: {} })

// Returns by how much `gauge` rises in a call.
function mean(module, row, size, gauge) {
  const system = module.bench.rows.Row.of(BigInt(row), BigInt(size))
  system.step()
  const before = gauge()
  for (let i = 0; i < calls; i++) system.step()
  const after = gauge()
  free(system)
  return Math.round((after - before) / calls)
}

const nanoseconds = () => performance.now() * 1e6
for (const row of plain.bench.rows.names().keys()) {
  mean(plain, row, sizes[0], nanoseconds) // the engine optimises code only after it has run
  for (const size of sizes)
    console.log(row, size, mean(counting, row, size, () => steps), mean(plain, row, size, nanoseconds))
}
