// Compiles and instantiates a module, and arranges its types and functions as a tree of names.
import { wrapFunction, wrapMaker } from './call.js'
import { DolError } from './errors.js'
import { Instance } from './instance.js'
import { put } from './objects.js'
import { schemaOf } from './schema.js'

// Puts a value into the tree. `nodes` maps the qualified name of each node to the node.
const insert = (nodes, name, value) => {
  const dot = name.lastIndexOf('.'), parent = name.slice(0, Math.max(dot, 0))
  if (!nodes.has(parent)) insert(nodes, parent, {})
  put(nodes.get(parent), name.slice(dot + 1), value)
  nodes.set(name, value)
}

// `hosts` has the functions that the module imports, as { 'dol.module': { function(…) {…} } }.
export const instantiate = (module, hosts = {}) => {
  const instance = new Instance(module, hosts), { types, exports } = instance
  const functions = types.functions(exports.dol_functions.value)
  const states = new Set(functions.map(({ system }) => system))
  const entries = types.table(exports.dol_types.value).filter(({ at }) => !states.has(at))
    .map((type) => [type.name, schemaOf(instance, type)])
  for (const fn of functions.filter(({ system }) => !system)) {
    const methods = functions.filter(({ system }) => system === fn.result.at)
    entries.push([fn.name, methods.length ? wrapMaker(instance, fn, methods)
      : wrapFunction(instance, fn)])
  }
  // A name comes before the names that it is a prefix of.
  entries.sort(([a], [b]) => a < b ? -1 : 1)
  const tree = {}, nodes = new Map([['', tree]])
  for (const [name, value] of entries) insert(nodes, name, value)
  return tree
}

const readFile = async (url) => {
  // The name is computed so that bundlers for browsers do not try to resolve it.
  const name = ['node', 'fs/promises'].join(':')
  return (await import(/* webpackIgnore: true */ /* @vite-ignore */ name)).readFile(url)
}

// `source` is a URL, a Response, bytes or a WebAssembly.Module.
export const compile = async (source) => {
  if (source instanceof WebAssembly.Module) return source
  if (ArrayBuffer.isView(source) || source instanceof ArrayBuffer)
    return WebAssembly.compile(source)
  if (source instanceof URL && source.protocol === 'file:')
    return WebAssembly.compile(await readFile(source))
  const response = await (source instanceof Response ? source : fetch(source))
  if (!response.ok) throw new DolError(`${response.url}: ${response.status} ${response.statusText}`)
  return WebAssembly.compile(await response.arrayBuffer())
}

// Compiles a module from base64 without padding (RFC 4648, section 4). In Node.js 18, atob would
// take longer than the compilation.
export const compileEmbedded = (text) => {
  const digits = new Uint8Array(128), bytes = new Uint8Array(Math.floor(text.length * 3 / 4))
  const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
  for (let i = 0; i < alphabet.length; i++) digits[alphabet.charCodeAt(i)] = i
  for (let i = 0, at = 0, bits = 0, count = 0; i < text.length; i++) {
    bits = bits << 6 | digits[text.charCodeAt(i)]
    count += 6
    if (count >= 8) bytes[at++] = bits >> (count -= 8)
  }
  return new WebAssembly.Module(bytes)
}
