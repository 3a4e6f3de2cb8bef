import { filterOf, projectionOf } from './conditions.js'
import { describe, invalid, isBeforeCollection, reportFailure } from './error.js'
import { tagOf, write } from './values.js'

const DIRECTIONS = { 1: 1, '-1': -1, asc: 1, ascending: 1, desc: -1, descending: -1 }

/**
 * Converts a sort order to a JSON string, which preserves the sequence of the paths. Accepts all forms of MongoDB's
 * driver.
 */
export function orderOf (order, direction = 1) {
  if (order != null && !['String', 'Object', 'Array', 'Map'].includes(tagOf(order))) {
    throw invalid(`a sort order must list paths, as in { title: 1, at: -1 }; got ${describe(order)}`)
  }
  const isPair = Array.isArray(order) && order.length === 2 && order[1] in DIRECTIONS
  const pairs = typeof order === 'string'
    ? [[order, direction]]
    : isPair
      ? [order]
      : Array.isArray(order)
        ? order.flatMap(one => typeof one === 'string' ? [[one, 1]] : Array.isArray(one) ? [one] : Object.entries(one))
        : tagOf(order) === 'Map' ? [...order] : Object.entries(order ?? {})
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

/** A query, which can also be refined and observed. */
export class Find extends Results {
  #client
  #query
  #options

  constructor (client, query, options) {
    super(async () => client.call('find', this.#encode()))
    this.#client = client
    this.#query = query
    this.#options = options
  }

  /** Validates the filter at each use, because the program may have changed the filter since the call of `find`. */
  #encode () { return { ...this.#query, filter: filterOf(this.#query.filter) } }

  #with (more) { return new Find(this.#client, { ...this.#query, ...more }, this.#options) }

  sort (order, direction) { return this.#with({ sort: orderOf(order, direction) }) }
  skip (count) { return this.#with({ skip: count }) }
  limit (count) { return this.#with({ limit: count }) }
  project (paths) { return this.#with({ projection: projectionOf(paths, this.#options) }) }
  collation (collation) { return this.#with({ collation }) }
  skipUnreadable () { return this.#with({ skipUnreadable: true }) }
  async explain () { return this.#client.call('explain', this.#encode()) }

  /** Calls `next` with the result now and after each change. Returns a function that stops the observation. */
  observe (next, failed = reportFailure) {
    return this.#client.observe('observe', this.#encode(), () => {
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
    const unsubscribe = this.observe(result => next?.(result), e => {
      unsubscribe() // An observable delivers nothing after an error.
      error?.(e)
    })
    return { unsubscribe }
  }

  [Symbol.observable ?? '@@observable'] () { return this }

  /** Returns a string that is equal for equal queries. */
  toString () { return write(this.#encode()) }
}
