// Converts a value in the module's memory to JavaScript. The result is what JSON.parse returns for
// the value's JSON, except that 64-bit integers without safe limits are BigInts, that all floats are
// numbers, and that a DateTime is a Date.
import { dateOf } from './dates.js'
import { put } from './objects.js'
import {
  BOOL, BOX, CHAR, DECIMAL, ENUM, F32, F64, I16, I32, I64, I8, INSTANT, JSON_TEXT, LIST, MAP, NAMED,
  OPTION, RECORD, RESULT, SAFE_INTEGER, SET, STRING, TUPLE, U16, U32, U64, U8, UNIT, VARIANT,
} from './types.js'

export const read = (memory, type, at) => {
  const { view } = memory
  switch (type.kind) {
    case STRING: return memory.stringAt(at)
    case U32: return view.getUint32(at, true)
    case RECORD: return readFields(memory, type, at, {})
    case NAMED: return read(memory, type.elem, at)
    case OPTION: return readOption(memory, type, at)
    case LIST: case SET: return readItems(memory, type.elem, at)
    case BOOL: return view.getUint8(at) !== 0
    case ENUM: case VARIANT: return readCase(memory, type, at)
    case SAFE_INTEGER: return view.getInt32(at + 4, true) * 2 ** 32 + view.getUint32(at, true)
    case DECIMAL: return decimalText(view.getBigInt64(at, true))
    case INSTANT: return dateOf(memory.stringAt(at))
    case BOX: return read(memory, type.elem, at)[0]
    case I64: return view.getBigInt64(at, true)
    case U64: return view.getBigUint64(at, true)
    case F64: return view.getFloat64(at, true)
    case F32: return view.getFloat32(at, true)
    case I32: return view.getInt32(at, true)
    case I16: return view.getInt16(at, true)
    case U16: return view.getUint16(at, true)
    case I8: return view.getInt8(at)
    case U8: return view.getUint8(at)
    case CHAR: return String.fromCodePoint(view.getUint32(at, true))
    case UNIT: return null
    case MAP: return type.pairs ? readItems(memory, type.entry, at) : readMap(memory, type, at, {})
    case TUPLE: return type.fields.map((field) => read(memory, field.type, at + field.offset))
    case RESULT: return readFields(memory, type.cases[view.getUint8(at) ? 0 : 1].object, at, {})
    case JSON_TEXT: return JSON.parse(memory.stringAt(at))
    default: throw new TypeError(`a value of ${type.name} stays in the module`)
  }
}

const decimalText = (micros) => {
  const digits = `${micros < 0 ? -micros : micros}`.padStart(7, '0')
  return `${micros < 0 ? '-' : ''}${digits.slice(0, -6)}.${digits.slice(-6)}`.replace(/\.?0*$/, '')
}

const readFields = (memory, { fields }, at, object) => {
  for (let i = 0; i < fields.length; i++) {
    const field = fields[i], place = at + field.offset
    if (field.plain) object[field.key] = read(memory, field.type, place)
    else if (field.rest) readMap(memory, field.type, place, object)
    else if (!field.omitNone || memory.view.getUint8(place))
      put(object, field.key, read(memory, field.type, place))
  }
  return object
}

// A large list is a tree, which libdol copies into an array.
const firstItem = (memory, at, size) => {
  if (memory.u32(at + 8) !== 1) return memory.u32(at)
  const data = memory.exports.dol_flat(at, size) >>> 0
  memory.refresh()
  return data
}

const readItems = (memory, elem, at) => {
  const length = memory.u32(at + 4), { size } = elem, data = firstItem(memory, at, size), items = []
  for (let i = 0; i < length; i++) items.push(read(memory, elem, data + i * size))
  return items
}

const readMap = (memory, type, at, object) => {
  for (const [key, value] of readItems(memory, type.entry, at)) {
    if (key in Object.prototype) put(object, key, value)
    else object[key] = value
  }
  return object
}

const readOption = (memory, type, at) => {
  if (!memory.view.getUint8(at)) return null
  const value = read(memory, type.elem, at + type.offset)
  return type.wrapped ? { Some: value } : value
}

const readCase = (memory, type, at) => {
  const { name, object, payload, box } = type.cases[memory.u32(at)]
  if (box) at = firstItem(memory, at + box, object.size)
  if (object) return readFields(memory, object, at, type.tag === null ? {} : { [type.tag]: name })
  return payload ? read(memory, payload.type, at + payload.offset) : name
}
