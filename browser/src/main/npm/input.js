// Binds a text area or input to a text in a document, so that several users can edit the text at the same time.
import { reportFailure } from './error.js'
import { follow } from './text.js'

/**
 * Binds a collaborative text to a text area or input, and replaces the element's value.
 *
 * @param {import('./index.js').Text} text the result of collection.text(id, path)
 * @param {HTMLTextAreaElement | HTMLInputElement} input
 * @param {(error: Error) => void} failed receives read and write errors. A failed write is retried with the next
 *   keystroke, but an edit that this device is not allowed to write is reverted.
 * @returns {() => void} a function that removes the binding
 */
export function bindInput (text, input, failed = reportFailure) {
  let seen = input.value = '' // the version of the text that the user is editing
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
        if (isComposing) return // the end of the composition calls sync again
        isStale = false
        const typed = input.value
        const { text: now, changes } = await text.mergeChanges(seen, typed)
        if (input.value === typed && !isComposing) show(now, changes)
        else [seen, isStale] = [typed, true] // the user has typed more into the same text in the meantime
      }
    } catch (e) {
      isRefused = e.kind === 'NotAllowed' && input.value !== seen
      failed(e)
    } finally {
      isBusy = false
    }
    if (isRefused) { // reverts the edit, which would otherwise appear to be saved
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
