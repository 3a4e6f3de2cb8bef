/** What calls fail with. */
export class PleachError extends Error {
  constructor (kind, message) {
    super(message)
    this.name = 'PleachError'
    /** What programs tell failures apart by: index.d.ts lists the kinds. */
    this.kind = kind
  }
}

/** An argument that is refused before the engine hears of it. */
export const invalid = message => new PleachError('InvalidArgument', message)

/** A value as an error names it. */
export function shown (value) {
  if (typeof value === 'function') return 'a function'
  if (typeof value === 'string') return `'${value.length > 50 ? value.slice(0, 50) + '…' : value}'`
  if (value instanceof Promise) return 'a promise, which lacks an await'
  if (value === null || typeof value !== 'object') return String(value)
  if (Array.isArray(value)) return 'an array'
  return [Object, undefined].includes(value.constructor) ? 'an object' : `an object of ${value.constructor.name}`
}

/**
 * True while a collection cannot be read yet: this device is not admitted, or may not create one that has not come,
 * or has left it again after such a try.
 */
export const isBeforeCollection = error => ['NotAMember', 'NotAllowed', 'UnknownScope'].includes(error.kind)
