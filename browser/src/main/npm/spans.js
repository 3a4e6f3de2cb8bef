// Operations on a text with marks. Such a text is an array of spans, which is a normalized delta of insertions.
import { DeltaReader, compose, composeAll, isEqual, lengthOf, normalize, readPair } from './delta.js'
import { diff } from './diff.js'
import { textOf } from './text.js'

/** Returns the range of spans that a delta changes, with their neighbors, and the delta for that range. */
function affectedRange (spans, delta) {
  const skipped = delta[0]?.retain && !delta[0].attributes ? delta[0].retain : 0
  const end = delta.reduce((sum, op) => sum + (op.retain ?? op.delete ?? 0), 0)
  let from = 0
  let offset = 0
  while (from < spans.length && offset + spans[from].insert.length < skipped) offset += spans[from++].insert.length
  let to = from
  for (let at = offset; to < spans.length && at <= end; to++) at += spans[to].insert.length
  return { from, to, offset, inner: offset > 0 ? [{ retain: skipped - offset }, ...delta.slice(1)] : delta }
}

/** Returns the spans after a delta. The result shares the unchanged spans. */
export function applyToSpans (spans, delta) {
  if (delta.length === 0) return spans
  const { from, to, inner } = affectedRange(spans, delta)
  return spans.slice(0, from).concat(compose(spans.slice(from, to), inner).filter(op => op.insert), spans.slice(to))
}

/** Converts each part of a delta. `convert` also receives the span that the part retains or deletes. */
function mapParts (spans, delta, convert) {
  const { from, to, offset, inner } = affectedRange(spans, delta)
  const [parts, text] = [new DeltaReader(inner), new DeltaReader(spans.slice(from, to))]
  const ops = [{ retain: offset }]
  while (!parts.isDone) ops.push(parts.next.insert ? convert(parts.read()) : convert(...readPair(parts, text)))
  return normalize(ops)
}

/** Returns the attributes of a retain that turns one set of marks into another. */
export function diffMarks (before = {}, after = {}) {
  const removals = Object.keys(before).filter(name => !Object.hasOwn(after, name)).map(name => [name, null])
  return Object.fromEntries([...removals, ...Object.entries(after).filter(([name, value]) => !isEqual(before[name], value))])
}

/** Returns the delta that reverts a delta, including its marks. `spans` is the text before the given delta. */
export const invertOnSpans = (spans, delta) => mapParts(spans, delta, (op, span) => {
  if (!op.retain) return op.insert ? { delete: op.insert.length } : span
  return { retain: op.retain, attributes: diffMarks({ ...span.attributes, ...op.attributes }, span.attributes) }
})

/** Extends a delta without marks by ranges `{ index, length, marks }` of its result, whose marks are replaced. */
function withMarks (spans, delta, ranges) {
  if (ranges.length === 0) return delta
  const replacements = composeAll(ranges.map(({ index, length, marks }) => [{ retain: index }, { retain: length, attributes: { marks } }]))
  return compose(delta, mapParts(applyToSpans(spans, delta), replacements, ({ retain, attributes }, span) =>
    ({ retain, attributes: attributes && diffMarks(span.attributes, attributes.marks) })))
}

/** Converts the patches of an event of `Text.watch`, in which the splices precede the marks, to a delta. */
export function fromPatches (spans, patches) {
  const splices = patches.filter(patch => !patch.marks)
    .map(({ index, deleted, inserted }) => [{ retain: index }, { insert: inserted }, { delete: deleted }])
  return withMarks(spans, composeAll(splices), patches.filter(patch => patch.marks))
}

/** Returns a delta between two texts. A comparison cannot tell which of several equal characters has changed. */
export function diffSpans (before, after) {
  let end = 0
  const ranges = after.map(span => ({ index: (end += lengthOf(span)) - lengthOf(span), length: lengthOf(span), marks: span.attributes ?? {} }))
  return withMarks(before, diff(textOf(before), textOf(after)), ranges)
}

function characterAt (spans, index) {
  const span = spans.find(({ insert }) => (index -= insert.length) < 0)
  return { character: span?.insert.at(index), marks: span?.attributes ?? {} }
}

/** Gives each insertion the marks of the preceding character. Links and comments do not grow at their end. */
export function inheritMarks (spans, delta) {
  let at = 0
  return normalize(delta.map(op => {
    at += op.retain ?? op.delete ?? 0
    if (!op.insert) return op
    const { character, marks } = characterAt(spans, at - 1)
    const inherited = at === 0 || character === '\n' ? [] : Object.entries(marks)
    const isInherited = ([name]) => !/^link$|:/.test(name) || name in characterAt(spans, at).marks
    return { insert: op.insert, attributes: Object.fromEntries(inherited.filter(isInherited)) }
  }))
}
