// Converts between JavaScript values and the strings that the engine reads and writes. The format is JSON, with
// MongoDB's Extended JSON for the types that JSON lacks.
import { describe, invalid, warnOnce } from './error.js'

const SAFE_INTEGER_MAX = BigInt(Number.MAX_SAFE_INTEGER)

// The field $class identifies the class of a value in a copy without a prototype, such as one made by structuredClone.

/** A MongoDB ObjectId. */
export class ObjectId {
  $class = 'ObjectId'
  constructor (hex) { this.hex = hex }
  toString () { return this.hex }
}

/** An exact decimal number, such as an amount of money. */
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

/** The reference in a document to a photo or another file. */
export class Attachment {
  $class = 'Attachment'
  constructor ({ chunk, key, length, type }) {
    this.id = chunk instanceof Uint8Array ? base64(chunk) : '' // the hash of encrypted bytes, which does not reveal the key
    this.chunk = chunk
    this.key = key
    this.length = length
    this.type = type
  }
}

const CLASSES = { ObjectId, Decimal, Uuid, Attachment }

/** Restores the class of a copied value. Returns any other value unchanged. */
export const original = value => Object.hasOwn(CLASSES, value?.$class ?? '')
  ? Object.assign(Object.create(CLASSES[value.$class].prototype), value)
  : value

/**
 * Returns true for objects such as forms, DOM elements and errors, whose contents are not in their fields and would be
 * lost in JSON.
 */
function isOpaque (value) {
  const prototype = Object.getPrototypeOf(value)
  if (Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null) return false
  if (typeof value.toJSON === 'function' || [String, Number, Boolean].includes(value.constructor)) return false
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1)
  return Object.keys(value).length === 0 || (tag !== 'Object' && tag in globalThis)
}

/** The operators of filters and expressions that compare correctly with infinity. */
const COMPARISON = /^\$(eq|ne|gte?|lte?|cmp)$/

const isNonFinite = value => typeof value === 'number' && !Number.isFinite(value)

/** The classes of MongoDB's package `bson` whose JSON has the same value. */
const CONVERTIBLE_BSON = ['Decimal128', 'Double', 'Int32']

/** Warns about a value that is stored with another type or another meaning than in MongoDB. */
function warnIfChanged (key, value) {
  if (typeof value === 'number') {
    if (Math.abs(value) <= Number.MAX_SAFE_INTEGER || COMPARISON.test(key)) return
    if (isNonFinite(value)) {
      warnOnce(Number.isNaN(value) ? 'NaN' : 'infinity', `'${key}' is ${value}, which sorts after all other values and does not count as a number` +
        `${Number.isNaN(value) ? '' : ', except as the bound of a comparison'}: use null or a finite number`)
    } else if (Math.abs(value) < 2 ** 63) {
      warnOnce('bigint', `'${key}' is ${value}, which is stored as an integer and read as a bigint: pass a bigint, or convert the result with Number()`)
    }
  } else if (ArrayBuffer.isView(value) && (value.BYTES_PER_ELEMENT > 1 || value instanceof Int8Array)) {
    warnOnce('bytes', `'${key}' is ${describe(value)}, which is read as a Uint8Array: store Array.from(value), or a Uint8Array of the buffer`)
  } else if (typeof value?._bsontype === 'string' && !CONVERTIBLE_BSON.includes(value._bsontype)) {
    warnOnce('bson', `'${key}' is a value of MongoDB's class ${value._bsontype}, which is stored as plain JSON: ` +
      "to keep the type, use the classes ObjectId and Uuid of 'pleach', a bigint or a Uint8Array")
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
  Uint8Array.fromBase64?.(text) ?? Uint8Array.from(atob(text), character => character.charCodeAt(0))

/** Converts a value to Extended JSON, without converting the fields or elements of the value. */
export function typed (key, given) {
  const value = original(given)
  if (typeof value === 'bigint') return { $numberLong: String(value) }
  // JSON would write large numbers as integers, and the engine supports only 64-bit integers.
  if (typeof value === 'number' && !(Math.abs(value) < 2 ** 63)) return { $numberDouble: String(value) }
  if (typeof value === 'function' || typeof value === 'symbol' || value instanceof Promise) {
    throw invalid(`'${key}' is ${describe(value)}, which cannot be stored`)
  }
  if (value === null || typeof value !== 'object') return value
  // The boundaries of $bucket and the arguments of a comparison may be infinite, so they cause no warning.
  if ((key === 'boundaries' || COMPARISON.test(key)) && Array.isArray(value) && value.some(isNonFinite)) {
    return value.map(one => isNonFinite(one) ? { $numberDouble: String(one) } : one)
  }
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
  if (value instanceof Attachment) return { $attachment: { ...value, $class: undefined, id: undefined } }
  if (value instanceof Blob) throw invalid(`'${key}' is a file: store what putAttachment(file) returns`)
  if (value instanceof Set) return [...value]
  if (value instanceof Map) return Object.fromEntries(value)
  if (isOpaque(value)) {
    const remedy = typeof value.entries === 'function' ? 'Object.fromEntries(it)' : 'the part that you need, such as its value'
    throw invalid(`${/^\d*$/.test(key) ? 'a value' : `'${key}'`} is ${describe(value)}, whose contents are not in its fields: use ${remedy}`)
  }
  return value
}

function stringify (value) {
  // The replacer receives a date already converted to a string, so it reads the original value from the holder.
  return JSON.stringify(value, function (key, now) {
    // A count is not stored, and the engine refuses an invalid count.
    const isCount = key === '$limit' || key === '$skip' || (this === value && (key === 'limit' || key === 'skip'))
    if (!isCount) warnIfChanged(key, this[key])
    const own = typed(key, this[key])
    return own === this[key] ? now : own
  })
}

/** JSON.stringify escapes a surrogate only if the surrogate is unpaired. The pattern also skips escaped backslashes. */
const repair = json => json?.replace(/\\(?:\\|ud[89a-f]..)/g, escape => escape === '\\\\' ? escape : '\ufffd')

/** Serializes a value. Undefined fields are omitted, and unpaired surrogates become U+FFFD. */
export const write = value => repair(stringify(value))

/** Serializes a value like `write`, but throws if `write` would replace an unpaired surrogate. */
export function writeExactly (name, value) {
  const json = stringify(value)
  if (json === repair(json)) return json
  throw invalid(`'${name}' contains an unpaired surrogate, as when an emoji is cut in two: toWellFormed() repairs the string`)
}

const READERS = {
  $date: value => new Date(value.$numberLong === undefined ? value : Number(value.$numberLong)),
  $bytes: fromBase64,
  $numberLong: value => {
    const integer = BigInt(value)
    return integer <= SAFE_INTEGER_MAX && integer >= -SAFE_INTEGER_MAX ? Number(integer) : integer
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
    return value // other peers may write objects that are not valid values of these types
  }
}

/** Matches JSON strings, which may contain any characters, and numbers. */
const STRINGS_AND_NUMBERS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g

/** Parses a value. Integers that a number cannot represent exactly become a bigint. */
export function read (text) {
  const exact = /\d{16}/.test(text)
    ? text.replace(STRINGS_AND_NUMBERS, part => /^-?\d{16,}$/.test(part) ? `{"$numberLong":"${part}"}` : part)
    : text
  return exact.includes('"$') ? JSON.parse(exact, revive) : JSON.parse(exact)
}

/**
 * Finds each undefined field, which `write` omits, and each undefined element, which `write` replaces with null.
 *
 * @returns {{ path: string[], isElement: boolean, isExplicit: boolean }[]} `isExplicit` is false for a hole of an
 *   array, and for the contents of a Set or of the result of toJSON.
 */
export function undefinedParts (root) {
  const found = []
  const ancestors = new Set() // A circular value is left to `write`, whose error names the cause.
  function visit (given, path, isElement, isExplicit) {
    const restored = original(given)
    if (ancestors.has(given) || ArrayBuffer.isView(restored) || restored instanceof Attachment) return
    const value = typeof restored?.toJSON === 'function' ? restored.toJSON() : restored
    const isPlain = isExplicit && Object.is(value, restored) && !(value instanceof Set)
    if (value === undefined) found.push({ path, isElement, isExplicit: isPlain })
    if (value === null || typeof value !== 'object') return
    const isList = Array.isArray(value) || value instanceof Set
    const parts = isList ? [...value].entries() : value instanceof Map ? value : isOpaque(value) ? [] : Object.entries(value)
    ancestors.add(given)
    for (const [name, part] of parts) visit(part, [...path, String(name)], isList, isPlain && (!isList || name in value))
    ancestors.delete(given)
  }
  visit(root, [], false, true)
  return found
}
