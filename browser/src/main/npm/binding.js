// Synchronizes the contents of a plain text editor with a stored text.
import { apply, compose, fromChanges, invert, transform } from './delta.js'
import { diff, joinReplacements } from './diff.js'
import { isSameText, textOf } from './text.js'

/** Maps each running sync to its `TextBinding`, if the sync has one. */
const runningSyncs = new Map()

/** The last binding of each element or view. */
const bindings = new WeakMap()

/** Makes `awaitBindings` wait for a promise. */
export function trackSync (sync, binding) {
  const tracked = sync.finally(() => runningSyncs.delete(tracked))
  runningSyncs.set(tracked, binding)
}

/** Resolves when all bindings have stored their current edits, or have failed to store the edits. */
export const awaitBindings = () => Promise.allSettled(runningSyncs.keys())

/** Gives each insertion the marks of the preceding character. Links and comments do not grow at their end. */
function inheritMarks (delta, spans, text) {
  const marksAt = index => spans.find(span => (index -= span.insert.length) < 0)?.attributes ?? {}
  let at = 0
  return delta.map(op => {
    at += op.retain ?? op.delete ?? 0
    if (!op.insert) return op
    const inherited = at === 0 || text[at - 1] === '\n' ? [] : Object.entries(marksAt(at - 1))
    const marks = inherited.filter(([name]) => !/^link$|:/.test(name) || name in marksAt(at))
    return marks.length > 0 ? { ...op, attributes: Object.fromEntries(marks) } : op
  })
}

const distance = (before, after) => diff(before, after).reduce((sum, op) => sum + (op.delete ?? op.insert?.length ?? 0), 0)

/**
 * Returns true if a shortest sequence of edits from `before` to `value` includes the delta. A write that has reported a
 * failure may have been stored nevertheless, and other users may have edited the text since then.
 */
function includesEdit (value, before, delta) {
  const edited = apply(before, delta)
  return distance(before, edited) + distance(edited, value) <= distance(before, value)
}

/**
 * Stores local edits by compare-and-set, one write at a time. If the stored text has changed, the edits are rebased and
 * written again. The editor always displays `stored`, followed by the deltas `sent` and `pending`.
 */
export class TextBinding {
  #text
  #editor
  #stopObserving
  #stored
  #spans // undefined until the first read
  #sent = [] // the edits of the running write, or of a write that has failed
  #pending = []
  #earlierSyncs // the running syncs of stopped bindings of the text, whose edits the first read must include
  #lastFailure
  #isStale = true
  #isBusy = false
  #isStopped = false

  /**
   * @param {object} editor
   * @param {string} editor.value the initial contents, which the stored text replaces
   * @param {(delta: object[]) => void} editor.applyRemote changes the contents
   * @param {() => void} editor.synced is called when the contents equal the stored text
   * @param {() => void} [editor.reverted] is called after forbidden edits were reverted
   * @param {() => boolean} [editor.isComposing] defers remote changes until the next call of `edit`
   * @param {(error: Error) => void} editor.failed
   */
  constructor (text, editor) {
    this.#text = text
    this.#stored = editor.value
    this.#earlierSyncs = [...runningSyncs]
      .filter(([, other]) => other && other.#isStopped && isSameText(other.#text, text)).map(([sync]) => sync)
    this.#start(editor)
  }

  /**
   * Binds a text to an element or view. Resumes the owner's stopped binding, with its unsaved edits, if the text and the
   * contents are unchanged.
   */
  static bind (owner, text, editor) {
    const previous = bindings.get(owner)
    if (previous && previous.#isStopped && isSameText(previous.#text, text) && previous.#displayed === editor.value) {
      if (!previous.#hasEdits) previous.#text = text // a new object would let refused edits recreate a deleted document
      previous.#start(editor)
    } else bindings.set(owner, new TextBinding(text, editor))
    return bindings.get(owner)
  }

  #start (editor) {
    this.#editor = editor
    this.#isStopped = false
    this.#isStale = true
    this.#stopObserving = this.#text.observe((value, spans) => {
      if (!this.#isBusy && this.isSynced && value === this.#stored) {
        this.#spans = spans
        return
      }
      this.#isStale = true // an event may be older than the result of a write, so the text is read again
      this.#startSync()
    }, editor.failed)
  }

  /** True if positions in the editor are positions in the stored text. */
  get isSynced () { return !this.#isStale && this.#sent.length === 0 && this.#pending.length === 0 }

  /** Stores an edit that the editor already displays. */
  edit (delta) {
    this.#lastFailure = undefined
    this.#pending = compose(this.#pending, delta)
    this.#startSync()
  }

  /** Stops changing the editor. Earlier edits are still stored. */
  stop () {
    this.#isStopped = true
    this.#stopObserving()
    if (this.#hasEdits) this.#startSync()
  }

  get #displayed () { return apply(apply(this.#stored, this.#sent), this.#pending) }
  get #hasEdits () { return this.#sent.length > 0 || this.#pending.length > 0 }
  get #isDeferred () { return !this.#isStopped && this.#editor.isComposing?.() }

  #startSync () {
    if (this.#isBusy) return
    this.#isBusy = true
    trackSync(this.#sync(), this)
  }

  async #sync () {
    try {
      if (this.#earlierSyncs.length > 0) await Promise.allSettled(this.#earlierSyncs.splice(0))
      while (this.#isStopped ? this.#hasEdits : !this.isSynced) {
        if (this.#isStale) {
          this.#isStale = false
          if (!this.#receive(await this.#text.spans())) return
        }
        if (this.#pending.length > 0) await this.#write()
      }
      this.#lastFailure = undefined
      if (!this.#isStopped) this.#editor.synced()
    } catch (e) {
      this.#isStale = true
      // A callback that renders the error may bind the editor again, which retries the write and would never end.
      const isRepeated = this.#lastFailure === String(e)
      this.#lastFailure = String(e)
      if (!isRepeated) this.#editor.failed(e)
    } finally {
      this.#isBusy = false
    }
  }

  async #write () {
    this.#sent = this.#pending
    this.#pending = []
    let spans
    try {
      spans = await this.#text.edit(inheritMarks(this.#sent, this.#spans, this.#stored), this.#stored)
    } catch (e) {
      if (e.kind === 'Interrupted') {
        this.#isStale = true // the next read shows whether the write was stored
        return
      }
      if (e.kind !== 'NotAllowed') throw e
      this.#revert()
      this.#editor.failed(e)
      return
    }
    this.#finishWrite(Boolean(spans))
    if (spans) this.#receive(spans)
    else this.#isStale = true
  }

  #finishWrite (isStored) {
    if (isStored) this.#stored = apply(this.#stored, this.#sent)
    else this.#pending = compose(this.#sent, this.#pending)
    this.#sent = []
  }

  /** Reverts the unsaved edits, which would otherwise appear to be saved. */
  #revert () {
    const inverse = invert(this.#stored, compose(this.#sent, this.#pending))
    this.#sent = []
    this.#pending = []
    if (this.#isStopped) return
    this.#editor.applyRemote(inverse)
    this.#editor.reverted?.()
  }

  /** Applies a version of the stored text to the editor. Returns false if the editor cannot be changed now. */
  #receive (spans) {
    const value = textOf(spans)
    if (this.#sent.length > 0) this.#finishWrite(includesEdit(value, this.#stored, this.#sent))
    if (value !== this.#stored && this.#isDeferred) {
      this.#isStale = true
      return false
    }
    const isFirst = !this.#spans
    this.#spans = spans
    if (value === this.#stored) return true
    const displayed = this.#displayed
    const change = isFirst ? fromChanges([{ from: 0, to: this.#stored.length, insert: value }]) : diff(this.#stored, value)
    const [pending, remote] = transform(this.#pending, change)
    this.#pending = pending
    this.#stored = value
    if (!this.#isStopped) this.#editor.applyRemote(joinReplacements(displayed, remote))
    return true
  }
}
