// Options are checked, since one that is mistyped would be passed over: { close: true } makes an open database.
import { invalid, shown } from './error.js'

const kind = (what, fits) => ({ what, fits })

export const FLAG = kind('true or false', value => typeof value === 'boolean')
export const TEXT = kind('a text', value => typeof value === 'string')
export const NUMBER = kind('a number', Number.isFinite)
export const LIST = kind('an array', Array.isArray)
export const TIME = kind('a date or null', value => Number.isFinite(value instanceof Date ? value.getTime() : value))

/** Checked by whoever uses it. */
export const ANY = kind('anything', () => true)

export const OPEN = { name: TEXT, folder: TEXT, peers: LIST, signals: LIST, persist: FLAG }

/** Options of MongoDB's driver that change no result. */
const HARMLESS = [
  'allowDiskUse', 'background', 'batchSize', 'comment', 'hint', 'ignoreUndefined', 'j', 'maxTimeMS', 'noCursorTimeout',
  'readConcern', 'readPreference', 'timeoutMS', 'w', 'writeConcern', 'wtimeout'
]

/**
 * Returns the options that are given, if all are known and of their kind; undefined and null are not given.
 *
 * @param {string} call what errors name
 * @param {{ [name: string]: { what: string, fits: (value: any) => boolean } }} known
 * @param {string[]} ignored names that are accepted and left out
 */
export function optionsOf (call, given, known, ignored = []) {
  const names = Object.keys(known).join(', ') || 'none'
  if (Object.prototype.toString.call(given ?? {}) !== '[object Object]') {
    throw invalid(`the options of ${call} are an object, got ${shown(given)}; it has: ${names}`)
  }
  for (const name of Object.keys(given ?? {})) {
    if (!Object.hasOwn(known, name) && !ignored.includes(name) && given[name] !== undefined) {
      throw invalid(`${call} has no option '${name}'; it has: ${names}`)
    }
  }
  const options = {}
  for (const [name, { what, fits }] of Object.entries(known)) {
    const value = given?.[name] ?? undefined
    if (value === undefined) continue
    if (!fits(value)) throw invalid(`the option '${name}' of ${call} is ${what}, got ${shown(value)}`)
    options[name] = value
  }
  return options
}

/** The same for a function that MongoDB's driver has too. */
export const driverOptionsOf = (call, given, known = {}) => optionsOf(call, given, known, HARMLESS)
