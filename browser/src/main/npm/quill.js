// Binds a Quill 2 editor to a text in a document, so that several users can edit the text at the same time.
import { reportFailure } from './error.js'

/**
 * Binds a collaborative text to an editor, and replaces the editor's contents. Images and other embeds cannot be part
 * of a text, so they are removed.
 *
 * @param {import('./index.js').Text} text the result of collection.text(id, path)
 * @param {object} quill the editor. With the option history: { userOnly: true }, undo does not revert the edits of
 *   other users.
 * @param {(error: Error) => void} failed receives read and write errors. A failed write is retried with the next
 *   keystroke, but an edit that this device is not allowed to write is reverted.
 * @returns {() => void} a function that removes the binding
 */
export function bindQuill (text, quill, failed = reportFailure) {
  const Delta = quill.constructor.import('delta')
  const plain = delta => delta.ops.map(op => op.insert).join('')
  // The contents of an editor end with a line break. The stored text may lack it until a user types.
  const lacking = delta => plain(delta).endsWith('\n') ? new Delta() : new Delta().retain(delta.length()).insert('\n')
  const isEnabled = quill.isEnabled()
  let seen // the stored text, as last received
  let typed // the unsaved edits: the editor displays seen.compose(typed)
  let isTyped = false
  let isBusy = false
  let isOurs = false

  const change = work => {
    isOurs = true
    try { work() } finally { isOurs = false }
  }

  /** Applies the edits of other users. The editor's selection stays on the same characters. */
  const applyRemote = spans => {
    const before = seen.compose(typed)
    const now = new Delta(spans)
    typed = isTyped ? seen.diff(now).transform(typed, true) : lacking(now)
    seen = now
    const changes = before.diff(seen.compose(typed))
    if (changes.ops.length > 0) change(() => quill.updateContents(changes, 'api'))
  }

  /** Stores the local edits. If other users changed the text first, the edits are rebased onto their text. */
  const send = async () => {
    if (isBusy) return
    isBusy = true
    try {
      while (isTyped) {
        const sent = typed
        typed = new Delta()
        isTyped = false
        let spans = null
        try {
          spans = await text.edit(sent.ops, plain(seen))
        } finally {
          if (spans) seen = seen.compose(sent)
          else [typed, isTyped] = [sent.compose(typed), true]
        }
        applyRemote(spans ?? await text.spans())
      }
    } catch (e) {
      if (e.kind === 'NotAllowed') { // reverts the edit, which would otherwise appear to be saved
        isTyped = false
        applyRemote(await text.spans().catch(() => seen.ops))
      }
      failed(e)
    } finally {
      isBusy = false
    }
  }

  const onChange = delta => {
    if (isOurs) return
    typed = typed.compose(delta)
    if (delta.ops.some(op => typeof op.insert === 'object')) {
      const without = new Delta(delta.ops.filter(op => !op.delete).map(op =>
        typeof op.insert === 'object' ? { delete: 1 } : { retain: op.retain ?? op.insert.length }))
      typed = typed.compose(without)
      change(() => quill.updateContents(without, 'api'))
    }
    isTyped = true
    send()
  }

  quill.disable()
  const stop = text.observe((_, spans) => {
    if (seen) return isBusy || applyRemote(spans) // a running send receives the change with its result
    seen = new Delta(spans)
    typed = lacking(seen)
    quill.setContents(seen.compose(typed), 'api')
    quill.history?.clear()
    quill.enable(isEnabled)
    quill.on('text-change', onChange)
  }, failed)
  return () => {
    stop()
    quill.off('text-change', onChange)
  }
}
