// Holds the result of one query of useFind. Each result causes a render, and a query with `new Date()` is another query
// in each render. A store therefore continues with the result of the previous store, so that the renders come to an end.
import { invalid } from './error.js'
import { isSameValue } from './values.js'

/** The number of consecutive queries whose results no render could return, at which the next query is refused. */
const MISSED_RESULTS_MAX = 25

/** The maximum time between the creation of a date and the creation of its store. */
const RENDER_MILLIS_MAX = 1000

/** Matches the text of each date in a serialized query. */
const DATES = /(?<="\$date":")[^"]+/g

/** Returns true for the condition of a range, with which a program pages through documents. */
const isRange = condition => typeof condition === 'object' && Object.keys(condition ?? {}).every(name => /^\$[gl]te?$/.test(name))

/** Returns the conditions of a filter that select documents by their ids. */
function idConditionsOf (filter) {
  const nested = [filter?.$and ?? [], filter?.$or ?? []].flat().flatMap(idConditionsOf)
  return filter?._id === undefined || isRange(filter._id) ? nested : [filter._id, ...nested]
}

/**
 * Returns a string that is equal for queries which return the same fields of the same collection, and name the same ids.
 * With the document of another id, a handler could write that document's values to the new id.
 */
function sourceOf (query) {
  const { database, collection, projection, filter } = JSON.parse(query)
  return JSON.stringify([database, collection, projection, idConditionsOf(filter)])
}

/** The external store of one query, for `useSyncExternalStore`. */
export class QueryStore {
  #find
  #query
  #source
  #createdAt = Date.now()
  #missedResults = 0
  #hasOwnResult = false
  #failure

  /** Each store has its own object, because React discards the effects of a render that has read an unchanged snapshot. */
  #snapshot = { result: undefined }

  /**
   * @param {{ store: QueryStore, result?: object[] } | null} previous the store and the result of the last committed render
   * @param {boolean} keepPrevious true if the result of a query with another filter, order or limit may be returned at first
   */
  constructor (find, previous, keepPrevious) {
    this.#find = find
    this.#query = String(find)
    this.#source = sourceOf(this.#query)
    if (!previous) return
    const { store, result } = previous
    if (store.#source === this.#source && (keepPrevious || this.#differsOnlyInCurrentTime(store))) {
      this.#snapshot = { ...store.#snapshot }
    } else if (store.#hasOwnResult && result === undefined) {
      this.#missedResults = store.#missedResults + 1
    }
    if (this.#missedResults >= MISSED_RESULTS_MAX) {
      throw invalid('the query of useFind changes in each render, so its result can never be returned: ' +
        'keep the changing value in a state, as in const [now] = useState(() => Date.now())')
    }
  }

  /** Returns true if an earlier query is equal, except for dates that have advanced with the clock. */
  #differsOnlyInCurrentTime (earlier) {
    if (this.#query.replace(DATES, '') !== earlier.#query.replace(DATES, '')) return false
    const [before, after] = [earlier, this].map(store => (store.#query.match(DATES) ?? []).map(Date.parse))
    const elapsed = this.#createdAt - earlier.#createdAt
    return after.every((time, i) => time === before[i] || Math.abs(time - before[i] - elapsed) < RENDER_MILLIS_MAX)
  }

  subscribe = changed => {
    /** The equal document of the previous query for each document of the first result, which keeps the identities. */
    let equalDocuments
    return this.#find.observe(result => {
      const previous = this.#snapshot.result
      const isUnchanged = !equalDocuments && result.length === previous?.length &&
        result.every((document, i) => isSameValue(document, previous[i]))
      equalDocuments ??= new WeakMap(isUnchanged ? result.map((document, i) => [document, previous[i]]) : [])
      this.#hasOwnResult = true
      this.#failure = undefined
      if (isUnchanged) return
      this.#snapshot = { result: result.map(document => equalDocuments.get(document) ?? document) }
      changed()
    }, error => {
      this.#failure = error
      changed()
    })
  }

  get = () => {
    if (this.#failure) throw this.#failure
    return this.#snapshot
  }
}
