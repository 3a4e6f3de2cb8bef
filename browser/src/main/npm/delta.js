// Operations on deltas. A delta is an array of { retain }, { insert } and { delete }, as `Text.edit` accepts. The text
// after the last operation is retained, so an empty array changes nothing. The `attributes` of an insertion are all of
// its marks. The `attributes` of a retain are the marks that change, and null removes a mark. Deltas are immutable.
import { isSameValue } from './values.js'

export const lengthOf = op => op.retain ?? op.delete ?? op.insert.length
const typeOf = op => op.retain ? 'retain' : op.delete ? 'delete' : 'insert'
const isContainer = value => Array.isArray(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value))

/** Compares two marks, attributes or deltas. The order of keys does not matter. */
export function isEqual (left, right) {
  if (left === right) return true
  if (!left || !right || typeof left !== 'object' || typeof right !== 'object') return false
  if (!isContainer(left) || !isContainer(right)) return isSameValue(left, right)
  const keys = Object.keys(left)
  return Array.isArray(left) === Array.isArray(right) && keys.length === Object.keys(right).length &&
    keys.every(key => isEqual(left[key], right[key]))
}

/** Copies an operation with other attributes, and omits the attributes that have no effect. */
function withAttributes (op, attributes) {
  const type = typeOf(op)
  if (!attributes || op.delete) return { [type]: op[type] }
  const entries = Object.entries(attributes).filter(([, value]) => value !== undefined && (op.retain || value !== null))
  return entries.length > 0 ? { [type]: op[type], attributes: Object.fromEntries(entries) } : { [type]: op[type] }
}

/** Joins adjacent operations with equal types and attributes, and removes operations that have no effect. */
export function normalize (ops) {
  const delta = []
  for (const given of ops.filter(lengthOf)) {
    const [op, type, last] = [withAttributes(given, given.attributes), typeOf(given), delta.at(-1)]
    if (last?.[type] && isEqual(last.attributes, op.attributes)) last[type] += op[type]
    else delta.push(op)
  }
  if (delta.at(-1)?.retain && !delta.at(-1).attributes) delta.pop()
  return delta
}

/** Returns only the insertions and deletions of a delta. */
export const withoutMarks = delta => normalize(delta.map(op => ({ ...op, attributes: undefined })))

/** Converts replacements `{ from, to, insert }` to a delta. The positions ascend, and refer to the original text. */
export const fromChanges = changes => normalize(changes.flatMap(({ from, to, insert }, i) =>
  [{ retain: from - (changes[i - 1]?.to ?? 0) }, { insert }, { delete: to - from }]))

/** Converts a delta to the replacements that `fromChanges` accepts. */
export function toChanges (delta) {
  const changes = []
  let at = 0
  for (const op of delta) {
    if (!op.retain && changes.at(-1)?.to !== at) changes.push({ from: at, to: at, insert: '' })
    at += op.retain ?? op.delete ?? 0
    if (op.insert) changes.at(-1).insert += op.insert
    if (op.delete) changes.at(-1).to = at
  }
  return changes
}

/** Returns the text after a delta. */
export function apply (text, delta) {
  let result = ''
  let at = 0
  for (const { from, to, insert } of toChanges(delta)) {
    result += text.slice(at, from) + insert
    at = to
  }
  return result + text.slice(at)
}

/** Returns the delta that reverts a delta. `text` is the text before the given delta. */
export function invert (text, delta) {
  let at = 0
  return delta.map(op => {
    if (op.insert) return { delete: op.insert.length }
    at += lengthOf(op)
    return op.retain ? op : { insert: text.slice(at - op.delete, at) }
  })
}

/** Maps a position through a delta. Text that is inserted exactly at the position follows it, unless `isAfter` is set. */
export function mapPosition (position, delta, isAfter = false) {
  let shift = 0
  for (const { from, to, insert } of toChanges(delta)) {
    if (from > position || (from === position && !(isAfter && from === to))) break
    shift += insert.length - (Math.min(to, position) - from)
  }
  return position + shift
}

/** Maps a selection `{ anchor, head }` through a delta. Text that is inserted at either end is not selected. */
export const mapSelection = ({ anchor, head }, delta) =>
  ({ anchor: mapPosition(anchor, delta, anchor < head), head: mapPosition(head, delta, head < anchor) })

/** Reads the operations of a delta in parts of any length. */
export class DeltaReader {
  #ops

  constructor (delta) { this.#ops = [...delta].reverse() }
  get isDone () { return this.#ops.length === 0 }
  get isAtReplacement () { return Boolean(this.next.insert && this.#ops.at(-2)?.delete) }
  get next () { return this.#ops.at(-1) ?? { retain: Infinity } }

  read (length = lengthOf(this.next)) {
    const op = this.#ops.pop() ?? { retain: length }
    const slice = (from, to) => op.insert ? { ...op, insert: op.insert.slice(from, to) } : { ...op, [typeOf(op)]: to - from }
    if (length < lengthOf(op)) this.#ops.push(slice(length, lengthOf(op)))
    return slice(0, length)
  }
}

/** Reads parts of equal length from two readers. */
export function readPair (left, right) {
  const length = Math.min(lengthOf(left.next), lengthOf(right.next))
  return [left.read(length), right.read(length)]
}

/** Returns one delta that has the effect of two consecutive deltas. */
export function compose (first, second) {
  const [left, right] = [new DeltaReader(first), new DeltaReader(second)]
  const ops = []
  while (!left.isDone || !right.isDone) {
    if (right.next.insert) ops.push(right.read())
    else if (left.next.delete) ops.push(left.read())
    else {
      const [earlier, later] = readPair(left, right)
      if (later.retain) ops.push(later.attributes ? { ...earlier, attributes: { ...earlier.attributes, ...later.attributes } } : earlier)
      else if (earlier.retain) ops.push(later)
    }
  }
  return normalize(ops)
}

/** Composes any number of consecutive deltas. Composing halves avoids quadratic time. */
export function composeAll (deltas) {
  if (deltas.length < 2) return normalize(deltas[0] ?? [])
  const middle = deltas.length >> 1
  return compose(composeAll(deltas.slice(0, middle)), composeAll(deltas.slice(middle)))
}

/** Removes the attributes that another operation also sets. */
function withoutOverridden (op, { attributes }) {
  if (!op.attributes || !attributes) return op
  return withAttributes(op, Object.fromEntries(Object.entries(op.attributes).filter(([name]) => !Object.hasOwn(attributes, name))))
}

/**
 * Transforms two concurrent deltas. Returns the local delta for the text after the remote delta, and the remote delta
 * for the text after the local delta. Of two insertions at one position, the local insertion comes first, unless the
 * local insertion replaces the following characters. Of two values of one mark, the local value wins, unless
 * `prefersRemoteMarks` is set.
 */
export function transform (local, remote, { prefersRemoteMarks = false } = {}) {
  const [left, right] = [new DeltaReader(local), new DeltaReader(remote)]
  const [localOps, remoteOps] = [[], []]
  while (!left.isDone || !right.isDone) {
    if (left.next.insert && !(left.isAtReplacement && right.next.insert)) {
      remoteOps.push({ retain: lengthOf(left.next) })
      localOps.push(left.read())
    } else if (right.next.insert) {
      localOps.push({ retain: lengthOf(right.next) })
      remoteOps.push(right.read())
    } else {
      const [localOp, remoteOp] = readPair(left, right)
      if (remoteOp.retain) localOps.push(prefersRemoteMarks ? withoutOverridden(localOp, remoteOp) : localOp)
      if (localOp.retain) remoteOps.push(prefersRemoteMarks ? remoteOp : withoutOverridden(remoteOp, localOp))
    }
  }
  return [normalize(localOps), normalize(remoteOps)]
}
