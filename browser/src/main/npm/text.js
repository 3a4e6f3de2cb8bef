import { isBeforeCollection, reportFailure } from './error.js'

const textOf = spans => spans.map(span => span.insert).join('')

/** Maps a position in a text through changes, which are ordered from the end of the text to its beginning. */
export function follow (at, changes) {
  return changes.reduce((now, { at: from, deleted, inserted }) =>
    now <= from ? now : Math.max(now, from + deleted.length) + inserted.length - deleted.length, at)
}

/** A collaborative text in a document. Positions count UTF-16 code units, as in JavaScript strings. */
export class Text {
  #client
  #place

  constructor (client, place) {
    this.#client = client
    this.#place = place
  }

  #call (call, args) { return this.#client.call(call, { ...args, ...this.#place }) }
  async read () { return textOf(await this.spans()) }
  spans () { return this.#call('spans') }

  /** Merges the edits that a user made to the text `seen`. Returns the text including the edits of other users. */
  async merge (seen, text) { return (await this.mergeChanges(seen, text)).text }

  /** Merges like `merge`, and also returns the changes that turn the user's text into the merged text. */
  mergeChanges (seen, text) { return this.#call('mergeText', { seen, text }) }

  insert (at, text) { return this.edit([{ retain: at }, { insert: text }]) }
  delete (at, count) { return this.edit([{ retain: at }, { delete: count }]) }
  mark (at, count, attributes) { return this.edit([{ retain: at }, { retain: count, attributes }]) }

  /**
   * Applies the edits of a Delta, and returns the resulting spans. If the text no longer equals `seen`, changes nothing
   * and returns null.
   */
  edit (edits, seen) { return this.#call('editText', { edits, seen }) }

  cursor (at) { return this.#call('cursor', { at }) }
  indexOf (cursor) { return this.#call('indexOf', { cursor }) }

  /**
   * Calls `next` with the text and its spans now and after each change. Returns a function that stops the observation.
   */
  observe (next, failed = reportFailure) {
    const listen = () => spans => next(textOf(spans), spans)
    return this.#client.observe('observeText', this.#place, listen, failed, isBeforeCollection)
  }
}
