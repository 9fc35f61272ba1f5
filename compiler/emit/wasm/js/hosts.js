// Connects the imports of a module to the functions that the host provides.
import { DolError, DolTrap, ValidationError } from './errors.js'
import { get } from './objects.js'
import {
  BOOL, CHAR, ENUM, F32, F64, I64, NAMED, RECORD, STRING, TUPLE, U64, UNIT,
} from './types.js'

// A struct with one member is passed like that member.
const leaf = (type) => type.kind === NAMED ? leaf(type.elem)
  : (type.kind === RECORD || type.kind === TUPLE) && type.fields.length === 1
    ? leaf(type.fields[0].type) : type
const inMemory = (type) => leaf(type).kind > F64 && leaf(type).kind !== ENUM

// Converts the next argument of an import, and removes it from `raw`.
const takeArgument = (instance, type, raw) => {
  const { memory } = instance, { kind } = leaf(type)
  if (type.kind === STRING) return memory.string(raw.shift() >>> 0, raw.shift() >>> 0)
  if (inMemory(type)) return instance.read(type, raw.shift() >>> 0)
  const at = memory.allocate(8)
  if (kind === I64 || kind === U64) memory.view.setBigInt64(at, raw.shift(), true)
  else if (kind === F64) memory.view.setFloat64(at, raw.shift(), true)
  else if (kind === F32) memory.view.setFloat32(at, raw.shift(), true)
  else if (kind !== UNIT) memory.view.setInt32(at, raw.shift(), true)
  return instance.read(type, at)
}

// Reads a number in the form in which an import returns it.
const rawResult = (instance, type, at) => {
  const inner = leaf(type)
  if (inner.kind === ENUM || inner.kind === CHAR) return instance.memory.u32(at)
  return inner.kind === BOOL ? instance.memory.bytes[at] : instance.read(inner, at)
}

// Returns the host's result as JSON, or null if the function has none. Any exception ends the call.
const callHost = (instance, fn, host, raw) => {
  try {
    if (!host) throw new DolError(`no host function ${fn.name}`)
    const value = host(...fn.params.map(({ type }) => takeArgument(instance, type, raw)))
    if (value instanceof Promise) throw new DolError(`${fn.name} must answer at once`)
    if (fn.result.kind === UNIT) return null
    const written = instance.write(fn.result, value)
    if (!written.issues.length) return written.bytes
    const cause = new ValidationError({ ...written, truncated: false })
    throw new DolError(`${fn.name}: ${cause.message}`, { cause })
  } catch (e) {
    instance.failHost(e)
    throw e // reached only if no call is running
  }
}

const answer = (instance, fn, host, raw) => {
  const { memory, exports } = instance
  const to = inMemory(fn.result) ? raw.shift() >>> 0 : 0
  const json = callHost(instance, fn, host, raw)
  if (!json) return undefined
  const at = to || memory.allocate(fn.result.size), text = memory.putBytes(json)
  try {
    exports.dol_read(fn.result.at, ...text, at)
  } catch (e) {
    // The trap has ended the call, so dol_decode can now list the issues.
    const outcome = e instanceof WebAssembly.RuntimeError && instance.decodeWritten(fn.result, json)
    if (!outcome.issues) throw e
    const cause = new ValidationError(outcome)
    throw new DolTrap({ kind: 'host', at: '', message: `${fn.name}: ${cause.message}` }, { cause })
  }
  memory.refresh()
  return to ? undefined : rawResult(instance, fn.result, at)
}

// Returns the import object for `module`. `instance` need not be complete until an import is
// called.
export const importsFor = (instance, module, hosts) => {
  const imports = Object.create(null)
  let functions
  for (const { module: from, name } of WebAssembly.Module.imports(module)) {
    imports[from] ??= Object.create(null)
    imports[from][name] = (...raw) => {
      instance.memory.refresh()
      functions ??= new Map(instance.types.functions(instance.exports.dol_hosts.value)
        .map((fn) => [fn.name, fn]))
      return answer(instance, functions.get(`${from}.${name}`), get(get(hosts, from), name), raw)
    }
  }
  return imports
}
