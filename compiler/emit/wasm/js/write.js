// Writes a JavaScript value as JSON in UTF-8, for the module to decode. The module decides whether
// the value is valid. The writer only reports the parts that JSON cannot represent, where
// JSON.stringify would throw, drop them or change them silently.
import { textOf } from './dates.js'
import { MAX_ISSUES, messageOf, pointerOf } from './errors.js'
import { MAX_BYTES, encoder } from './memory.js'
import { classOf } from './objects.js'

const MAX_DEPTH = 2000 // DOL_JSON_NESTING in libdol
const NOT_PERSONAL = MAX_DEPTH + 1
const BUFFER_SIZE = 1 << 16
const [QUOTE, BACKSLASH, COMMA, COLON, ZERO, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] =
  new TextEncoder().encode('"\\,:0[]{}')

// Takes the place of a part that cannot be written. It is valid JSON, so the module still finds the
// issues of the other parts. It is out of every range, so no rule runs on an incomplete value.
const PLACEHOLDER = '1e999'

// Rounds first, because the shortest decimal of a number that lies halfway between two Float32s is
// closer to one of them. The module reports an overflow.
const float32Text = (value) => {
  const rounded = Math.fround(value)
  if (!Number.isFinite(rounded)) return PLACEHOLDER
  return Object.is(rounded, -0) ? '-0' : `${rounded}`
}

// Aborts writing. The message becomes an issue.
class Abort extends Error {}

export class Writer {
  #buffer = new Uint8Array(BUFFER_SIZE) // reused, unless a value needs more
  #bytes = this.#buffer
  #length = 0
  #path = []
  #personal = NOT_PERSONAL // the length of #path at the outermost @personal field
  #issues = []

  // Returns { bytes, issues, cause }. `bytes` is valid until the next call, and null if writing was
  // aborted. `cause` is the exception that has aborted it, such as that of a getter.
  write(hints, value) {
    this.#length = 0
    this.#issues = []
    try {
      this.#value(hints, value)
      return { bytes: this.#bytes.subarray(0, this.#length), issues: this.#issues }
    } catch (cause) {
      if (cause instanceof Abort) return this.#abort(cause.message)
      if (this.#personal < NOT_PERSONAL) return this.#abort('reading this value failed')
      return this.#abort(`reading this value failed: ${messageOf(cause)}`, cause)
    } finally {
      this.#bytes = this.#buffer
    }
  }

  #abort(message, cause) {
    this.#report(message)
    this.#path = []
    this.#personal = NOT_PERSONAL
    return { bytes: null, issues: this.#issues, cause }
  }

  // Messages never contain the value, and the path ends at a @personal field.
  #report(message) {
    if (this.#issues.length > MAX_ISSUES) return
    const path = this.#path.slice(0, this.#personal)
    this.#issues.push({ code: 'type', message, pointer: pointerOf(path), path })
  }

  #refuse(message) {
    this.#report(message)
    this.#ascii(PLACEHOLDER)
  }

  // ---- bytes ----

  #reserve(count) {
    const needed = this.#length + count
    if (needed <= this.#bytes.length) return
    if (needed > MAX_BYTES) throw new Abort('this value is too large for a module')
    const larger = new Uint8Array(Math.min(2 * needed, MAX_BYTES))
    larger.set(this.#bytes.subarray(0, this.#length))
    this.#bytes = larger
  }

  #byte(byte) {
    this.#reserve(1)
    this.#bytes[this.#length++] = byte
  }

  #ascii(text) {
    this.#reserve(text.length)
    for (let i = 0; i < text.length; i++) this.#bytes[this.#length++] = text.charCodeAt(i)
  }

  // Writes a positive 32-bit integer, without allocating a string.
  #digits(value) {
    let count = 1
    for (let power = 10; power <= value; power *= 10) count++
    this.#reserve(count)
    const bytes = this.#bytes
    for (let at = this.#length += count; value > 0; value = value / 10 | 0)
      bytes[--at] = ZERO + value % 10
  }

  // Writes a string with quotes. Returns false, and writes nothing, if it has a lone surrogate.
  #quoted(text) {
    this.#reserve(text.length + 2)
    const bytes = this.#bytes
    let at = this.#length
    bytes[at++] = QUOTE
    for (let i = 0; i < text.length; i++) {
      const unit = text.charCodeAt(i)
      if (unit < 0x20 || unit > 0x7e || unit === QUOTE || unit === BACKSLASH)
        return this.#escaped(text)
      bytes[at++] = unit
    }
    bytes[at++] = QUOTE
    this.#length = at
    return true
  }

  #escaped(text) {
    if (!(text.isWellFormed?.() ?? !/\p{Cs}/u.test(text))) return false
    const json = JSON.stringify(text)
    this.#reserve(3 * json.length)
    this.#length += encoder.encodeInto(json, this.#bytes.subarray(this.#length)).written
    return true
  }

  // ---- values ----

  // `hints` is null for a part that the type does not declare. The module either skips or refuses
  // such a part, so its contents do not matter. The functions that recurse are kept small, so that
  // MAX_DEPTH levels fit on the engine's stack.
  #value(hints, value) {
    if (hints === null) this.#byte(ZERO)
    else if (typeof value !== 'object' || value === null) this.#primitive(hints, value)
    else if (this.#path.length >= MAX_DEPTH)
      throw new Abort('this value contains itself, or is nested too deeply')
    else if (Array.isArray(value)) this.#array(hints, value)
    else if (Object.getPrototypeOf(value) === Object.prototype)
      this.#object(hints, Object.keys(value), value, false)
    else this.#instance(hints, value, classOf(value))
  }

  #primitive(hints, value) {
    if (typeof value === 'string') {
      if (!this.#quoted(value)) this.#refuse('this string contains half of a surrogate pair')
    } else if (typeof value === 'number') this.#number(hints, value)
    else if (value === null || value === undefined) this.#ascii('null')
    else if (typeof value === 'boolean' || typeof value === 'bigint') this.#ascii(`${value}`)
    else this.#refuse(`a ${typeof value} is not data`)
  }

  #number(hints, value) {
    if (value > 0 && value === (value | 0)) this.#digits(value)
    else if (Number.isSafeInteger(value)) this.#ascii(Object.is(value, -0) ? '-0' : `${value}`)
    else if (!Number.isFinite(value)) {
      if (hints.float) this.#ascii(`"${value}"`)
      else this.#refuse('NaN and infinite numbers are not allowed here')
    } else if (hints.wide && Number.isInteger(value))
      this.#refuse('a number beyond 2^53 may have been rounded; use a BigInt')
    else this.#ascii(hints.single ? float32Text(value) : `${value}`)
  }

  #instance(hints, value, name) {
    if (name === 'Set' || name === 'Map' && hints.pairs) return this.#array(hints, [...value])
    if (name === 'Map') return this.#map(hints, value)
    if (ArrayBuffer.isView(value) && name !== 'DataView') return this.#array(hints, value)
    if (name === 'Date' && Number.isNaN(value.getTime()))
      return this.#refuse('this Date is invalid')
    if (name === 'Date') return this.#value(hints, textOf(value))
    const text = typeof value.toJSON === 'function' ? value.toJSON() : null // URL
    if (typeof text === 'string') return this.#value(hints, text)
    if (name !== 'Object' && name !== 'Module') return this.#refuse(`a ${name} object is not data`)
    // The fields of a class instance may be getters of its prototype.
    const inherited = [...hints.members.keys()].filter((key) => key in value &&
      !(key in Object.prototype))
    return this.#object(hints, [...new Set([...Object.keys(value), ...inherited])], value, false)
  }

  #array(hints, array) {
    const { length } = array, depth = this.#path.length // read once, since getters may change it
    if (!Number.isSafeInteger(length) || length < 0) throw new Abort('the length is invalid')
    this.#reserve(2 * length)
    this.#byte(OPEN_ARRAY)
    this.#path.push(0)
    for (let i = 0; i < length; i++) {
      if (i) this.#byte(COMMA)
      this.#path[depth] = i
      this.#value(hints.item(i), array[i])
    }
    this.#path.pop()
    this.#byte(CLOSE_ARRAY)
  }

  #map(hints, map) {
    const entries = [...map].filter(([key]) => ['string', 'number', 'bigint'].includes(typeof key))
    if (entries.length < map.size) this.#report('a key of this Map is not a string or an integer')
    this.#object(hints, entries.map(([key]) => `${key}`), entries.map(([, value]) => value), true)
  }

  // The value of keys[i] is values[i] if `indexed`, and otherwise values[keys[i]].
  #object(hints, keys, values, indexed) {
    this.#byte(OPEN_OBJECT)
    const start = this.#length, depth = this.#path.push(''), outer = this.#personal
    for (let i = 0; i < keys.length; i++) {
      const key = keys[i], member = hints.member(key)
      this.#path[depth - 1] = key
      if (member?.personal) this.#personal = Math.min(outer, member.personalKey ? depth - 1 : depth)
      const value = indexed ? values[i] : values[key], inner = member?.hints ?? null
      if (value !== undefined || inner?.unit) {
        this.#key(key, this.#length > start)
        this.#value(inner, value)
      }
      this.#personal = outer
    }
    this.#path.pop()
    this.#byte(CLOSE_OBJECT)
  }

  #key(key, needsComma) {
    if (needsComma) this.#byte(COMMA)
    if (!this.#quoted(key)) throw new Abort('this key contains half of a surrogate pair')
    this.#byte(COLON)
  }
}
