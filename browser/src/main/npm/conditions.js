// Validates filters, updates and projections. JSON omits an undefined field, and a condition would match more without
// the field. An undefined field is therefore rejected in a condition. Elsewhere the field causes a warning, because an
// update such as { $set: { ...patch } } often relies on the omission. An undefined element of a list becomes null, as in
// MongoDB's driver. With the option ignoreUndefined, the driver omits undefined fields too, so only filters are checked.
import { describe, invalid, warnOnce } from './error.js'
import { undefinedParts } from './values.js'

/** Matches the paths in a pipeline or a projection that lead into a condition. */
const IN_CONDITION =
  /(^|\.)\$(elemMatch|eq|ne|gte?|lte?|cmp|in|and|or|not|regexMatch|setEquals|setIsSubset|filter\.cond|cond\.(0|if)|switch\.branches\.\d+\.case)(\.|$)/

/** Matches the arguments of operators for which null and an omission have the same meaning. */
const OPTIONAL_ARGUMENT = /\$(regex\w+\.options|filter\.limit|\w+\.onNull)$/

/** The remedy for an undefined operand, for the update operators that accept null or ignore their operand. */
const REMEDIES = {
  $set: 'use null, or $unset to remove the field',
  $unset: 'use true to remove the field',
  $setOnInsert: 'use null',
  $push: 'use null',
  $addToSet: 'use null',
  $pull: 'use null'
}

const undefinedFields = value => undefinedParts(value).filter(part => !part.isElement).map(part => part.path)

function reject (path) {
  throw invalid(`'${path.join('.')}' is undefined: pass a value or null`)
}

/** Validates a filter or a stage. Also rejects an array with undefined, because null would match all missing fields. */
function check (source, isFilter) {
  if (source === null || typeof source !== 'object' || Array.isArray(source) || source instanceof Promise) {
    throw invalid(`a filter must be an object, such as { _id: 'hedge' } for one document or {} for all; got ${describe(source)}`)
  }
  for (const { path, isElement, isExplicit } of undefinedParts(source)) {
    if (isElement && !isExplicit) { // Earlier releases accepted a Set with undefined, and an array with a hole.
      warnOnce('undefined element', `'${path.join('.')}' is undefined and becomes null, which matches the documents without the field: ` +
        'remove the element, or use null')
      continue
    }
    if (isElement || path.includes('$expr') || !isFilter(path)) reject(path)
    throw invalid(`'${path.join('.')}' is undefined in a filter: omit the field to match any value, or use null to find documents without it`)
  }
  return source
}

/** Validates a filter. */
export const filterOf = filter => check(filter, () => true)

/** Validates a stage of an aggregation. */
export const stageOf = stage => check(stage, path => path.slice(0, -1).includes('$match'))

/** Rejects an undefined field in a condition of an expression, and as the whole operand of an operator. */
function checkExpressionField (path) {
  const text = path.join('.')
  if (path.at(-1)?.startsWith('$') || (IN_CONDITION.test(text) && !OPTIONAL_ARGUMENT.test(text))) reject(path)
}

/** Validates a projection. An undefined path is not selected. */
export function projectionOf (projection, options) {
  if (!options?.ignoreUndefined) undefinedFields(projection).forEach(checkExpressionField)
  return projection
}

/**
 * Validates an update.
 *
 * @param {{ arrayFilters?: object[], ignoreUndefined?: boolean }} [options] the options of the call
 */
export function updateOf (update, options) {
  if (options?.ignoreUndefined) return update
  undefinedFields({ arrayFilters: options?.arrayFilters ?? [] }).forEach(reject)
  const isPipeline = Array.isArray(update)
  for (const path of undefinedFields(update)) {
    const [operator, field, ...inner] = isPipeline ? path.slice(1) : path
    if (field === undefined) continue
    if (isPipeline) checkExpressionField(path)
    if (operator === '$pull' && inner.length > 0) reject(path)
    // An undefined field inside a value causes no warning, because an insert omits the field too.
    if (inner.length === 0 || (inner.length === 1 && inner[0].startsWith('$'))) {
      const remedy = (inner.length === 0 && REMEDIES[operator]) || 'pass a value, or omit the field'
      warnOnce(`undefined ${operator}`, `'${path.join('.')}' is undefined, so the update ignores that part, whereas MongoDB's driver ` +
        `sends null: ${remedy}; the option ignoreUndefined: true turns this warning off`)
    }
  }
  return update
}
