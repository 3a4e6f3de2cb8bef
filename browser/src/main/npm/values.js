// Between JavaScript's values and the texts that the engine reads and writes: JSON, and for what JSON
// lacks MongoDB's Extended JSON.
import { invalid, shown } from './error.js'

const WHOLE_MAX = BigInt(Number.MAX_SAFE_INTEGER)

// The field $class is what remains of a class in a copy, such as structuredClone makes.

/** An ObjectId, as files of MongoDB have them. */
export class ObjectId {
  $class = 'ObjectId'
  constructor (hex) { this.hex = hex }
  toString () { return this.hex }
}

/** A number with all its decimal digits, such as an amount of money. */
export class Decimal {
  $class = 'Decimal'
  constructor (text) { this.text = String(text) }
  toString () { return this.text }
}

/** A UUID. */
export class Uuid {
  $class = 'Uuid'
  constructor (text) { this.text = text }
  toString () { return this.text }
}

/** What a document holds of a photo or another file. */
export class Attachment {
  $class = 'Attachment'
  constructor ({ chunk, key, length, type }) {
    this.chunk = chunk
    this.key = key
    this.length = length
    this.type = type
  }
}

const CLASSES = { ObjectId, Decimal, Uuid, Attachment }

/** Returns a value, or what it is a copy of. */
export const original = value => Object.hasOwn(CLASSES, value?.$class ?? '')
  ? Object.assign(Object.create(CLASSES[value.$class].prototype), value)
  : value

/** True of a form, an element, an error and the like: what they hold is not in their fields, so JSON has none of it. */
function isOpaque (value) {
  const prototype = Object.getPrototypeOf(value)
  if (Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null) return false
  if (typeof value.toJSON === 'function' || [String, Number, Boolean].includes(value.constructor)) return false
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1)
  return Object.keys(value).length === 0 || (tag !== 'Object' && tag in globalThis)
}

function checkText (key, text) {
  if (text.isWellFormed?.() === false) {
    throw invalid(`'${key.toWellFormed()}' has half of a character, as when an emoji is cut in two: toWellFormed() mends the text`)
  }
}

function base64 (bytes) {
  if (bytes.toBase64) return bytes.toBase64()
  let text = ''
  for (let i = 0; i < bytes.length; i += 0x8000) {
    text += String.fromCharCode(...bytes.subarray(i, i + 0x8000))
  }
  return btoa(text)
}

const fromBase64 = text =>
  Uint8Array.fromBase64?.(text) ?? Uint8Array.from(atob(text), letter => letter.charCodeAt(0))

function typed (key, given) {
  const value = original(given)
  checkText(key, key)
  if (typeof value === 'string') checkText(key, value)
  if (typeof value === 'bigint') return { $numberLong: String(value) }
  // JSON would write large ones as whole numbers, of which the engine takes 64 bits.
  if (typeof value === 'number' && !(Math.abs(value) < 2 ** 63)) return { $numberDouble: String(value) }
  if (typeof value === 'function' || typeof value === 'symbol' || value instanceof Promise) {
    throw invalid(`'${key}' is ${shown(value)}, and no value that can be stored`)
  }
  if (value === null || typeof value !== 'object') return value
  if (value instanceof Date) {
    if (Number.isNaN(value.getTime())) throw invalid(`'${key}' is an invalid date`)
    return { $date: value.toISOString() }
  }
  if (value instanceof RegExp) {
    return { $regularExpression: { pattern: value.source, options: value.flags.replace(/[^ims]/g, '') } }
  }
  if (value instanceof ArrayBuffer) return { $bytes: base64(new Uint8Array(value)) }
  if (ArrayBuffer.isView(value)) {
    return { $bytes: base64(new Uint8Array(value.buffer, value.byteOffset, value.byteLength)) }
  }
  if (value instanceof ObjectId) return { $oid: value.hex }
  if (value instanceof Decimal) return { $numberDecimal: value.text }
  if (value instanceof Uuid) return { $uuid: value.text }
  if (value instanceof Attachment) return { $attachment: { ...value, $class: undefined } }
  if (value instanceof Blob) throw invalid(`'${key}' is a file: store what putAttachment(file) returns`)
  if (value instanceof Set) return [...value]
  if (value instanceof Map) return Object.fromEntries(value)
  if (isOpaque(value)) {
    const remedy = typeof value.entries === 'function' ? 'Object.fromEntries(it)' : 'what you need of it, such as its value'
    throw invalid(`${/^\d*$/.test(key) ? 'a value' : `'${key}'`} is ${shown(value)}, whose contents are not in its fields: take ${remedy}`)
  }
  return value
}

/** The text of a value; fields that are undefined are left out. */
export function write (value) {
  // A date has become a text when the replacer is given it, so it looks at where the value came from.
  return JSON.stringify(value, function (key, now) {
    const own = typed(key, this[key])
    return own === this[key] ? now : own
  })
}

const READERS = {
  $date: value => new Date(value.$numberLong === undefined ? value : Number(value.$numberLong)),
  $bytes: fromBase64,
  $numberLong: value => {
    const whole = BigInt(value)
    return whole <= WHOLE_MAX && whole >= -WHOLE_MAX ? Number(whole) : whole
  },
  $numberDecimal: value => new Decimal(value),
  $numberDouble: Number,
  $oid: value => new ObjectId(value),
  $uuid: value => new Uuid(value),
  $regularExpression: ({ pattern, options }) => new RegExp(pattern, options),
  $attachment: value => new Attachment(value)
}

function revive (key, value) {
  if (value === null || typeof value !== 'object' || Array.isArray(value)) return value
  const [name, ...more] = Object.keys(value)
  if (more.length > 0 || !Object.hasOwn(READERS, name ?? '')) return value
  try {
    return READERS[name](value[name])
  } catch {
    return value // others may write what is none of these types
  }
}

/** Texts of JSON, which may contain anything, or numbers. */
const TEXTS_AND_NUMBERS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g

/** The value of a text. Whole numbers that a number cannot hold become a bigint. */
export function read (text) {
  const exact = /\d{16}/.test(text)
    ? text.replace(TEXTS_AND_NUMBERS, part => /^-?\d{16,}$/.test(part) ? `{"$numberLong":"${part}"}` : part)
    : text
  return exact.includes('"$') ? JSON.parse(exact, revive) : JSON.parse(exact)
}

function pathOfUndefined (value, path) {
  if (value === undefined) return path
  if (value === null || typeof value !== 'object' || ArrayBuffer.isView(value) || value.toJSON) return undefined
  const parts = value instanceof Map ? value : isOpaque(value) ? [] : Object.entries(value)
  for (const [name, part] of parts) {
    const found = pathOfUndefined(part, path ? `${path}.${name}` : name)
    if (found !== undefined) return found
  }
}

/** Returns a filter that says what it means: without its undefined fields it would match more. */
export function filterOf (filter) {
  if (filter === null || typeof filter !== 'object' || Array.isArray(filter) || filter instanceof Promise) {
    throw invalid(`a filter is an object, { _id: 'hedge' } for one document or {} for all; got ${shown(filter)}`)
  }
  const path = pathOfUndefined(filter, '')
  if (path !== undefined) {
    throw invalid(`'${path}' is undefined in a filter: leave it out if any value will do; null finds documents without it`)
  }
  return filter
}
