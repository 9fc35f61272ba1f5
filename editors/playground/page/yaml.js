// Converts a pasted YAML document to JSON with js-yaml, because dolc's own reader needs libyaml.

const MAX_VALUES = 1e6 // a few aliases can stand for billions

// Returns `text` if it is empty or begins like JSON. Throws if it is invalid, or would be rounded.
export function asJson(text) {
  if (/^\s*([{["]|$)/.test(text)) return text
  const schema = jsyaml.CORE_SCHEMA.extend({ implicit: [jsyaml.types.merge] })
  let values = 0
  return JSON.stringify(jsyaml.load(text, { schema }) ?? null, (key, value) => {
    if (++values > MAX_VALUES) throw new RangeError('it has more than a million values')
    if (typeof value === 'number' && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER))
      throw new RangeError(`put the number at "${key}" in quotes, so that it is not rounded`)
    return value
  }, 2)
}
