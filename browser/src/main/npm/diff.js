// Computes the difference between two strings. No result splits a surrogate pair.
import { fromChanges, normalize, toChanges } from './delta.js'

/** The largest edit distance that is searched, in characters or lines. Time and memory grow with its square. */
const DISTANCE_MAX = 1000

/** The longest match within a replaced passage that counts as a coincidence, in UTF-16 code units. */
const COINCIDENCE_MAX = 5

export const splitsPair = (text, at) => text.codePointAt(at - 1) > 0xffff

/**
 * Returns one replacement `{ from, to, insert }` that turns `before` into `after`. The replacement is as short as
 * possible, but starts no later than `start`, and ends no earlier than the position `end` of `after`.
 */
export function findReplacement (before, after, start = Infinity, end = 0) {
  const shorter = Math.min(before.length, after.length)
  const suffixLength = limit => {
    let length = 0
    while (length < limit && before.at(-1 - length) === after.at(-1 - length)) length++
    return splitsPair(before, before.length - length) ? length - 1 : length
  }
  let from = 0
  while (from < Math.min(shorter, start) && before[from] === after[from]) from++
  if (splitsPair(before, from)) from--
  const suffix = suffixLength(Math.min(shorter - from, after.length - end))
  return { from, to: before.length - suffix, insert: after.slice(from, after.length - suffix) }
}

/**
 * Returns the shortest delta between two arrays of strings, or null if their distance exceeds the limit. This is the
 * greedy algorithm of Myers: each diagonal `x - y` keeps the path that reaches furthest.
 */
function shortestDelta (before, after) {
  if (Math.abs(before.length - after.length) > DISTANCE_MAX) return null
  const paths = new Map()
  for (let distance = 0; distance <= DISTANCE_MAX; distance++) {
    for (let diagonal = -distance; diagonal <= distance; diagonal += 2) {
      const [deleting, inserting] = [paths.get(diagonal - 1), paths.get(diagonal + 1)]
      const isInsert = !deleting || deleting.x < inserting?.x
      const previous = isInsert ? inserting : deleting
      let x = isInsert ? previous?.x ?? 0 : previous.x + 1
      let retain = 0
      while (x < before.length && before[x] === after[x - diagonal]) retain += before[x++].length
      const path = { previous, isInsert, retain, x, y: x - diagonal }
      if (x === before.length && path.y === after.length) return deltaOfPath(path, before, after)
      paths.set(diagonal, path)
    }
  }
  return null
}

function deltaOfPath (end, before, after) {
  const ops = []
  for (let path = end; path; path = path.previous) {
    const { previous, isInsert, retain } = path
    ops.push({ retain })
    if (previous) ops.push(isInsert ? { insert: after[previous.y] } : { delete: before[previous.x].length })
  }
  return normalize(ops.reverse())
}

const linesOf = text => text.split(/(?<=\n)/)

/** Returns a delta from one string to another. Strings that differ much are compared by lines, or not at all. */
export function diff (before, after) {
  const { from, to, insert } = findReplacement(before, after)
  const deleted = before.slice(from, to)
  // A line break is more often typed at the end of a line than at the start of the next line.
  if (!deleted && insert.endsWith('\n') && before[from - 1] === '\n') {
    return normalize([{ retain: from - 1 }, { insert: '\n' + insert.slice(0, -1) }])
  }
  const inner = deleted && insert &&
    (shortestDelta([...deleted], [...insert]) ?? shortestDelta(linesOf(deleted), linesOf(insert)))
  return inner ? normalize([{ retain: from }, ...inner]) : fromChanges([{ from, to, insert }])
}

/**
 * Joins nearby deletions and insertions in a delta of `text`. A passage and its replacement share some letters by
 * coincidence, and the author of the old passage must not remove these letters by an undo.
 */
export function joinReplacements (text, delta) {
  const groups = []
  for (const change of toChanges(delta)) {
    if (groups.length > 0 && change.from - groups.at(-1).at(-1).to <= COINCIDENCE_MAX) groups.at(-1).push(change)
    else groups.push([change])
  }
  const join = (left, right) =>
    ({ from: left.from, to: right.to, insert: left.insert + text.slice(left.to, right.from) + right.insert })
  const isReplacement = group => group.some(({ insert }) => insert) && group.some(({ from, to }) => from < to)
  return fromChanges(groups.flatMap(group => isReplacement(group) ? group.reduce(join) : group))
}
