// Access to properties whose names come from DOL or from data. Such a name may already exist in
// every object or function, as `__proto__`, `constructor` and `name` do.

export const put = (object, name, value) => Object.defineProperty(object, name,
  { value, enumerable: true, writable: true, configurable: true })

// Returns a property of the object or of its class, but not of Object.prototype.
export const get = (object, name) =>
  object && (Object.hasOwn(object, name) || !(name in Object.prototype)) ? object[name] : undefined

// Returns the built-in class of an object, such as 'Map'. Unlike instanceof, this also works for
// objects from another frame or vm context.
export const classOf = (object) => Object.prototype.toString.call(object).slice(8, -1)
