// Finds the content of a transaction that a text cannot store, so that the content never enters the editor.
import { invalid } from './error.js'
import { DEPTH_MAX } from './prosemirror-format.js'
import { isReadAsBigint } from './values.js'

/** A commit has at most 256 KiB, including the path of the text and the name of the mark. */
export const ATTRIBUTE_BYTES_MAX = 255 * 1024

/** The engine reads 60 levels of JSON, including the levels of the call. */
const NESTING_MAX = 52

/** The number of marks that the engine returns for one character. */
const MARKS_MAX = 32

export const byteLengthOf = value => new TextEncoder().encode(JSON.stringify(value)).length

/** Returns true if JSON keeps a value. NaN counts as null, because parsers return NaN for a malformed number in pasted HTML. */
function isJson (given, depth = 0) {
  const value = typeof given?.toJSON === 'function' ? given.toJSON() : given
  if (typeof value === 'string') return value.isWellFormed()
  if (typeof value === 'number') return Math.abs(value) !== Infinity && !isReadAsBigint(value)
  if (value === null || value === undefined || typeof value === 'boolean') return true
  return depth < NESTING_MAX && ['[object Object]', '[object Array]'].includes(Object.prototype.toString.call(value)) &&
    Object.entries(value).every(([name, part]) => name.isWellFormed() && isJson(part, depth + 1))
}

/** Validates the transactions of one editor. Results are cached by node, so typing visits only the changed nodes. */
export class ContentValidator {
  #images
  #results = new WeakMap()

  constructor (images) { this.#images = images }

  /** Returns the error for a transaction that cannot be stored, or undefined. */
  refusalOf ({ before, doc }) {
    const reason = doc.sameMarkup(before) ? this.#findNewProblem(before, doc) : `the attributes of the top node '${doc.type.name}'`
    return reason && invalid(`the edit was refused, because a shared text cannot store ${reason}`)
  }

  /** Ignores the problems of content that another program has stored, because such content must not prevent typing. */
  #findNewProblem (before, doc) {
    const { problems, depth } = this.#inspect(doc)
    if (depth > DEPTH_MAX + 1) return `a block with more than ${DEPTH_MAX} ancestors`
    return problems.find(({ source }) => !this.#inspect(before).problems.some(old => old.source === source))?.reason
  }

  #inspect (node) {
    if (this.#results.has(node)) return this.#results.get(node)
    const { type, marks } = node
    const problems = [node, ...marks].flatMap(part => this.#attributeProblems(part))
    if (node.isBlock && marks.length > 0) problems.push({ source: marks, reason: `the mark '${marks[0].type.name}' on the block '${type.name}'` })
    if (marks.length + (node.isText ? 0 : 1) > MARKS_MAX) problems.push({ source: marks, reason: `more than ${MARKS_MAX} marks on one character` })
    const result = { problems, depth: 0 }
    node.forEach(child => {
      const inner = this.#inspect(child)
      for (const problem of inner.problems) problems.push(problem)
      if (child.isBlock) result.depth = Math.max(result.depth, inner.depth + 1)
    })
    this.#results.set(node, result)
    return result
  }

  #attributeProblems ({ type, attrs }) {
    const entries = Object.entries(attrs).filter(([name, value]) => value !== type.spec.attrs[name]?.default)
    if (entries.length === 0) return []
    const [name] = entries.find(([, value]) => !isJson(value)) ?? []
    if (name) return [{ source: attrs, reason: `the attribute '${name}' of '${type.name}', which is not valid JSON or is nested too deeply` }]
    const stored = Object.fromEntries(entries)
    if (this.#images?.embeddedFileOf({ type: type.name, attrs: stored })) delete stored.src
    const length = byteLengthOf(stored)
    return length > ATTRIBUTE_BYTES_MAX ? [{ source: attrs, reason: `${length} bytes of attributes of '${type.name}'; the limit is ${ATTRIBUTE_BYTES_MAX}` }] : []
  }
}
