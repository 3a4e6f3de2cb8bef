// Binds a Quill 2 editor to a text in a document, so that several users can edit the text at the same time.
import { trackSync } from './binding.js'
import { PleachError, reportFailure } from './error.js'
import { isSameText, textOf } from './text.js'

/** The last binding of each editor. */
const bindings = new WeakMap()

const isEmbed = op => typeof op.insert === 'object'

function embedError (embeds) {
  const types = [...new Set(embeds.flatMap(op => Object.keys(op.insert)))].join(', ')
  return new PleachError('InvalidArgument',
    `embedded content (${types}) was removed, because a text stores only characters and formats: store files with putAttachment, and disable embeds with Quill's option 'formats'`)
}

class QuillBinding {
  #quill
  #Delta
  #text
  #failed
  #stopObserving // undefined while the binding is stopped
  #stoppedAt // the editor's contents and the expected contents when the binding was stopped
  #wasEnabled
  #seen // the stored text, as last received; undefined until the first read
  #sent // the edits of the running write
  #typed // the later unsaved edits
  #isTyped = false
  #isBusy = false
  #isUpdating = false

  constructor (quill) {
    this.#quill = quill
    this.#Delta = quill.constructor.import('delta')
    this.#sent = new this.#Delta()
  }

  /** Returns the editor's previous binding, with its unsaved edits, if the text and the contents are unchanged. */
  static of (quill, text) {
    const previous = bindings.get(quill)
    if (previous && isSameText(previous.#text, text)) {
      previous.#stop()
      if (previous.#stoppedAt?.contents.diff(quill.getContents()).ops.length === 0) return previous
    }
    bindings.set(quill, new QuillBinding(quill))
    return bindings.get(quill)
  }

  /** Starts or resumes the binding. Returns a function that stops the binding, unless the binding was resumed again. */
  start (text, failed) {
    if (!this.#isTyped && !this.#isBusy) this.#text = text // a new object would let refused edits recreate a deleted document
    this.#failed = failed
    if (!this.#seen) {
      this.#wasEnabled = this.#quill.isEnabled()
      this.#quill.disable()
    }
    const stopObserving = this.#stopObserving = this.#text.observe((_, spans) => {
      if (!this.#seen) this.#load(spans)
      else if (!this.#isBusy) this.#applyRemote(spans) // a running write receives the change with its result
    }, failed)
    if (this.#stoppedAt) this.#updateEditor(this.#stoppedAt.expected.diff(this.#expected))
    this.#quill.on('text-change', this.#onChange)
    this.#quill.on('editor-change', this.#onSilentChange)
    return () => { if (this.#stopObserving === stopObserving) this.#stop() }
  }

  #stop () {
    if (!this.#stopObserving) return
    this.#stopObserving()
    this.#stopObserving = undefined
    this.#quill.off('text-change', this.#onChange)
    this.#quill.off('editor-change', this.#onSilentChange)
    if (this.#seen) this.#stoppedAt = { contents: this.#quill.getContents(), expected: this.#expected }
    else this.#quill.enable(this.#wasEnabled)
  }

  /** The contents that the editor displays while the binding runs. */
  get #expected () { return this.#seen.compose(this.#sent).compose(this.#typed) }

  /** The contents of an editor end with a line break. The stored text may lack the line break until a user types. */
  #finalLineBreak (contents) {
    const delta = new this.#Delta()
    return textOf(contents.ops).endsWith('\n') ? delta : delta.retain(contents.length()).insert('\n')
  }

  #load (spans) {
    const seen = new this.#Delta(spans)
    this.#typed = this.#finalLineBreak(seen)
    this.#quill.setContents(seen.compose(this.#typed), 'api')
    this.#seen = seen
    this.#quill.history?.clear()
    this.#quill.enable(this.#wasEnabled)
  }

  /** Changes the editor without storing the change. After a stop, the editor may display another text. */
  #updateEditor (delta) {
    if (!this.#stopObserving || delta.ops.length === 0) return
    this.#isUpdating = true
    try { this.#quill.updateContents(delta, 'api') } finally { this.#isUpdating = false }
  }

  /** Applies the edits of other users. The editor's selection stays on the same characters. */
  #applyRemote (spans) {
    const before = this.#expected
    const now = new this.#Delta(spans)
    this.#typed = this.#isTyped ? this.#seen.diff(now).transform(this.#typed, true) : this.#finalLineBreak(now)
    this.#seen = now
    this.#updateEditor(before.diff(this.#expected))
  }

  #onChange = delta => {
    if (this.#isUpdating || !this.#seen) return
    this.#typed = this.#typed.compose(delta)
    const embeds = delta.ops.filter(isEmbed)
    if (embeds.length > 0) {
      const removal = new this.#Delta(delta.ops.filter(op => !op.delete).map(op =>
        isEmbed(op) ? { delete: 1 } : { retain: op.retain ?? op.insert.length }))
      this.#typed = this.#typed.compose(removal)
      this.#updateEditor(removal)
    }
    this.#isTyped = true
    if (!this.#isBusy) trackSync(this.#sync())
    if (embeds.length > 0) this.#failed(embedError(embeds))
  }

  /** Stores a silent insertion or deletion, which sends no `text-change` but moves the positions of later edits. */
  #onSilentChange = (type, delta, _, source) => {
    if (type === 'text-change' && source === 'silent' && delta.ops.some(op => !op.retain)) this.#onChange(delta)
  }

  /** Stores the local edits. If other users changed the text first, the edits are rebased onto their text. */
  async #sync () {
    this.#isBusy = true
    try {
      while (this.#isTyped) await this.#write()
    } catch (e) {
      if (e.kind === 'NotAllowed') { // reverts the edit, which would otherwise appear to be saved
        this.#isTyped = false
        this.#applyRemote(await this.#text.spans().catch(() => this.#seen.ops))
      }
      this.#failed(e)
    } finally {
      this.#isBusy = false
    }
  }

  async #write () {
    this.#sent = this.#typed
    this.#typed = new this.#Delta()
    this.#isTyped = false
    let spans = null
    try {
      spans = await this.#text.edit(this.#sent.ops, textOf(this.#seen.ops))
    } finally {
      if (spans) this.#seen = this.#seen.compose(this.#sent)
      else [this.#typed, this.#isTyped] = [this.#sent.compose(this.#typed), true]
      this.#sent = new this.#Delta()
    }
    this.#applyRemote(spans ?? await this.#text.spans())
  }
}

/** Binds a collaborative text to an editor. See quill.d.ts. */
export function bindQuill (text, quill, failed = reportFailure) {
  return QuillBinding.of(quill, text).start(text, failed)
}
