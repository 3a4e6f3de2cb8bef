import { describe, invalid, isBeforeCollection, reportFailure } from './error.js'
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
        ? order.map(one => typeof one === 'string' ? [one, 1] : one)
        : order instanceof Map ? [...order] : Object.entries(order ?? {})
  return write(Object.fromEntries(pairs.map(([path, way]) => {
    if (!(way in DIRECTIONS)) throw invalid(`'${path}' must be sorted by 1 or -1, got ${describe(way)}`)
    return [path, DIRECTIONS[way]]
  })))
}

/** A query, which runs when it is awaited, iterated or observed. */
export class Find {
  #client
  #query

  constructor (client, query) {
    this.#client = client
    this.#query = query
  }

  #with (more) { return new Find(this.#client, { ...this.#query, ...more }) }
  sort (order, direction) { return this.#with({ sort: orderOf(order, direction) }) }
  skip (count) { return this.#with({ skip: count }) }
  limit (count) { return this.#with({ limit: count }) }
  project (paths) { return this.#with({ projection: paths }) }
  toArray () { return this.#client.call('find', this.#query) }
  explain () { return this.#client.call('explain', this.#query) }
  then (resolve, reject) { return this.toArray().then(resolve, reject) }

  async * [Symbol.asyncIterator] () { yield * await this.toArray() }

  /** Calls `next` with the result now and after each change. Returns a function that stops the observation. */
  observe (next, failed = reportFailure) {
    return this.#client.observe('observe', this.#query, () => {
      let documents = []
      return parts => {
        documents = parts.flatMap(part => Array.isArray(part) ? documents.slice(part[0], part[0] + part[1]) : [part])
        next(documents)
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
  toString () { return write(this.#query) }
}
