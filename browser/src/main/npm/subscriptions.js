import { filterOf } from './conditions.js'
import { invalid } from './error.js'
import { NUMBER, optionsOf } from './options.js'

const timeoutOf = (call, options) => ({ timeoutMillis: optionsOf(call, options, { timeout: NUMBER }).timeout })

/** Selects the documents of a collection that this device stores. */
export class Subscriptions {
  #client
  #target

  constructor (client, database, collection) {
    this.#client = client
    this.#target = { database, partial: collection }
  }

  #call (call, args) { return this.#client.call(call, { ...args, ...this.#target }) }

  async subscribe (name, filter) {
    if (typeof name !== 'string') throw invalid("subscribe takes a name and a filter, as in subscribe('north', { region: 'north' })")
    await this.#call('addSubscription', { name, filter: filterOf(filter) })
  }

  unsubscribe (name) { return this.#call('removeSubscription', { name }) }
  list () { return this.#call('subscriptions') }
  async syncAll () { await this.#call('syncAll') }
  coverage () { return this.#call('coverage') }
  scanProgress () { return this.#call('scanProgress') }
  async awaitComplete (options) { return this.#call('awaitComplete', timeoutOf('awaitComplete', options)) }
  async fetch (id, options) { return this.#call('fetch', { ...timeoutOf('fetch', options), id }) }
  async query (filter, options) { return this.#call('queryPeers', { ...timeoutOf('query', options), filter: filterOf(filter) }) }
}
