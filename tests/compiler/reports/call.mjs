// node call.mjs LOADER.js EXPRESSION: prints the value of a JavaScript expression, or the error
// that it throws. In the expression, `dol` is the result of the loader, and `fill(n)` uses up n
// bytes of the module's memory.
import { pathToFileURL } from 'node:url'

const Instance = WebAssembly.Instance
let allocate
WebAssembly.Instance = class extends Instance {
  constructor(...parts) {
    super(...parts)
    allocate = this.exports.dol_alloc
  }
}
const [file, expression] = process.argv.slice(2)
const { load } = await import(pathToFileURL(file))
const fill = (bytes) => {
  for (; bytes > 0; bytes -= 2 ** 28) allocate(2 ** 28)
}
try {
  const dol = await load()
  console.log(new Function('dol', 'fill', `return ${expression}`)(dol, fill))
} catch (e) {
  console.log(String(e))
}
