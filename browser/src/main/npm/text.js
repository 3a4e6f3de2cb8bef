import { editsOf } from './conditions.js'
import { isBeforeCollection, reportFailure } from './error.js'
import { write, writeExactly } from './values.js'

/** Returns the characters of spans, without the marks. */
export const textOf = spans => spans.map(span => span.insert).join('')

/** Returns true if two objects are the same field of the same document, and belong to the same open peer. */
export const isSameText = (text, other) => text === other || Boolean(text.equals?.(other))

/** The last result of `hasSubscribed` for each client and collection. */
const subscribed = new WeakMap()

/**
 * Resolves to true if a collection has or had subscriptions. The engine runs calls in order, so a new call would wait for
 * the fetch of an earlier editor. An earlier positive result is therefore used without waiting.
 */
function hasSubscribed (client, { database, collection }) {
  const results = subscribed.get(client) ?? subscribed.set(client, new Map()).get(client)
  const key = JSON.stringify([database, collection])
  const current = client.call('subscriptions', { database, partial: collection }).then(all => Object.keys(all).length > 0, () => false)
  results.set(key, Promise.resolve(results.get(key)).then(earlier => earlier || current))
  return results.get(key)
}

/** A collaborative text in a document. Positions count UTF-16 code units, as in JavaScript strings. */
export class Text {
  #client
  #place
  #mustExist
  #hasSeenDocument

  constructor (client, place, mustExist = false) {
    this.#client = client
    this.#place = place
    this.#mustExist = this.#hasSeenDocument = mustExist
  }

  #call (call, args) { return this.#client.call(call, { ...args, ...this.#place }) }
  async read () { return textOf(await this.spans()) }
  async spans () { return this.#receive(await this.#call('spans')) }

  /** Returns the spans of a read, and records whether the document exists. */
  #receive ([exists, spans]) {
    this.#hasSeenDocument ||= exists
    return spans
  }

  /** Merges the edits that a user made to the text `seen`. Returns the text including the edits of other users. */
  async merge (seen, text) { return (await this.mergeChanges(seen, text)).text }

  /** Merges like `merge`, and also returns the changes that turn the user's text into the merged text. */
  async mergeChanges (seen, text) {
    writeExactly('text', text) // The editor would otherwise differ from the stored text.
    const merged = await this.#call('mergeText', { seen, text, mustExist: this.#hasSeenDocument })
    this.#hasSeenDocument ||= seen !== text || merged.text !== ''
    return merged
  }

  insert (at, text) { return this.edit([{ retain: at }, { insert: text }]) }
  delete (at, count) { return this.edit([{ retain: at }, { delete: count }]) }
  mark (at, count, attributes) { return this.edit([{ retain: at }, { retain: count, attributes }]) }

  /**
   * Applies the edits of a Delta, and returns the resulting spans. If the text no longer equals `seen`, changes nothing
   * and returns null.
   */
  async edit (edits, seen) {
    const spans = await this.#call('editText', { edits: editsOf(edits), seen, mustExist: this.#hasSeenDocument })
    this.#hasSeenDocument = true
    return spans
  }

  cursor (at) { return this.#call('cursor', { at }) }
  indexOf (cursor) { return this.#call('indexOf', { cursor }) }

  /**
   * Calls `next` with the text and its spans now and after each change. Returns a function that stops the observation.
   */
  observe (next, failed = reportFailure) {
    const listen = () => event => {
      const spans = this.#receive(event)
      next(textOf(spans), spans)
    }
    return this.#client.observe('observeText', this.#place, listen, failed, isBeforeCollection)
  }

  /** Calls `next` with the spans, and then with the patches of each version. Returns a function that stops the watch. */
  watch (next, failed = reportFailure) {
    const args = { ...this.#place }
    const listen = () => {
      args.key = crypto.randomUUID() // each engine numbers the versions from 0
      return ([key, number, exists, isOwnEdit, changes]) => {
        if (key !== args.key) return
        this.#hasSeenDocument ||= exists
        next({ version: { key, number }, exists, isOwnEdit, [number === 0 ? 'spans' : 'patches']: changes })
      }
    }
    return this.#client.observe('watchText', args, listen, failed, isBeforeCollection)
  }

  /** Applies the edits of a Delta if a version is the latest. Returns the next version, or null if nothing was written. */
  async editAt ({ key, number }, edits) {
    writeExactly('edits', edits) // The watch would otherwise confirm an edit that differs from the editor's edit.
    const result = await this.#call('editTextAt', { key, version: number, edits: editsOf(edits), mustExist: this.#hasSeenDocument })
    return result === null ? null : { key, number: result }
  }

  /** Returns true if the document may first have to arrive from a peer. Only the editor bindings call this method. */
  async mayNeedFetch () {
    const isSubscribed = hasSubscribed(this.#client, this.#place)
    return this.#mustExist || isSubscribed
  }

  /**
   * Returns true if a document that is missing at a version is known to exist, or if the version is outdated. The engine
   * checks an empty edit like any other edit, and refuses to create a document that this device has evicted or that a peer
   * has reported. Only the editor bindings call this method.
   */
  async isExpected ({ key, number }) {
    try {
      return this.#mustExist || await this.#call('editTextAt', { key, version: number, edits: [] }) === null
    } catch (e) {
      return e.kind === 'InvalidState' || e.kind === 'Timeout'
    }
  }

  equals (other) { return #client in other && this.#client === other.#client && String(this) === String(other) }

  /** Returns a string that is equal for the same field of the same document. */
  toString () { return write(this.#place) }
}
