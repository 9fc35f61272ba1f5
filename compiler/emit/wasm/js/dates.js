// Converts between a DateTime and a Date. A Date has milliseconds, and neither an offset nor leap
// seconds, but rules and functions can depend on those. So the text is kept beside the Date.

const texts = new WeakMap()

const timeOf = (text) => Date.parse(text.toUpperCase().replace(/(?<=T.{6})60(\.\d+)?/, '59.999')
  .replace(/\.\d+/, (fraction) => fraction.padEnd(4, '0').slice(0, 4)))

export const dateOf = (text) => {
  const date = new Date(timeOf(text))
  texts.set(date, text)
  return date
}

// Returns the text that a Date was made from, unless the Date has been changed since.
export const textOf = (date) => {
  const text = texts.get(date)
  return text !== undefined && timeOf(text) === date.getTime() ? text : date.toJSON()
}
