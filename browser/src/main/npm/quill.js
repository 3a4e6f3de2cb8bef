// Binds a Quill 2 editor to a text in a document, so that several users can edit the text at the same time.
import { TextBinding } from './binding.js'
import { compose, normalize } from './delta.js'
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

const hasFinalLineBreak = spans => Boolean(spans.at(-1)?.insert.endsWith('\n'))

/** The contents of an editor end with a line break. The stored text may lack the line break until a user types. */
const finalLineBreak = spans => hasFinalLineBreak(spans) ? [] : normalize([{ retain: textOf(spans).length }, { insert: '\n' }])

class QuillBinding {
  #quill
  #Delta
  #text
  #failed
  #binding
  #editor // the callbacks of the current start; undefined while the binding is stopped
  #stoppedAt // the editor's contents when the binding was stopped
  #wasEnabled
  #isLoaded = false
  #isUpdating = false

  constructor (quill) {
    this.#quill = quill
    this.#Delta = quill.constructor.import('delta')
  }

  /** Returns the editor's previous binding, with its unsaved edits, if the text and the contents are unchanged. */
  static of (quill, text) {
    const previous = bindings.get(quill)
    if (previous && isSameText(previous.#text, text)) {
      previous.#stop()
      if (previous.#stoppedAt?.diff(quill.getContents()).ops.length === 0) return previous
    }
    bindings.set(quill, new QuillBinding(quill))
    return bindings.get(quill)
  }

  /** Starts or resumes the binding. Returns a function that stops the binding, unless the binding was resumed again. */
  start (text, failed) {
    this.#text = text
    this.#failed = failed
    if (!this.#isLoaded) {
      this.#wasEnabled = this.#quill.isEnabled()
      this.#quill.disable()
    }
    const editor = this.#editor = {
      value: this.#binding?.displayed ?? [],
      applyRemote: (delta, before) => this.#applyRemote(delta, before),
      loaded: () => this.#load(),
      failed
    }
    this.#binding = TextBinding.bind(this, text, editor)
    this.#quill.on('text-change', this.#onChange)
    this.#quill.on('editor-change', this.#onSilentChange)
    return () => { if (this.#editor === editor) this.#stop() }
  }

  #stop () {
    if (!this.#editor) return
    this.#editor = undefined
    this.#binding.stop()
    this.#quill.off('text-change', this.#onChange)
    this.#quill.off('editor-change', this.#onSilentChange)
    if (this.#isLoaded) this.#stoppedAt = this.#quill.getContents()
    else this.#quill.enable(this.#wasEnabled)
  }

  #contentsOf (spans) { return new this.#Delta(compose(spans, finalLineBreak(spans))) }

  #load () {
    this.#quill.setContents(this.#contentsOf(this.#binding.displayed), 'api')
    this.#isLoaded = true
    this.#quill.history?.clear()
    this.#quill.enable(this.#wasEnabled)
  }

  /** Changes the editor without storing the change. */
  #updateEditor (delta) {
    if (delta.ops.length === 0) return
    this.#isUpdating = true
    try { this.#quill.updateContents(delta, 'api') } finally { this.#isUpdating = false }
  }

  /** Applies the edits of other users. The editor keeps its final line break if the text gains or loses one. */
  #applyRemote (delta, before) {
    if (!this.#isLoaded) return
    const after = this.#binding.displayed
    const hasSameEnd = hasFinalLineBreak(before) === hasFinalLineBreak(after)
    this.#updateEditor(hasSameEnd ? new this.#Delta(delta) : this.#contentsOf(before).diff(this.#contentsOf(after)))
  }

  #onChange = delta => {
    if (this.#isUpdating || !this.#isLoaded) return
    const embeds = delta.ops.filter(isEmbed)
    if (embeds.length > 0) {
      this.#updateEditor(new this.#Delta(delta.ops.filter(op => !op.delete).map(op =>
        isEmbed(op) ? { delete: 1 } : { retain: op.retain ?? op.insert.length })))
    }
    this.#binding.edit(compose(finalLineBreak(this.#binding.displayed), delta.ops.filter(op => !isEmbed(op))))
    if (embeds.length > 0) this.#failed(embedError(embeds))
  }

  /** Stores a silent insertion or deletion, which sends no `text-change` but moves the positions of later edits. */
  #onSilentChange = (type, delta, _, source) => {
    if (type === 'text-change' && source === 'silent' && delta.ops.some(op => !op.retain)) this.#onChange(delta)
  }
}

/** Binds a collaborative text to an editor. See quill.d.ts. */
export function bindQuill (text, quill, failed = reportFailure) {
  return QuillBinding.of(quill, text).start(text, failed)
}
