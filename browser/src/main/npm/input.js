// A text area or input whose text is one in a document, so that several people can write in it at once.
import { follow } from './text.js'

/**
 * Binds a text to a text area or input, whose value it replaces.
 *
 * @param {import('./index.js').Text} text what collection.text(id, path) returns
 * @param {HTMLTextAreaElement | HTMLInputElement} input
 * @param {(error: Error) => void} failed told of what cannot be read or stored; it is tried again with the next
 *   letter, but what this device may not write is taken back
 * @returns {() => void} ends it
 */
export function bindInput (text, input, failed = reportError) {
  let seen = input.value = '' // the text that the person changes
  let isStale = false
  let isBusy = false
  let isComposing = false

  const show = (now, changes) => {
    const places = [input.selectionStart, input.selectionEnd].map(at => follow(at, changes))
    if (input.value !== now) {
      input.value = now
      input.setSelectionRange(...places)
    }
    seen = now
  }

  const sync = async () => {
    isStale = true
    if (isBusy) return
    isBusy = true
    let isRefused = false
    try {
      while (isStale) {
        if (isComposing) return // its end calls again
        isStale = false
        const typed = input.value
        const { text: now, changes } = await text.mergeChanges(seen, typed)
        if (input.value === typed && !isComposing) show(now, changes)
        else [seen, isStale] = [typed, true] // more was typed meanwhile, over the same text
      }
    } catch (e) {
      isRefused = e.kind === 'NotAllowed' && input.value !== seen
      failed(e)
    } finally {
      isBusy = false
    }
    if (isRefused) { // it would look as if it were saved
      input.value = seen
      sync()
    }
  }

  const onInput = event => {
    isComposing = event.isComposing && event.type !== 'compositionend'
    sync()
  }

  const stop = text.observe(sync, failed)
  for (const type of ['input', 'compositionend']) input.addEventListener(type, onInput)
  return () => {
    stop()
    for (const type of ['input', 'compositionend']) input.removeEventListener(type, onInput)
  }
}
