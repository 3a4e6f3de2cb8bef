// Binds a Quill 2 editor to a text in a document, so that several users can edit the text at the same time.
import { TextBinding } from './binding.js'
import { compose, fromChanges, isEqual, lengthOf, normalize } from './delta.js'
import { splitsPair } from './diff.js'
import { PleachError, reportFailure } from './error.js'
import { diffSpans } from './spans.js'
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

const withFinalLineBreak = spans => compose(spans, finalLineBreak(spans))
const hasCarriageReturn = spans => spans.some(span => span.insert.includes('\r'))

/** Returns the spans that Quill displays for a text. Quill turns CR LF and CR into LF. */
function contentsOf (spans) {
  const lines = withFinalLineBreak(spans)
  const omissions = [...textOf(lines).matchAll(/\r\n/g)].map(({ index }) => ({ from: index, to: index + 1, insert: '' }))
  return compose(lines, fromChanges(omissions)).map(span => ({ ...span, insert: span.insert.replaceAll('\r', '\n') }))
}

/** Converts an edit of `contentsOf(spans)` to an edit of `withFinalLineBreak(spans)`. */
function withStoredLengths (spans, ops) {
  if (!hasCarriageReturn(spans)) return ops
  const value = textOf(withFinalLineBreak(spans))
  let at = 0
  return ops.map(op => {
    if (op.insert) return op
    const from = at
    for (let count = lengthOf(op); count > 0; count--) at += value.startsWith('\r\n', at) ? 2 : 1
    return { ...op, [op.retain ? 'retain' : 'delete']: at - from }
  })
}

/** Returns true if an edit starts or ends inside a surrogate pair. The engine refuses such an edit. */
function splitsCharacter (spans, delta) {
  const value = textOf(spans)
  let at = 0
  return delta.some(op => splitsPair(value, at += op.retain ?? op.delete ?? 0))
}

/** Gives each surrogate pair the formats of its first half, and replaces unpaired surrogates. */
function withWholeCharacters (spans) {
  const value = textOf(spans).toWellFormed()
  const boundary = index => splitsPair(value, index) ? index + 1 : index
  let at = 0
  return normalize(spans.map(span => ({ ...span, insert: value.slice(boundary(at), boundary(at += lengthOf(span))) })))
}

class QuillBinding {
  #quill
  #Delta
  #text
  #failed
  #binding
  #editor // the callbacks of the current start; undefined while the binding is stopped
  #contents // the editor's contents that correspond to the spans of the binding
  #stoppedAt // the editor's contents when the binding was stopped
  #wasEnabled
  #isLoaded = false
  #isUpdating = false

  constructor (quill) {
    this.#quill = quill
    this.#Delta = quill.constructor.import('delta')
  }

  /** Stops the editor's previous binding. Returns that binding, with its unsaved edits, if the text and the contents are unchanged. */
  static of (quill, text) {
    const previous = bindings.get(quill)
    if (previous) {
      previous.#stop()
      if (isSameText(previous.#text, text) && previous.#stoppedAt?.diff(quill.getContents()).ops.length === 0) return previous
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
      isComposing: () => this.#quill.composition?.isComposing,
      failed
    }
    this.#binding = TextBinding.bind(this, text, editor)
    this.#quill.on('text-change', this.#onChange)
    this.#quill.on('editor-change', this.#onEditorChange)
    this.#quill.on('composition-end', this.#onCompositionEnd)
    return () => { if (this.#editor === editor) this.#stop() }
  }

  #stop () {
    if (!this.#editor) return
    this.#editor = undefined
    this.#binding.stop()
    this.#quill.off('text-change', this.#onChange)
    this.#quill.off('editor-change', this.#onEditorChange)
    this.#quill.off('composition-end', this.#onCompositionEnd)
    if (this.#isLoaded) this.#stoppedAt = this.#quill.getContents()
    else this.#quill.enable(this.#wasEnabled)
  }

  #contentsOf (spans) { return new this.#Delta(contentsOf(spans)) }

  #load () {
    this.#updateEditor(expected => this.#quill.setContents(expected, 'api'))
    this.#isLoaded = true
    this.#quill.history?.clear()
    this.#quill.enable(this.#wasEnabled)
  }

  /**
   * Runs a change that is not stored, and then makes the editor display the characters of the binding. The insertions
   * and deletions of listeners are thereby reverted, because every editor would store the same reaction.
   */
  #updateEditor (change) {
    const quill = this.#quill
    const expected = this.#contentsOf(this.#binding.displayed)
    const hasExpectedText = () => textOf(quill.getContents().ops) === textOf(expected.ops)
    this.#isUpdating = true
    try {
      change?.(expected)
      if (this.#editor && !hasExpectedText()) quill.updateContents(quill.getContents().diff(expected), 'silent')
    } finally {
      this.#isUpdating = false
      this.#contents = hasExpectedText() ? quill.getContents() : expected // the next edit stores a remaining difference
    }
  }

  /** Applies the edits of other users. The editor keeps its final line break if the text gains or loses one. */
  #applyRemote (delta, before) {
    if (!this.#isLoaded) return
    const after = this.#binding.displayed
    const hasSamePositions = hasFinalLineBreak(before) === hasFinalLineBreak(after) && ![before, after].some(hasCarriageReturn)
    this.#updateEditor(expected =>
      this.#quill.updateContents(hasSamePositions ? new this.#Delta(delta) : this.#contentsOf(before).diff(expected), 'api'))
  }

  /**
   * Stores the changes since `contents`. If an earlier listener edits, the event of that edit arrives before the event
   * of its cause, so the contents are compared. A silent format, such as syntax highlighting, is not stored.
   */
  #onChange = (change, previous, source) => {
    if (this.#isUpdating || !this.#isLoaded) return
    const [before, after] = [this.#contents, this.#quill.getContents()]
    if (isEqual(before.ops, after.ops)) return
    this.#contents = after
    if (!isEqual(before.ops, previous.ops)) this.#store(before.diff(after).ops)
    else if (source !== 'silent' || change.ops.some(op => !op.retain)) this.#store(change.ops)
  }

  #store (ops) {
    const spans = this.#binding.displayed
    const embeds = ops.filter(isEmbed)
    const delta = compose(finalLineBreak(spans), withStoredLengths(spans, ops.filter(op => !isEmbed(op))))
    const isSplit = splitsCharacter(spans, delta)
    this.#binding.edit(isSplit ? diffSpans(spans, withWholeCharacters(compose(spans, delta))) : delta)
    if (embeds.length > 0) {
      const removal = ops.filter(op => !op.delete).map(op => isEmbed(op) ? { delete: 1 } : { retain: lengthOf(op) })
      this.#updateEditor(() => this.#quill.updateContents(new this.#Delta(removal), 'api'))
      this.#failed(embedError(embeds))
    } else if (isSplit || hasCarriageReturn(spans)) this.#updateEditor() // the edit may have left a surrogate, or joined a CR and an LF
  }

  /** This event precedes `text-change`, and also reports silent changes. Listeners of `text-change` may replace an embed. */
  #onEditorChange = (type, change, previous, source) => {
    if (type === 'text-change' && (source === 'silent' || !change.ops.some(isEmbed))) this.#onChange(change, previous, source)
  }

  #onCompositionEnd = () => this.#binding.edit([])
}

/** Binds a collaborative text to an editor. See quill.d.ts. */
export function bindQuill (text, quill, failed = reportFailure) {
  return QuillBinding.of(quill, text).start(text, failed)
}
