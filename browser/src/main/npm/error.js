/** The error with which calls fail. */
export class PleachError extends Error {
  constructor (kind, message) {
    super(message)
    this.name = 'PleachError'
    /** The machine-readable category of the failure. index.d.ts lists the kinds. */
    this.kind = kind
  }
}

/** Creates the error for an argument that is rejected before it reaches the engine. */
export const invalid = message => new PleachError('InvalidArgument', message)

/** Describes a value for an error message. */
export function describe (value) {
  if (typeof value === 'function') return 'a function'
  if (typeof value === 'string') return `'${value.length > 50 ? value.slice(0, 50) + '…' : value}'`
  if (value instanceof Promise) return 'a promise (an await is missing)'
  if (value === null || typeof value !== 'object') return String(value)
  if (Array.isArray(value)) return 'an array'
  if (value instanceof Date && Number.isNaN(value.getTime())) return 'an invalid date'
  return [Object, undefined].includes(value.constructor) ? 'an object' : `an object of ${value.constructor.name}`
}

/**
 * Returns true if the error means that a collection cannot be read yet. Either this device is not a member yet, or it
 * may not create a collection that it has not received, or it has left the collection after such an attempt.
 */
export const isBeforeCollection = error => ['NotAMember', 'NotAllowed', 'UnknownScope'].includes(error.kind)

/** Reports a failure for which the caller gave no callback. Node has no `reportError`. */
export const reportFailure = error => globalThis.reportError ? globalThis.reportError(error) : console.error(error)
