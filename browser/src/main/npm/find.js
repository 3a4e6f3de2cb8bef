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

const UNUSED_REFINEMENT = "a query has run, but the result of its sort, skip, limit, project or collation was not used. Unlike a cursor of MongoDB's " +
  'driver, a query is immutable: write query = query.limit(1) instead of query.limit(1)'

/** A query, which can also be refined and observed. */
export class Find extends Results {
  #client
  #query
  /** The query that this query refines, until this query is used. */
  #base
  #unusedRefinements = 0

  constructor (client, query) {
    super(() => this.#use(() => client.call('find', query)))
    this.#client = client
    this.#query = query
  }

  #with (more) {
    const refined = new Find(this.#client, { ...this.#query, ...more })
    refined.#base = this
    this.#unusedRefinements++
    return refined
  }

  #markUsed () {
    if (!this.#base) return
    this.#base.#unusedRefinements--
    this.#base.#markUsed()
    this.#base = undefined
  }

  /** Starts this query. The check is deferred, because a program may start a query together with its refinements. */
  #use (start) {
    this.#markUsed()
    if (this.#unusedRefinements > 0) setTimeout(() => this.#unusedRefinements > 0 && warnOnce('refinement', UNUSED_REFINEMENT))
    return start()
  }

  sort (order, direction) { return this.#with({ sort: orderOf(order, direction) }) }
  skip (count) { return this.#with({ skip: count }) }
  limit (count) { return this.#with({ limit: count }) }
  project (paths) { return this.#with({ projection: projectionOf(paths) }) }
  collation (collation) { return this.#with({ collation }) }
  explain () { return this.#use(() => this.#client.call('explain', this.#query)) }

  /** Calls `next` with the result now and after each change. Returns a function that stops the observation. */
  observe (next, failed = reportFailure) {
    return this.#use(() => this.#client.observe('observe', this.#query, () => {
      let documents = []
      return parts => {
        documents = applyDifference(documents, parts)
        next(documents.slice()) // a callback that sorts its array must not change the base of the next difference
      }
    }, failed, isBeforeCollection))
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
