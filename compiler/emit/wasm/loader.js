// Loads a module that dolc made: DOL functions take and give plain JavaScript values.
//
//   import { load } from './@NAME@.js'
//   const dol = await load()    // the .wasm beside this file
//
// 64-bit integers are BigInt, other numbers Number; Char and String are strings; a list is an
// Array, a set a Set, a map a Map; a gene is an object, a tuple an Array; a named type is what it
// names; a case without payload is its name, one with payload { Name: payload }; an Option is its
// value or null ({ Some: v } where the value may itself be null); a Result is { Ok: v } or
// { Err: e }. A system is an object with its methods: free(system) releases it, snapshot(system)
// returns its state as text, and restore(maker, text) makes a system with that state.

export class DolError extends Error {}

// A call ended with a trap. `at` is "file.dol:line:column".
export class DolTrap extends DolError {
  constructor({ kind, at, message, values = [], violations = [] }, options) {
    super(`${kind}${at ? ` at ${at}` : ''}${message ? `: ${message}` : ''}`, options)
    this.name = 'DolTrap'
    Object.assign(this, { kind, at, text: message ?? '', values, violations })
  }
}

// A value passed in by the host violates its constraints.
export class DolViolation extends DolError {
  constructor(violations) {
    super(violations.map((v) => `${v.gene}.${v.constraint}: ${v.conjunct}`).join('; '))
    this.name = 'DolViolation'
    this.violations = violations
  }
}

const KINDS = ['Unit', 'Bool', 'Char', 'I8', 'I16', 'I32', 'I64', 'U8', 'U16', 'U32', 'U64', 'F32',
  'F64', 'String', 'List', 'Set', 'Map', 'Record', 'Tuple', 'Named', 'Enum', 'Variant', 'Option',
  'Result', 'Fun']
const RANGES = { I8: [-128, 127], I16: [-32768, 32767], I32: [-2147483648, 2147483647],
  U8: [0, 255], U16: [0, 65535], U32: [0, 4294967295] }
const TRAP_DEPTH = 19, TRAP_HOST = 21
const NESTING = 2000 // maximum nesting depth of values, as in JSON
const MAX_BYTES = 2 ** 31 - 1 // maximum size of a block of memory
const NO_INDEX = 2 ** 32 - 1
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true }) // keeps U+FEFF

const systems = new WeakMap() // maps a system to its free and snapshot functions
const makers = new WeakMap() // maps a function that makes systems to its restore function
const known = (map, key, what) => {
  const entry = map.get(key)
  if (!entry) throw new TypeError(`expected ${what}, got ${show(key)}`)
  return entry
}

// Releases a system. It also has a method free, unless DOL defines a method of that name.
export const free = (system) => known(systems, system, 'a system').free()

// Returns the state of a system as JSON (snapshot), or creates a system from such a state
// (restore). `maker` is any constructor of that system type.
export const snapshot = (system) => known(systems, system, 'a system').snapshot()
export const restore = (maker, text) => known(makers, maker, 'a function that makes a system')(text)

class Program {
  #dol
  #view
  #types = new Map()
  #pending = null
  #finished
  #running = '' // the function that runs or whose arguments are being read
  #path = [] // path to the value that is being written: a name, then fields, indexes and keys
  #mistake = null // the latest error whose message contains the path

  constructor(module, hosts) {
    const imports = this.#imports(module, hosts)
    this.#dol = new WebAssembly.Instance(module, imports).exports
    this.#finished = new FinalizationRegistry((handle) => this.#dol.dol_free(handle))
    for (const name of Object.keys(imports))
      if (!get(hosts, name)) this.#dol.dol_host_missing(...this.#text(name))
  }

  // ---- memory ----

  get #memory() {
    if (this.#view?.buffer !== this.#dol.memory.buffer)
      this.#view = new DataView(this.#dol.memory.buffer)
    return this.#view
  }

  #u32(at) { return this.#memory.getUint32(at, true) }

  // Addresses are unsigned, but WebAssembly returns them as signed integers.
  #alloc(size) {
    if (size > MAX_BYTES) throw this.#wrong(RangeError, 'this is too large for the memory of a module')
    try {
      return this.#dol.dol_alloc(size) >>> 0
    } catch {
      throw this.#wrong(RangeError, 'no memory is left in the module')
    }
  }

  #string(at, length) {
    return utf8.decode(new Uint8Array(this.#dol.memory.buffer, at, length))
  }

  // Reads the string whose address and length are stored at `at`.
  #stringAt(at) { return this.#string(this.#u32(at >>> 0), this.#u32((at >>> 0) + 4)) }

  #name(at) {
    let end = at
    while (this.#memory.getUint8(end)) end++
    return this.#string(at, end - at)
  }

  #text(string) {
    const bytes = new TextEncoder().encode(string)
    const at = this.#alloc(bytes.length)
    new Uint8Array(this.#dol.memory.buffer, at, bytes.length).set(bytes)
    return [at, bytes.length]
  }

  // ---- types: libdol's descriptors, read on first use ----

  #type(at) {
    let t = this.#types.get(at)
    if (t) return t
    t = { at, name: this.#name(this.#u32(at)), kind: KINDS[this.#u32(at + 4)], size: this.#u32(at + 8),
      entry: this.#u32(at + 16), offset: this.#u32(at + 20), fields: [], cases: [] }
    t.time = TIMES.get(t.name)
    this.#types.set(at, t)
    const count = this.#u32(at + 24), fields = this.#u32(at + 36), cases = this.#u32(at + 40)
    t.elem = this.#u32(at + 28) && this.#type(this.#u32(at + 28))
    t.key = this.#u32(at + 32) && this.#type(this.#u32(at + 32))
    if (fields) t.fields = this.#fields(fields, count)
    for (let i = 0; cases && i < count; i++) {
      const c = cases + 32 * i
      t.cases.push({ name: this.#name(this.#u32(c)), named: this.#memory.getUint8(c + 24) !== 0,
        fields: this.#fields(this.#u32(c + 16), this.#u32(c + 20)) })
    }
    return t
  }

  #fields(at, count) {
    return Array.from({ length: count }, (_, i) => ({ name: this.#name(this.#u32(at + 28 * i)),
      type: this.#type(this.#u32(at + 28 * i + 4)), offset: this.#u32(at + 28 * i + 8),
      absent: this.#u32(at + 28 * i + 16) }))
  }

  // Reads a row of dol_Function.
  #row(at) {
    const [name, system, result, params, count, extra] =
      [0, 4, 8, 12, 16, 20].map((offset) => this.#u32(at + offset))
    return { at, name: this.#name(name), system, result: this.#type(result), extra,
      params: Array.from({ length: count }, (_, i) => ({ name: this.#name(this.#u32(params + 12 * i)),
        type: this.#type(this.#u32(params + 12 * i + 4)),
        mut: this.#memory.getUint8(params + 12 * i + 8) !== 0 })) }
  }

  #rows(list) {
    const first = this.#u32(list), count = this.#u32(list + 4)
    return Array.from({ length: count }, (_, i) => this.#row(first + 24 * i))
  }

  // ---- reading values from memory ----

  #read(t, at) {
    const m = this.#memory
    switch (t.kind) {
      case 'Unit': return undefined
      case 'Bool': return m.getUint8(at) !== 0
      case 'Char': return String.fromCodePoint(m.getUint32(at, true))
      case 'I8': return m.getInt8(at)
      case 'I16': return m.getInt16(at, true)
      case 'I32': return m.getInt32(at, true)
      case 'I64': return m.getBigInt64(at, true)
      case 'U8': return m.getUint8(at)
      case 'U16': return m.getUint16(at, true)
      case 'U32': return m.getUint32(at, true)
      case 'U64': return m.getBigUint64(at, true)
      case 'F32': return m.getFloat32(at, true)
      case 'F64': return m.getFloat64(at, true)
      case 'String': return this.#string(this.#u32(at), this.#u32(at + 4))
      case 'List': return this.#items(at, t.elem.size, (item) => this.#read(t.elem, item))
      case 'Set': return new Set(this.#items(at, t.elem.size, (item) => this.#read(t.elem, item)))
      case 'Map': return new Map(this.#items(at, t.entry,
        (entry) => [this.#read(t.key, entry), this.#read(t.elem, entry + t.offset)]))
      case 'Record': return this.#object(t.fields, at)
      case 'Tuple': return t.fields.map((f) => this.#read(f.type, at + f.offset))
      case 'Named': return this.#read(t.fields[0].type, at)
      case 'Enum': return t.cases[this.#u32(at)].name
      case 'Variant': return this.#readCase(t.cases[this.#u32(at)], at)
      case 'Option': return this.#readOption(t, at)
      case 'Result': return m.getUint8(at) ? { Ok: this.#read(t.elem, at + t.offset) }
        : { Err: this.#read(t.key, at + t.offset) }
      default: throw new TypeError(`a value of ${t.name} stays in the module`)
    }
  }

  // Reads items. A large list is a tree (its third word is 1), which libdol copies into an array.
  #items(at, size, read) {
    const length = this.#u32(at + 4), items = []
    const data = this.#u32(at + 8) === 1 ? this.#dol.dol_flat(at, size) >>> 0 : this.#u32(at)
    for (let i = 0; i < length; i++) items.push(read(data + i * size))
    return items
  }

  #object(fields, at) {
    const object = {}
    for (const f of fields) put(object, f.name, this.#read(f.type, at + f.offset))
    return object
  }

  #readCase(c, at) {
    if (!c.fields.length) return c.name
    if (c.named) return { [c.name]: this.#object(c.fields, at) }
    const values = c.fields.map((f) => this.#read(f.type, at + f.offset))
    return { [c.name]: values.length === 1 ? values[0] : values }
  }

  #readOption(t, at) {
    if (!this.#memory.getUint8(at)) return null
    const value = this.#read(t.elem, at + t.offset)
    return mayBeNull(t.elem) ? { Some: value } : value
  }

  // ---- writing values to memory ----

  // Writes a value from outside, called `name`. Its getters may run any code and throw anything.
  #take(name, t, at, v) {
    this.#path = [name]
    try {
      this.#write(t, at, v)
    } catch (e) {
      if (e === this.#mistake || e instanceof DolError) throw e
      throw this.#wrong(e instanceof RangeError ? RangeError : TypeError, messageOf(e), { cause: e })
    }
  }

  #wrong(Kind, text, options) {
    this.#mistake = new Kind(this.#path.length ? `${pathText(this.#path)}: ${text}` : text, options)
    return this.#mistake
  }

  #expected(what, v) { return this.#wrong(TypeError, `expected ${what}, got ${show(v)}`) }

  #part(name, t, at, v) {
    this.#path.push(name)
    this.#write(t, at, v)
    this.#path.pop()
  }

  #write(t, at, v) {
    if (this.#path.length > NESTING) throw this.#wrong(RangeError, 'nested too deeply')
    if (t.kind === 'Record') this.#writeRecord(t, at, v)
    else if (t.kind === 'List') this.#writeList(t, at, v)
    else this.#writeOther(t, at, v)
  }

  // Writes values of all other types. This is separate from #write so that the recursion over
  // nested records and lists uses small stack frames.
  #writeOther(t, at, v) {
    switch (t.kind) {
      case 'Unit':
        if (v !== undefined && v !== null) throw this.#expected('undefined', v)
        return
      case 'Bool':
        if (typeof v !== 'boolean') throw this.#expected('a boolean', v)
        return this.#memory.setUint8(at, v ? 1 : 0)
      case 'Char':
        if (typeof v !== 'string' || !isText(v) || v.length > 2 || [...v].length !== 1)
          throw this.#expected('one character', v)
        return this.#memory.setUint32(at, v.codePointAt(0), true)
      case 'I8': case 'U8': return this.#memory.setUint8(at, this.#integer(t.kind, v))
      case 'I16': case 'U16': return this.#memory.setUint16(at, this.#integer(t.kind, v), true)
      case 'I32': case 'U32': return this.#memory.setUint32(at, this.#integer(t.kind, v), true)
      case 'I64': case 'U64': return this.#memory.setBigUint64(at, this.#wide(t.kind, v), true)
      case 'F32':
        if (typeof v !== 'number' || Number.isFinite(v) && !Number.isFinite(Math.fround(v)))
          throw this.#expected('a number of 32 bits', v)
        return this.#memory.setFloat32(at, v, true)
      case 'F64':
        if (typeof v !== 'number') throw this.#expected('a number', v)
        return this.#memory.setFloat64(at, v, true)
      case 'String':
        if (typeof v !== 'string') throw this.#expected('a string', v)
        if (!isText(v)) throw this.#wrong(TypeError, 'half of a surrogate pair is no character')
        return this.#words(at, ...this.#text(v))
      case 'Set': {
        if (!isArray(v) && kindOf(v) !== 'Set') throw this.#expected('a Set', v)
        this.#writeList(t, at, isArray(v) ? v : [...v])
        return this.#collect(t, at, this.#u32(at), this.#u32(at + 4), (i) => i)
      }
      case 'Map': return this.#writeMap(t, at, v)
      case 'Tuple':
        if (!Array.isArray(v) || v.length !== t.fields.length)
          throw this.#expected(`an array of ${t.fields.length}`, v)
        return t.fields.forEach((f, i) => this.#part(i, f.type, at + f.offset, v[i]))
      case 'Named': return this.#write(t.fields[0].type, at, v)
      case 'Enum': case 'Variant': return this.#writeCase(t, at, v)
      case 'Option': return this.#writeOption(t, at, v)
      case 'Result': {
        const [name, value] = only(v)
        if (name !== 'Ok' && name !== 'Err') throw this.#expected('{ Ok: … } or { Err: … }', v)
        this.#memory.setUint8(at, name === 'Ok' ? 1 : 0)
        return this.#part(name, name === 'Ok' ? t.elem : t.key, at + t.offset, value)
      }
      default: throw this.#wrong(TypeError, `a value of ${t.name} cannot come from outside`)
    }
  }

  #words(at, ...words) {
    words.forEach((word, i) => this.#memory.setUint32(at + 4 * i, word, true))
  }

  #integer(kind, v) {
    const [least, most] = RANGES[kind]
    if (!(Number.isInteger(v) && v >= least && v <= most))
      throw this.#expected(`an integer from ${least} to ${most}`, v)
    return v
  }

  #wide(kind, v) {
    const given = Number.isSafeInteger(v) ? BigInt(v) : v, bits = kind === 'I64' ? 'asIntN' : 'asUintN'
    if (typeof given !== 'bigint' || BigInt[bits](64, given) !== given)
      throw this.#expected(`a BigInt of 64 bits${kind === 'I64' ? '' : ', not negative'}`, v)
    return BigInt.asUintN(64, given)
  }

  // Allocates room for `count` items. The length of a value is read only once, since it may change.
  #room(count, size) {
    if (!(Number.isSafeInteger(count) && count >= 0 && count < NO_INDEX))
      throw this.#wrong(RangeError, `no list has ${show(count)} elements`)
    return this.#alloc(count * size)
  }

  #writeList(t, at, v) {
    if (!isArray(v)) throw this.#expected('an array', v)
    const { elem } = t, count = v.length, data = this.#room(count, elem.size), last = this.#path.length
    this.#words(at, data, count, 0)
    for (let i = 0; i < count; i++) {
      this.#path[last] = i
      this.#write(elem, data + i * elem.size, v[i])
    }
    this.#path.length = last
  }

  #writeRecord(t, at, v) {
    const ms = t.time?.(v)
    if (ms !== undefined) this.#write(t.fields[0].type, at + t.fields[0].offset, ms)
    else if (isPlain(v)) this.#writeFields(t, t.fields, at, v)
    else throw this.#expected(`an object (${t.name})`, v)
  }

  #writeMap(t, at, v) {
    const plain = isPlain(v), entries = plain ? Object.entries(v) : [...this.#pairs(v)]
    const data = this.#room(entries.length, t.entry), last = this.#path.length
    const { kind } = named(t.key), integer = plain && /^[IU]\d/.test(kind)
    entries.forEach((pair, i) => {
      if (!Array.isArray(pair) || pair.length !== 2) throw this.#expected('pairs of key and value', pair)
      const [key, value] = pair, entry = data + i * t.entry
      this.#path[last] = [key]
      this.#write(t.key, entry, integer ? integerOf(kind, key) : key)
      this.#write(t.elem, entry + t.offset, value)
    })
    this.#path.length = last
    this.#collect(t, at, data, entries.length, (i) => [entries[i][0]])
  }

  #pairs(v) {
    if (!Array.isArray(v) && kindOf(v) !== 'Map') throw this.#expected('a Map', v)
    return v
  }

  // Writes elements in order, as libdol requires. `name` returns the path step to element i.
  #collect(t, at, items, count, name) {
    const again = this.#guard(() => this.#dol.dol_collect(t.at, at, items, count)) >>> 0
    if (again === NO_INDEX) return
    this.#path.push(name(again))
    throw this.#wrong(TypeError, `this ${t.kind === 'Map' ? 'key' : 'element'} is given twice`)
  }

  #writeFields(t, fields, at, v) {
    for (const f of fields) {
      this.#path.push(f.name)
      const value = get(v, f.name)
      if (value !== undefined || !this.#leaveOut(t, f, at + f.offset))
        this.#write(f.type, at + f.offset, value)
      this.#path.pop()
    }
    const other = Object.keys(v).find((name) => !fields.some((f) => f.name === name))
    if (other !== undefined) throw this.#wrong(TypeError, `${t.name} has no ${other}`)
  }

  // Writes a field's default value. If there is none, returns false for an Option or unit and
  // throws for any other type.
  #leaveOut(t, f, at) {
    if (f.absent) new Uint8Array(this.#memory.buffer).copyWithin(at, f.absent, f.absent + f.type.size)
    else if (f.type.kind !== 'Option' && f.type.kind !== 'Unit') {
      this.#mistake = new TypeError(`${pathText(this.#path)} of ${t.name} is missing`)
      throw this.#mistake
    }
    return f.absent !== 0
  }

  #writeCase(t, at, v) {
    const [name, inner] = typeof v === 'string' ? [v] : only(v)
    const index = t.cases.findIndex((c) => c.name === name), c = t.cases[index]
    if (!c || (typeof v === 'string') !== !c.fields.length)
      throw this.#expected(`a case of ${t.name} (${t.cases.map((k) => k.name).join(', ')})`, v)
    this.#memory.setUint32(at, index, true)
    if (!c.fields.length) return
    const [first] = c.fields
    if (!c.named && c.fields.length === 1) return this.#part(name, first.type, at + first.offset, inner)
    this.#path.push(name)
    if (c.named && !isPlain(inner)) throw this.#expected('an object', inner)
    if (!c.named && !(Array.isArray(inner) && inner.length === c.fields.length))
      throw this.#expected(`${c.fields.length} values`, inner)
    if (c.named) this.#writeFields(t, c.fields, at, inner)
    else c.fields.forEach((f, i) => this.#part(i, f.type, at + f.offset, inner[i]))
    this.#path.pop()
  }

  #writeOption(t, at, v) {
    const some = v !== null && v !== undefined
    this.#memory.setUint8(at, some ? 1 : 0)
    if (!some) return
    if (!mayBeNull(t.elem)) return this.#write(t.elem, at + t.offset, v)
    const [name, value] = only(v)
    if (name !== 'Some') throw this.#expected('null or { Some: … }', v)
    this.#part(name, t.elem, at + t.offset, value)
  }

  // ---- calls ----

  // Turns a trap into a JavaScript error. libdol has already undone all changes.
  #guard(call) {
    try {
      return call()
    } catch (e) {
      if (e instanceof RangeError) this.#abandon(TRAP_DEPTH, '') // the engine's stack is full
      else if (!(e instanceof WebAssembly.RuntimeError)) throw e
      const cause = this.#pending
      this.#sendRest()
      const error = JSON.parse(this.#stringAt(this.#dol.dol_error()) || 'null')
      if (!error) throw e
      if (error.trap) throw new DolTrap(error.trap, cause ? { cause } : undefined)
      throw new DolViolation(error.violations)
    }
  }

  // Sends the remaining effects after one has failed, because the state is already stored.
  #sendRest() {
    for (let left = true; left;) {
      try {
        this.#dol.dol_send_rest?.()
        left = false
      } catch (e) { // another one failed; only the first error is reported
        if (e instanceof RangeError) this.#abandon(TRAP_DEPTH, '')
      }
    }
    this.#pending = null
  }

  #abandon(kind, message) {
    try { this.#dol.dol_abandon(kind, ...this.#text(message)) } catch { /* the call ends with a
                                                                           trap */ }
  }

  // Runs one call at a time: code in arguments and host functions must not call the module.
  #run(name, work) {
    if (this.#running) throw new DolError(`${name} cannot be called while ${this.#running} is running`)
    this.#running = name
    try {
      return work()
    } finally {
      this.#running = ''
      this.#path = []
      this.#dol.dol_reset()
    }
  }

  // Writes the arguments, and returns the address of the list of their addresses.
  #arguments(row, params, values) {
    if (values.length !== params.length)
      throw new TypeError(`${row.name} takes ${params.length} arguments, not ${values.length}`)
    const args = this.#alloc(4 * params.length + 4)
    params.forEach((p, i) => {
      const at = this.#alloc(p.type.size)
      this.#words(args + 4 * i, at)
      this.#take(p.name, p.type, at, values[i])
    })
    return args
  }

  // Calls a function. `handle` identifies a system, or is 0. `values` does not contain its state.
  #call(row, handle, values) {
    const params = row.params.slice(row.system ? 1 : 0)
    const args = this.#arguments(row, params, values), result = this.#alloc(row.result.size)
    this.#guard(() => this.#dol.dol_invoke(handle, row.at, args, result))
    const value = this.#read(row.result, result)
    const changed = params.map((p, i) => [p, i]).filter(([p]) => p.mut)
    if (!changed.length) return value
    return [value, ...changed.map(([p, i]) => this.#read(p.type, this.#u32(args + 4 * i)))]
  }

  #make(row, values, methods) {
    const args = this.#arguments(row, row.params, values)
    return this.#system(this.#guard(() => this.#dol.dol_new(row.at, args)), methods)
  }

  #restore(type, text, methods) {
    if (typeof text !== 'string') throw new TypeError(`expected a snapshot, got ${show(text)}`)
    const bytes = this.#text(text)
    return this.#system(this.#guard(() => this.#dol.dol_restore(type.at, ...bytes)), methods)
  }

  #system(handle, methods) {
    const system = {}
    const use = (name, work) => this.#run(name, () => {
      if (!handle) throw new DolError(`${name}: the system was freed`)
      return work()
    })
    const free = () => {
      if (handle) use('free', () => this.#dol.dol_free(handle))
      this.#finished.unregister(system)
      handle = 0
    }
    const snapshot = () =>
      use('snapshot', () => this.#stringAt(this.#guard(() => this.#dol.dol_snapshot(handle))))
    put(system, 'free', free)
    if (Symbol.dispose) put(system, Symbol.dispose, free)
    for (const row of methods)
      put(system, row.name.slice(row.name.lastIndexOf('.') + 1),
        (...values) => use(row.name, () => this.#call(row, handle, values)))
    systems.set(system, { free, snapshot })
    this.#finished.register(system, handle, system)
    return system
  }

  // ---- host functions ----

  #imports(module, hosts) {
    const imports = Object.create(null)
    let rows
    for (const { module: from, name } of WebAssembly.Module.imports(module)) {
      imports[from] ??= Object.create(null)
      imports[from][name] = (...raw) => {
        rows ??= new Map(this.#rows(this.#dol.dol_hosts.value).map((row) => [row.name, row]))
        return this.#answer(rows.get(`${from}.${name}`), get(get(hosts, from), name), raw)
      }
    }
    return imports
  }

  #answer(row, host, raw) {
    try {
      if (!host) throw new DolError(`no host function ${row.name}`)
      const to = inMemory(row.result) ? raw.shift() >>> 0 : 0
      const value = host(...row.params.map((p) => this.#argument(p.type, raw)))
      if (value instanceof Promise) throw new DolError(`${row.name} must answer at once`)
      const at = to || this.#alloc(row.result.size)
      this.#take(row.name, row.result, at, value)
      return to ? undefined : this.#raw(row.result, at)
    } catch (e) {
      this.#pending = e
      this.#dol.dol_abandon(TRAP_HOST, ...this.#text(messageOf(e)))
      throw e // the call has ended already
    }
  }

  // Converts an argument that an import has received.
  #argument(t, raw) {
    if (leaf(t).kind === 'Unit') return undefined
    if (t.kind === 'String') return this.#string(raw.shift() >>> 0, raw.shift() >>> 0)
    const given = raw.shift()
    if (inMemory(t)) return this.#read(t, given >>> 0)
    const at = this.#alloc(8), kind = leaf(t).kind
    if (kind === 'I64' || kind === 'U64') this.#memory.setBigUint64(at, BigInt.asUintN(64, given), true)
    else if (kind === 'F64') this.#memory.setFloat64(at, given, true)
    else if (kind === 'F32') this.#memory.setFloat32(at, given, true)
    else this.#memory.setInt32(at, given, true)
    return this.#read(t, at)
  }

  // Reads a number in the form in which WebAssembly returns it.
  #raw(t, at) {
    const inner = leaf(t)
    switch (inner.kind) {
      case 'Unit': return undefined
      case 'Enum': case 'Char': return this.#u32(at)
      case 'Bool': return this.#memory.getUint8(at)
      default: return this.#read(inner, at)
    }
  }

  // ---- the functions of the module, as a tree of their names ----

  tree() {
    const rows = this.#rows(this.#dol.dol_functions.value), tree = {}, nodes = new Map([['', tree]])
    const states = new Set(rows.filter((row) => row.system).map((row) => row.system))
    // A function comes before those whose names begin with its name.
    const named = rows.filter((row) => !row.system).sort((a, b) => a.name < b.name ? -1 : 1)
    for (const row of named) {
      const methods = rows.filter((m) => m.system === row.result.at), makes = states.has(row.result.at)
      const call = (...values) => this.#run(row.name, () => makes ? this.#make(row, values, methods)
        : this.#call(row, 0, values))
      if (makes)
        makers.set(call, (text) => this.#run('restore', () => this.#restore(row.result, text, methods)))
      grow(nodes, row.name, call)
    }
    return tree
  }
}

const leaf = (t) => (t.kind === 'Record' || t.kind === 'Named' || t.kind === 'Tuple') &&
  t.fields.length === 1 ? leaf(t.fields[0].type) : t
const inMemory = (t) => !['Unit', 'Bool', 'Char', 'I8', 'I16', 'I32', 'I64', 'U8', 'U16', 'U32', 'U64',
  'F32', 'F64', 'Enum'].includes(leaf(t).kind)
const named = (t) => t.kind === 'Named' ? named(t.fields[0].type) : t
const mayBeNull = (t) => named(t).kind === 'Option' || named(t).kind === 'Unit'

// ---- values of JavaScript ----

const kindOf = (v) => typeof v === 'object' && v !== null ? Object.prototype.toString.call(v).slice(8, -1) : ''
const isPlain = (v) => ['Object', 'Module'].includes(kindOf(v))
const isArray = (v) => Array.isArray(v) || ArrayBuffer.isView(v) && kindOf(v) !== 'DataView'
const isText = (v) => v.isWellFormed?.() ?? !/\p{Cs}/u.test(v)

// Returns a property of the object or its class, but not of Object (toString, constructor).
const get = (v, name) =>
  v && (Object.hasOwn(v, name) || !(name in Object.prototype)) ? v[name] : undefined
// Returns the name and value of the only property of an object.
const only = (v) => {
  const names = isPlain(v) ? Object.keys(v) : []
  return names.length === 1 ? [names[0], v[names[0]]] : []
}

// Converts a key of an object to an integer, or returns it unchanged if it is not one.
const integerOf = (kind, text) =>
  !(kind[0] === 'I' ? /^-?\d+$/ : /^\d+$/).test(text) ? text : kind.endsWith('64') ? BigInt(text) : Number(text)

// Converts a time of the prelude to milliseconds, or returns undefined if it has another form.
const pointOf = (v) => {
  if (kindOf(v) === 'Date') return BigInt(v.getTime())
  const form = /^(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)(?:\.(\d{1,3})0*)?(?:Z|([+-])(\d\d):(\d\d))$/
  const [, year, month, day, hour, minute, second, part = '', sign, hours = 0, minutes = 0] =
    typeof v === 'string' && form.exec(v) || []
  const date = new Date(Date.UTC(year, month - 1, day))
  if (!(year > 1900 && date.getUTCMonth() === month - 1 && date.getUTCDate() === +day && hour < 24 &&
    minute < 60 && second < 60 && hours < 24 && minutes < 60)) return undefined
  const offset = (sign === '-' ? -60000 : 60000) * (hours * 60 + +minutes)
  return BigInt(date.getTime() + ((hour * 60 + +minute) * 60 + +second) * 1000 + +part.padEnd(3, '0') - offset)
}
const UNITS = { ms: 1n, s: 1000n, m: 60000n, h: 3600000n, d: 86400000n }
const spanOf = (v) => typeof v === 'string' && /^(\d+(ms|[smhd]))+$/.test(v)
  ? [...v.matchAll(/(\d+)(ms|[smhd])/g)].reduce((sum, [, n, unit]) => sum + BigInt(n) * UNITS[unit], 0n)
  : undefined
const TIMES = new Map([['prelude.Timestamp', pointOf], ['prelude.Duration', spanOf]])

// ---- messages ----

const cut = (text, most) => text.length > most ? `${text.slice(0, most / 2)}…${text.slice(-most / 2)}` : text
const show = (v) => typeof v === 'bigint' ? cut(`${v}n`, 60) : typeof v === 'string' ? cut(JSON.stringify(v), 60)
  : typeof v === 'function' ? 'a function' : Array.isArray(v) ? 'an array'
    : typeof v === 'object' && v !== null ? 'an object' : String(v)
// "order.lines[3].price", of a map "stock["a"]"
const pathText = (path) => cut(path.map((step, i) => Array.isArray(step) ? `[${show(step[0])}]`
  : typeof step === 'number' ? `[${step}]` : i ? `.${step}` : step).join(''), 200)
const messageOf = (e) => {
  try { return String(e?.message ?? e) } catch { return 'an error that has no text' }
}

// ---- names: a name from DOL may already exist in JavaScript's objects and functions ----

const put = (object, name, value) =>
  Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true })

// Puts a function into the tree whose nodes are known by their full names.
const grow = (nodes, name, value) => {
  const dot = name.lastIndexOf('.'), up = name.slice(0, Math.max(dot, 0))
  if (!nodes.has(up)) grow(nodes, up, {})
  put(nodes.get(up), name.slice(dot + 1), value)
  nodes.set(name, value)
}

const compile = async (source) => {
  if (source instanceof WebAssembly.Module) return source
  if (ArrayBuffer.isView(source) || source instanceof ArrayBuffer) return WebAssembly.compile(source)
  if (source instanceof URL && source.protocol === 'file:') {
    const { readFile } = await import('node:fs/promises')
    return WebAssembly.compile(await readFile(source))
  }
  const response = await (source instanceof Response ? source : fetch(source))
  if (!response.ok) throw new DolError(`${response.url}: ${response.status} ${response.statusText}`)
  return WebAssembly.compile(await response.arrayBuffer())
}

// `source`: a URL, a Response, bytes, or a WebAssembly.Module; `hosts`: what the module imports, as
// { 'dol.module': { function(…) {…} } }.
export const load = async (source = new URL('./@NAME@.wasm', import.meta.url), hosts = {}) =>
  new Program(await compile(source), hosts).tree()
