// Supports a tab whose engine runs in a tab of an earlier version of this package.
import { isEqual } from './delta.js'
import { textOf } from './text.js'

/** Returns true if the engine lacks `Text.watch` and `Text.editAt`. */
export const isMissingCall = error => /no call '(watchText|editTextAt)'/.test(error.message)

/** Implements one watch and its `editAt` by exchanging whole texts. Every event has spans instead of patches. */
export class LegacyText {
  #text
  #next
  #latest
  #lastTask = Promise.resolve()
  #isReadQueued = false

  constructor (text) { this.#text = text }

  watch (next, failed) {
    this.#next = next
    // An observed text may be older than the result of a write, so the text is read again.
    return this.#text.observe(() => {
      if (this.#isReadQueued) return
      this.#isReadQueued = true
      this.#enqueue(() => this.#read()).catch(failed)
    }, failed)
  }

  editAt (version, edits) {
    return this.#enqueue(async () => {
      if (edits.length === 0) await this.#read()
      if (version !== this.#latest?.version) return null
      if (edits.length === 0) return version
      const spans = await this.#text.edit(edits, textOf(this.#latest.spans))
      if (spans) this.#notify(spans)
      return spans && this.#latest.version
    })
  }

  #enqueue (task) { return (this.#lastTask = this.#lastTask.then(task, task)) }

  async #read () {
    this.#isReadQueued = false
    const spans = await this.#text.spans()
    if (!isEqual(spans, this.#latest?.spans)) this.#notify(spans)
  }

  #notify (spans) {
    this.#latest = { version: { number: (this.#latest?.version.number ?? -1) + 1 }, spans }
    this.#next(this.#latest)
  }
}
