// Validates and encodes documents, filters, updates and projections. Whether a value is right depends on its place.
// JSON omits an undefined field, which is right in a document. However, a condition would match more without the field,
// and an update would keep the old value. Infinity is right as a bound, but the engine does not sort it as a number.
import { describe, invalid } from './error.js'
import { checkInteger, encode, refusal, tagOf } from './values.js'

/** Matches the operators that compare their operands by order. */
const ORDER_OPERATOR = /^\$(gte?|lte?|cmp|bucket)$/

/** Matches the operators whose operands are only tested for equality. */
const EQUALITY_OPERATOR = /^\$(eq|ne|in|nin|all|and|or|nor|not|elemMatch|match|pull|pullAll)$/

/** The remedy for an undefined operand, for the update operators that accept null or ignore their operand. */
const REMEDIES = {
  $set: 'use null, or $unset to remove the field',
  $unset: 'use true to remove the field',
  $setOnInsert: 'use null',
  $push: 'use null',
  $addToSet: 'use null',
  $pull: 'use null'
}

const isOperator = name => name.startsWith('$')

/** Rejects a number that would not behave as a number after it was stored or computed. */
function checkStoredNumber (value, path) {
  if (typeof value === 'number' && !Number.isFinite(value)) {
    throw refusal(value, path, 'only a comparison accepts such a number, so use null or a finite number')
  }
  checkInteger(value, path)
}

/**
 * Validates a number or a pattern for the operator that is nearest to the value.
 *
 * @param {{ outer?: string, isUpsert?: boolean }} [place] `outer` is the operator of a path that has no operator. An upsert
 *   stores the values that its filter tests for equality.
 */
function checkOperand (value, path, { outer = '', isUpsert } = {}) {
  if (tagOf(value) === 'RegExp' && /[vy]/.test(value.flags)) {
    throw invalid(`'${path.join('.')}' is the pattern ${value}, whose flags are not supported: use ^ instead of y, and u instead of v`)
  }
  if (typeof value !== 'number') return
  const operator = path.findLast(isOperator) ?? outer
  if (ORDER_OPERATOR.test(operator)) {
    if (Number.isNaN(value)) throw invalid(`'${path.join('.')}' is NaN, which is neither less nor greater than a number: pass a number`)
  } else if (isUpsert || !EQUALITY_OPERATOR.test(operator)) checkStoredNumber(value, path)
}

function rejectUndefined (path, remedy = 'pass a value or null') {
  throw invalid(`'${path.join('.')}' is undefined: ${remedy}`)
}

/** Encodes a filter or a stage. `isFilter` returns true for the paths that are inside a filter. */
function conditionOf (source, isFilter, place) {
  const isObject = value => value !== null && typeof value === 'object' && !Array.isArray(value) && !(value instanceof Promise)
  const encoded = isObject(source) && encode(source, (value, path) => {
    if (value === undefined && (path.includes('$expr') || !isFilter(path))) rejectUndefined(path)
    if (value === undefined) {
      throw invalid(`'${path.join('.')}' is undefined in a filter: omit the field to match any value, or use null to find documents without it`)
    }
    if (tagOf(value) === 'Object' && Object.getOwnPropertySymbols({ ...value }).length > 0) {
      throw invalid("a filter has a symbol as a key, whose condition would be lost: write operators as strings, such as '$or'")
    }
    checkOperand(value, path, place)
  })
  if (isObject(encoded)) return encoded
  throw invalid(`a filter must be an object, such as { _id: 'hedge' } for one document or {} for all; got ${describe(source)}`)
}

/** Encodes a filter. `options` are the options of a call that can upsert. */
export const filterOf = (filter, options) => conditionOf(filter, () => true, { outer: '$match', isUpsert: options?.upsert })

/** Encodes a stage of an aggregation. */
export const stageOf = stage => conditionOf(stage, path => path.slice(0, -1).includes('$match'))

/** Encodes a document, or an array of documents. */
export const documentOf = document => encode(document, checkOperand)

/** Encodes a value that may have undefined fields only if the options of the call have `ignoreUndefined`. */
const definedOf = (root, options, place) => encode(root, (value, path) => {
  if (value === undefined && !options?.ignoreUndefined) rejectUndefined(path)
  checkOperand(value, path, place)
})

/** Encodes a projection, which may be absent. */
export function projectionOf (projection, options) {
  if (projection == null) return undefined
  const encoded = definedOf(projection, options)
  if (tagOf(encoded) === 'Object' && Object.keys(encoded).length === 0) {
    throw invalid('the projection has no paths: omit the projection for all fields, or use { _id: 1 } for only the id')
  }
  return encoded
}

/** Rejects an undefined field of an update. An undefined operator, and an undefined field of a stored object, are right. */
function checkUndefinedOperand (path) {
  const [operator, field, ...inner] = path
  if (field === undefined) return
  if (inner.length === 0) {
    rejectUndefined(path, `${REMEDIES[operator] ?? 'pass a value'}; to skip such fields, pass the option ignoreUndefined: true`)
  }
  if (operator === '$pull' || isOperator(inner.at(-1))) rejectUndefined(path)
}

/**
 * Encodes an update, and validates its array filters.
 *
 * @param {{ arrayFilters?: object[], ignoreUndefined?: boolean }} [options] the options of the call
 */
export function updateOf (update, options) {
  definedOf({ arrayFilters: options?.arrayFilters ?? [] }, options, { outer: '$match' })
  if (Array.isArray(update)) return definedOf(update, options)
  return encode(update, (value, path) => {
    if (value === undefined && !options?.ignoreUndefined) checkUndefinedOperand(path)
    checkOperand(value, path)
  })
}

/** Encodes the edits of a text. An undefined mark of retained characters is rejected, because the old mark would stay. */
export const editsOf = edits => encode(edits, (value, path) => {
  if (value === undefined && path.length === 3 && edits[path[0]]?.retain) rejectUndefined(path, 'use null to remove the mark')
  checkInteger(value, path)
})

/** Encodes a message or shared values. */
export const messageOf = message => encode(message, checkInteger)
