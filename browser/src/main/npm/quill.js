// An editor of Quill 2 whose text is one in a document, so that several people can write in it at once.

/**
 * Binds a text to an editor, whose contents it replaces. Pictures and other embeds cannot be part of
 * a text, so they are taken out.
 *
 * @param {import('./index.js').Text} text what collection.text(id, path) returns
 * @param {object} quill the editor; with the option history: { userOnly: true }, undo leaves alone what others typed
 * @param {(error: Error) => void} failed told of what cannot be read or stored; it is tried again with the next
 *   letter, but what this device may not write is taken back
 * @returns {() => void} ends it
 */
export function bindQuill (text, quill, failed = reportError) {
  const Delta = quill.constructor.import('delta')
  const plain = delta => delta.ops.map(op => op.insert).join('')
  // The contents of an editor end with a line break; a text may lack it until somebody types.
  const lacking = delta => plain(delta).endsWith('\n') ? new Delta() : new Delta().retain(delta.length()).insert('\n')
  const isEnabled = quill.isEnabled()
  let seen // what is stored, as it was told last
  let typed // what the editor has besides: it shows seen.compose(typed)
  let isTyped = false
  let isBusy = false
  let isOurs = false

  const change = work => {
    isOurs = true
    try { work() } finally { isOurs = false }
  }

  /** Takes over what others typed; the editor keeps its selection at the same letters. */
  const hear = spans => {
    const before = seen.compose(typed)
    const now = new Delta(spans)
    typed = isTyped ? seen.diff(now).transform(typed, true) : lacking(now)
    seen = now
    const news = before.diff(seen.compose(typed))
    if (news.ops.length > 0) change(() => quill.updateContents(news, 'api'))
  }

  /** Stores what was typed. If others were faster, it is moved to where it belongs in their text. */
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
        hear(spans ?? await text.spans())
      }
    } catch (e) {
      if (e.kind === 'NotAllowed') { // it would look as if it were saved
        isTyped = false
        hear(await text.spans().catch(() => seen.ops))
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
    if (seen) return isBusy || hear(spans) // who is busy hears of it with the answer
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
