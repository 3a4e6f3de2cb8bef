// Validates options, because a mistyped option would otherwise be ignored: { close: true } would create a public
// database.
import { keyToHex } from './encryption.js'
import { describe, invalid } from './error.js'

const kind = (what, fits) => ({ what, fits })

export const FLAG = kind('true or false', value => typeof value === 'boolean')
export const TEXT = kind('a string', value => typeof value === 'string')
export const NUMBER = kind('a number', Number.isFinite)
export const FUNCTION = kind('a function', value => typeof value === 'function')
export const LIST = kind('an array', Array.isArray)
export const TIME = kind('a date or null', value => Number.isFinite(value instanceof Date ? value.getTime() : value))

/** Accepts any value. The code that uses the option validates it. */
export const ANY = kind('anything', () => true)

const OPEN = { name: TEXT, folder: TEXT, peers: LIST, signals: LIST, persist: FLAG, memory: FLAG, encryptionKey: ANY }

/** The options of MongoDB's driver that do not affect any result. */
const HARMLESS = [
  'allowDiskUse', 'background', 'batchSize', 'comment', 'hint', 'ignoreUndefined', 'j', 'maxTimeMS', 'noCursorTimeout',
  'readConcern', 'readPreference', 'timeoutMS', 'w', 'writeConcern', 'wtimeout'
]

/**
 * Returns the given options. Throws if an option is unknown or has the wrong type. Undefined and null count as absent.
 *
 * @param {string} call the name of the function, for error messages
 * @param {{ [name: string]: { what: string, fits: (value: any) => boolean } }} known
 * @param {string[]} ignored the names of options that are accepted but not returned
 */
export function optionsOf (call, given, known, ignored = []) {
  const names = Object.keys(known).join(', ') || 'none'
  if (Object.prototype.toString.call(given ?? {}) !== '[object Object]') {
    throw invalid(`the options of ${call} must be an object, got ${describe(given)}; valid options: ${names}`)
  }
  for (const name of Object.keys(given ?? {})) {
    if (!Object.hasOwn(known, name) && !ignored.includes(name) && given[name] !== undefined) {
      throw invalid(`${call} has no option '${name}'; valid options: ${names}`)
    }
  }
  const options = {}
  for (const [name, { what, fits }] of Object.entries(known)) {
    const value = given?.[name] ?? undefined
    if (value === undefined) continue
    if (!fits(value)) throw invalid(`the option '${name}' of ${call} must be ${what}, got ${describe(value)}`)
    options[name] = value
  }
  return options
}

/** Validates the options of `open`. The result has the encryption key in hexadecimal. */
export function openOptionsOf (given) {
  const options = optionsOf('open', given, OPEN)
  if (options.memory && options.folder !== undefined) throw invalid("a peer in memory has no folder: remove the option 'memory' or 'folder'")
  if (options.encryptionKey !== undefined) options.encryptionKey = keyToHex(options.encryptionKey)
  return options
}

/** Validates the options of a function that MongoDB's driver also has, and ignores the driver's harmless options. */
export const driverOptionsOf = (call, given, known = {}) => optionsOf(call, given, known, HARMLESS)
