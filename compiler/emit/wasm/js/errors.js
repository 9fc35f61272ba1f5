// The errors that a module throws.

export const MAX_ISSUES = 100 // DOL_MAX_ISSUES in dol.h
const ISSUES_IN_MESSAGE = 10

const KINDS = Symbol.for('dol.errorKinds')

// A program can load a package twice, with `import` and with `require`. `instanceof` therefore
// compares names, not prototypes.
export class DolError extends Error {
  static get [KINDS]() { return ['DolError'] }

  static [Symbol.hasInstance](value) {
    if (!Object.hasOwn(this, KINDS)) return Function.prototype[Symbol.hasInstance].call(this, value)
    return value?.constructor?.[KINDS]?.includes(this[KINDS][0]) ?? false
  }
}

// A call ended with a trap. `at` is "file.dol:line:column".
export class DolTrap extends DolError {
  static get [KINDS]() { return ['DolTrap', 'DolError'] }

  constructor({ kind, at, message, values = [], violations = [] }, options) {
    super(`${kind}${at ? ` at ${at}` : ''}${message ? `: ${message}` : ''}`, options)
    this.name = 'DolTrap'
    Object.assign(this, { kind, at, text: message ?? '', values, violations })
  }
}

// A text or a value is not valid for its type. `truncated` means that there are more issues.
export class ValidationError extends DolError {
  static get [KINDS]() { return ['ValidationError', 'DolError'] }

  constructor({ issues, truncated, cause }) {
    super(summary(issues, truncated), cause === undefined ? undefined : { cause })
    this.name = 'ValidationError'
    Object.assign(this, { issues, truncated })
  }
}

const shorten = (text, limit) =>
  text.length > limit ? `${text.slice(0, limit / 2)}…${text.slice(-limit / 2)}` : text

const describe = ({ pointer, message }) =>
  `${pointer ? `${shorten(pointer, 200)}: ` : ''}${shorten(message, 500)}`

const summary = (issues, truncated) => {
  const lines = issues.slice(0, ISSUES_IN_MESSAGE).map(describe)
  const omitted = issues.length - lines.length
  if (truncated) lines.push(omitted ? `and more than ${omitted} other issues` : 'and other issues')
  else if (omitted) lines.push(`and ${omitted} more`)
  return lines.join('\n')
}

// Returns the JSON Pointer (RFC 6901) of a list of keys and indexes.
export const pointerOf = (path) =>
  path.map((step) => `/${String(step).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('')

// Returns the message of an exception, which can be any value.
export const messageOf = (exception) => {
  try {
    return String(exception?.message ?? exception)
  } catch {
    return 'an error that has no text'
  }
}
