// Preserves the value and the selection of a text area or input when its form is reset. React resets a form after each
// action, and a browser sends no input event for a reset.

export class FormResetGuard {
  #input
  #targets
  #saved // the state of the element before a reset, until the state is restored

  constructor (input) {
    this.#input = input
    // A reset event does not leave a shadow tree, and the element may be added to a form later.
    this.#targets = [input.getRootNode(), input.ownerDocument]
    for (const target of this.#targets) target.addEventListener('reset', this.#onReset, true)
  }

  stop () {
    for (const target of this.#targets) target.removeEventListener('reset', this.#onReset, true)
    this.restore()
  }

  #onReset = event => {
    const input = this.#input
    if (event.target !== input.form) return
    this.#saved ??= { event, defaultValue: input.defaultValue }
    if (this.#saved.event === event) this.acceptEdit()
    input.defaultValue = input.value
    // The default value is not sufficient, because React overwrites the default value when React renders the element.
    // The microtask follows a call of reset(), but only the timer follows a click on a reset button.
    queueMicrotask(() => this.restore())
    setTimeout(() => this.restore())
  }

  /** Makes a pending restoration preserve the current value and selection. */
  acceptEdit () {
    if (!this.#saved) return
    const { value, selectionStart, selectionEnd, selectionDirection, scrollTop, scrollLeft } = this.#input
    Object.assign(this.#saved, { value, selection: [selectionStart, selectionEnd, selectionDirection], scroll: { scrollTop, scrollLeft } })
  }

  /** Restores the element if a reset has finished since the last call. */
  restore () {
    if (!this.#saved || this.#saved.event.eventPhase !== Event.NONE) return
    const { defaultValue, value, selection, scroll } = this.#saved
    this.#saved = undefined
    Object.assign(this.#input, { defaultValue, value })
    if (selection[0] !== null) this.#input.setSelectionRange(...selection)
    Object.assign(this.#input, scroll)
  }
}
