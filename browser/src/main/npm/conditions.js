// Validates filters, updates and projections. JSON omits an undefined field, and a condition would match more without
// the field. Undefined is therefore rejected in a condition. Elsewhere undefined causes a warning, because an update such
// as { $set: { ...patch } } often relies on the omission.
import { describe, invalid, warnOnce } from './error.js'
import { undefinedPaths } from './values.js'

/** Matches the paths in a pipeline or a projection that lead into a condition. */
const IN_CONDITION =
  /(^|\.)\$(elemMatch|eq|ne|gte?|lte?|cmp|in|and|or|not|regexMatch|setEquals|setIsSubset|filter\.cond|cond\.(0|if)|switch\.branches\.\d+\.case)(\.|$)/

function rejectInCondition (path) {
  throw invalid(`'${path.join('.')}' is undefined in a filter: omit the field to match any value, or use null to find documents without it`)
}

/** Validates a filter or a stage of an aggregation. */
export function filterOf (filter) {
  if (filter === null || typeof filter !== 'object' || Array.isArray(filter) || filter instanceof Promise) {
    throw invalid(`a filter must be an object, such as { _id: 'hedge' } for one document or {} for all; got ${describe(filter)}`)
  }
  undefinedPaths(filter).forEach(rejectInCondition)
  return filter
}

/** Rejects undefined in the conditions of an expression, and as the whole operand of an operator. */
function checkExpressions (expressions) {
  undefinedPaths(expressions).filter(path => path.at(-1)?.startsWith('$') || IN_CONDITION.test(path.join('.'))).forEach(rejectInCondition)
}

/** Validates a projection. An undefined path is not selected. */
export function projectionOf (projection) {
  checkExpressions(projection)
  return projection
}

/** Removes the undefined elements from the operands of $pullAll, because they would become null and match null. */
function withoutUndefinedElements (lists) {
  const clean = list => Array.isArray(list) || list instanceof Set ? [...list].filter(one => one !== undefined) : list
  return Object.fromEntries((lists instanceof Map ? [...lists] : Object.entries(lists)).map(([path, list]) => [path, clean(list)]))
}

/**
 * Validates an update, and returns the update to send.
 *
 * @param {{ arrayFilters?: object[], ignoreUndefined?: boolean }} [options] the options of the call
 */
export function updateOf (update, options) {
  undefinedPaths(options?.arrayFilters ?? [], ['arrayFilters']).forEach(rejectInCondition)
  const isPipeline = Array.isArray(update)
  if (isPipeline) checkExpressions(update)
  let result = update
  for (const path of undefinedPaths(update)) {
    const [operator, field, ...inner] = isPipeline ? path.slice(1) : path
    if (operator === '$pull' && inner.length > 0) rejectInCondition(path)
    const isPulledElement = operator === '$pullAll' && inner.length === 1
    if (isPulledElement && update.$pullAll) result = { ...update, $pullAll: withoutUndefinedElements(update.$pullAll) }
    // An undefined field inside a value causes no warning, because an insert omits the field too.
    const isOperand = field !== undefined && (inner.length === 0 || (inner.length === 1 && inner[0].startsWith('$')))
    if ((isOperand || isPulledElement) && !options?.ignoreUndefined) {
      warnOnce(`undefined ${operator}`, `'${path.join('.')}' is undefined, so the update ignores that part, whereas MongoDB's driver ` +
        'sends null: use null, or $unset to remove a field; the option ignoreUndefined: true turns this warning off')
    }
  }
  return result
}
