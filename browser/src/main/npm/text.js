import { isBeforeCollection } from './error.js'

const textOf = spans => spans.map(span => span.insert).join('')

/** Returns where a place in a text is after changes, which go from the text's end to its beginning. */
export function follow (at, changes) {
  return changes.reduce((now, { at: from, deleted, inserted }) =>
    now <= from ? now : Math.max(now, from + deleted.length) + inserted.length - deleted.length, at)
}

/** A text in a document that several people edit. Places count as in JavaScript's strings. */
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

  /** Applies what somebody typed over what they saw; returns the text with what others typed. */
  async merge (seen, text) { return (await this.mergeChanges(seen, text)).text }

  /** As merge, also with the changes that turn what was typed into what is there. */
  mergeChanges (seen, text) { return this.#call('mergeText', { seen, text }) }

  insert (at, text) { return this.edit([{ retain: at }, { insert: text }]) }
  delete (at, count) { return this.edit([{ retain: at }, { delete: count }]) }
  mark (at, count, attributes) { return this.edit([{ retain: at }, { retain: count, attributes }]) }

  /**
   * Makes the edits of a Delta; returns the spans afterwards. If the text is not the one that was
   * seen any more it stays, and the result is null.
   */
  edit (edits, seen) { return this.#call('editText', { edits, seen }) }

  cursor (at) { return this.#call('cursor', { at }) }
  indexOf (cursor) { return this.#call('indexOf', { cursor }) }

  /** Calls with the text and its spans now and after each change; returns a function that ends it. */
  observe (next, failed = reportError) {
    const listen = () => spans => next(textOf(spans), spans)
    return this.#client.observe('observeText', this.#place, listen, failed, isBeforeCollection)
  }
}
