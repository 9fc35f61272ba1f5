// What the writer must know about the type at one position of a value, where JavaScript's own types
// are ambiguous. A position can have several types, because the variant of an enumeration is not
// known until the module has decoded the value.
import {
  F32, F64, I64, JSON_TEXT, LIST, MAP, NAMED, OPTION, RECORD, SET, STRING, TUPLE, U64, UNIT,
} from './types.js'

const TAG = { id: -1, kind: STRING, cases: [] } // the type of a tag's value

// Replaces named types, Options and enumerations with the types that their JSON can have.
const expand = (type) => {
  if (type.kind === NAMED) return expand(type.elem)
  if (type.kind === OPTION && !type.wrapped) return expand(type.elem)
  if (!type.cases.length) return [type]
  return type.cases.flatMap((c) => c.object ? [c.object] : c.payload ? expand(c.payload.type) : [])
}

// Returns the hints for a position that has one of `types`, or null if there are none. `cache` is a
// Map that belongs to the instance; it keeps the number of hints finite for recursive types.
export const hintsFor = (cache, types) => {
  if (!types.length) return null
  const expanded = [...new Set(types.flatMap(expand))]
  const key = expanded.map((type) => type.id).sort().join()
  if (!cache.has(key)) cache.set(key, new Hints(cache, expanded))
  return cache.get(key)
}

// A key of an object. Its hints are computed on first use, because types can be recursive.
class Member {
  #cache
  #types
  #hints

  constructor(cache, fields) {
    this.#cache = cache
    this.#types = fields.map((field) => field.type)
    this.personal = fields.some((field) => field.personal)
  }

  get hints() { return this.#hints ??= hintsFor(this.#cache, this.#types) }
}

class Hints {
  #other // the Member for keys that no record declares, or null
  #items // a Member for each position of the longest tuple, then one for all further positions

  constructor(cache, types) {
    const of = (...kinds) => types.filter((type) => kinds.includes(type.kind))
    const has = (...kinds) => of(...kinds).length > 0
    const member = (fields) => fields.length ? new Member(cache, fields) : null
    const json = of(JSON_TEXT).map((type) => ({ type }))
    const pairMaps = of(MAP).filter((map) => map.pairs), maps = of(MAP).filter((map) => !map.pairs)

    this.float = has(F32, F64) && !has(STRING, JSON_TEXT) // "NaN" is read as a float
    this.wide = has(I64, U64) && !has(F32, F64, JSON_TEXT) // every number must be exact
    this.unit = has(UNIT) // undefined is a value, not a missing key
    this.pairs = pairMaps.length > 0 && !maps.length // a Map is written as an array of pairs

    const fields = of(RECORD).flatMap((record) => record.fields)
    const others = [...json, ...maps.map((map) => ({ type: map.elem })),
      ...fields.filter((f) => f.rest).map((f) => ({ type: f.type.elem, personal: f.personal }))]
    const tags = of(RECORD).filter(({ tag }) => tag !== null)
      .map(({ tag }) => ({ key: tag, type: TAG }))
    const declared = [...fields.filter((field) => !field.rest), ...tags]
    this.#other = member(others)
    this.members = new Map(declared.map(({ key }) =>
      [key, member([...declared.filter((field) => field.key === key), ...others])]))

    const items = [...json, ...of(LIST, SET).map((list) => ({ type: list.elem })),
      ...pairMaps.map((map) => ({ type: map.entry }))]
    const longest = Math.max(0, ...of(TUPLE).map((tuple) => tuple.fields.length))
    this.#items = Array.from({ length: longest + 1 }, (_, i) =>
      member([...items, ...of(TUPLE).flatMap((tuple) => tuple.fields[i] ?? [])]))
  }

  member(key) { return this.members.get(key) ?? this.#other }

  item(index) { return this.#items[Math.min(index, this.#items.length - 1)]?.hints ?? null }
}
