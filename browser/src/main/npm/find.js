import { projectionOf } from './conditions.js'
import { describe, invalid, isBeforeCollection, reportFailure, warnOnce } from './error.js'
import { write } from './values.js'

const DIRECTIONS = { 1: 1, '-1': -1, asc: 1, ascending: 1, desc: -1, descending: -1 }

/**
 * Converts a sort order to a JSON string, which preserves the sequence of the paths. Accepts all forms of MongoDB's
 * driver.
 */
export function orderOf (order, direction = 1) {
  if (order != null && !['string', 'object'].includes(typeof order)) {
    throw invalid(`a sort order must list paths, as in { title: 1, at: -1 }; got ${describe(order)}`)
  }
  const isPair = Array.isArray(order) && order.length === 2 && order[1] in DIRECTIONS
  const pairs = typeof order === 'string'
    ? [[order, direction]]
    : isPair
      ? [order]
      : Array.isArray(order)
        ? order.flatMap(one => typeof one === 'string' ? [[one, 1]] : Array.isArray(one) ? [one] : Object.entries(one))
        : order instanceof Map ? [...order] : Object.entries(order ?? {})
  // An object would put paths such as '2026' first.
  return write([...new Map(pairs)].map(([path, way]) => {
    if (way?.$meta) return { [path]: way }
    if (!(way in DIRECTIONS)) throw invalid(`'${path}' must be sorted by 1 or -1, got ${describe(way)}`)
    return { [path]: DIRECTIONS[way] }
  }))
}

/** A query or an aggregation, which runs each time it is awaited or iterated. */
export class Results {
  #run

  constructor (run) { this.#run = run }

  toArray () { return this.#run() }
  then (resolve, reject) { return this.toArray().then(resolve, reject) }
  catch (reject) { return this.toArray().catch(reject) }
  finally (done) { return this.toArray().finally(done) }
  async * [Symbol.asyncIterator] () { yield * await this.toArray() }
}

/** Builds a result from new documents and from ranges [from, count] of the previous result. */
function applyDifference (previous, parts) {
  const documents = []
  for (const part of parts) {
    if (!Array.isArray(part)) documents.push(part)
    else for (let i = 0; i < part[1]; i++) documents.push(previous[part[0] + i])
  }
  return documents
}

const UNUSED_REFINEMENT = 'a query has run, and the result of a sort, skip, limit, project or collation may have been discarded by mistake. ' +
  "Unlike a cursor of MongoDB's driver, a query is immutable: write query = query.limit(1) instead of query.limit(1). " +
  'Ignore this warning if the program keeps that result for later'

/** The time that a program has to use the other refinements of a query that has run. */
const REFINEMENT_DELAY_MILLIS = 1000

/** A query, which can also be refined and observed. */
export class Find extends Results {
  #client
  #query
  #options
  /** The number of unused refinements, which all queries from one call of `find` share. */
  #unused = { count: 0 }
  #isUnused = false

  constructor (client, query, options) {
    super(() => this.#run('find'))
    this.#client = client
    this.#query = query
    this.#options = options
  }

  #with (more) {
    this.#markUsed()
    const refined = new Find(this.#client, { ...this.#query, ...more }, this.#options)
    refined.#unused = this.#unused
    refined.#isUnused = true
    this.#unused.count++
    return refined
  }

  #markUsed () {
    if (this.#isUnused) this.#unused.count--
    this.#isUnused = false
  }

  #run (call) {
    this.#markUsed()
    const unused = this.#unused
    if (unused.count > 0) setTimeout(() => unused.count > 0 && warnOnce('refinement', UNUSED_REFINEMENT), REFINEMENT_DELAY_MILLIS)
    return this.#client.call(call, this.#query)
  }

  sort (order, direction) { return this.#with({ sort: orderOf(order, direction) }) }
  skip (count) { return this.#with({ skip: count }) }
  limit (count) { return this.#with({ limit: count }) }
  project (paths) { return this.#with({ projection: projectionOf(paths, this.#options) }) }
  collation (collation) { return this.#with({ collation }) }
  explain () { return this.#run('explain') }

  /** Calls `next` with the result now and after each change. Returns a function that stops the observation. */
  observe (next, failed = reportFailure) {
    this.#markUsed() // The driver has no such call, so an unused refinement causes no warning here.
    return this.#client.observe('observe', this.#query, () => {
      let documents = []
      return parts => {
        documents = applyDifference(documents, parts)
        next(documents.slice()) // a callback that sorts its array must not change the base of the next difference
      }
    }, failed, isBeforeCollection)
  }

  /** Subscribes an observer, for RxJS and other libraries that accept observables. */
  subscribe (observer, failed) {
    const { next, error } = typeof observer === 'function' ? { next: observer, error: failed } : observer
    return { unsubscribe: this.observe(result => next?.(result), e => error?.(e)) }
  }

  [Symbol.observable ?? '@@observable'] () { return this }

  /** Returns a string that is equal for equal queries. */
  toString () {
    this.#markUsed() // A hook of React compares a new query with the running query.
    return write(this.#query)
  }
}
