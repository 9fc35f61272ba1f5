// Calls of DOL functions, and the systems that they create.
import { DolError, ValidationError, pointerOf } from './errors.js'
import { put } from './objects.js'
import { UNIT } from './types.js'

const systems = new WeakMap() // maps a system to its free and snapshot functions
const makers = new WeakMap() // maps a function that makes systems to its restore function

const lookUp = (map, key, what) => {
  const entry = map.get(key)
  if (!entry) throw new TypeError(`expected ${what}`)
  return entry
}

// Releases a system. It also has a method free, unless DOL defines a method of that name.
export const free = (system) => lookUp(systems, system, 'a system').free()

// Returns the state of a system as JSON (snapshot), or creates a system from such a state
// (restore). `maker` is any constructor of that system type.
export const snapshot = (system) => lookUp(systems, system, 'a system').snapshot()
export const restore = (maker, text) =>
  lookUp(makers, maker, 'a function that makes a system')(text)

// Returns the address of a decoded argument. The paths of its issues start with `name`.
const decodeArgument = (instance, { name, type }, value) => {
  const outcome = instance.decodeValue(type, value)
  if (!outcome.issues) return outcome.at
  const issues = outcome.issues.map((issue) =>
    ({ ...issue, pointer: pointerOf([name]) + issue.pointer, path: [name, ...issue.path] }))
  throw new ValidationError({ ...outcome, issues })
}

// Returns the address of an array with the addresses of the arguments.
const decodeArguments = (instance, { name, params }, values) => {
  if (values.length !== params.length)
    throw new TypeError(`${name} takes ${params.length} arguments, not ${values.length}`)
  const { memory } = instance, args = memory.allocate(4 * params.length + 4)
  for (let i = 0; i < params.length; i++) {
    const at = decodeArgument(instance, params[i], values[i])
    memory.view.setUint32(args + 4 * i, at, true)
  }
  return args
}

// `handle` identifies the system of a method, or is 0.
const invoke = (instance, fn, handle, values) => {
  const { memory, exports } = instance
  const args = decodeArguments(instance, fn, values), result = memory.allocate(fn.result.size)
  instance.guard(() => exports.dol_invoke(handle, fn.at, args, result))
  const value = fn.result.kind === UNIT ? undefined : instance.read(fn.result, result)
  if (!fn.params.some((param) => param.mut)) return value
  return [value, ...fn.params.flatMap(({ mut, type }, i) =>
    mut ? [instance.read(type, memory.u32(args + 4 * i))] : [])]
}

const wrapSystem = (instance, handle, methods) => {
  const system = {}, { exports } = instance
  const use = (name, work) => instance.run(name, () => {
    if (!handle) throw new DolError(`${name}: the system was freed`)
    return work()
  })
  const free = () => {
    if (handle) use('free', () => exports.dol_free(handle))
    instance.finalizer.unregister(system)
    handle = 0
  }
  const snapshot = () => use('snapshot', () =>
    instance.memory.stringAt(instance.guard(() => exports.dol_snapshot(handle)) >>> 0))
  put(system, 'free', free)
  if (Symbol.dispose) put(system, Symbol.dispose, free)
  for (const fn of methods) {
    put(system, fn.name.slice(fn.name.lastIndexOf('.') + 1),
      (...values) => use(fn.name, () => invoke(instance, fn, handle, values)))
  }
  systems.set(system, { free, snapshot })
  instance.finalizer.register(system, handle, system)
  return system
}

export const wrapFunction = (instance, fn) =>
  (...values) => instance.run(fn.name, () => invoke(instance, fn, 0, values))

// Wraps a function that returns the state of a system with these methods.
export const wrapMaker = (instance, fn, methods) => {
  const { memory, exports } = instance
  const create = (call) => wrapSystem(instance, instance.guard(call), methods)
  const maker = (...values) => instance.run(fn.name, () => {
    const args = decodeArguments(instance, fn, values)
    return create(() => exports.dol_new(fn.at, args))
  })
  makers.set(maker, (text) => instance.run('restore', () => {
    if (typeof text !== 'string') throw new TypeError('expected a snapshot, which is a string')
    const outcome = instance.decodeText(fn.result, text) // dol_restore reports only one error
    if (outcome.issues) throw new ValidationError(outcome)
    const json = memory.putString(text)
    return create(() => exports.dol_restore(fn.result.at, ...json))
  }))
  return maker
}
