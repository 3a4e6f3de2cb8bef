// The undo history of an editor. Browsers clear their own history when a script changes the value.
import { compose, invert, transform } from './delta.js'

const STEPS_MAX = 200

/** Rebases a stack of deltas, whose last delta applies to the current text. Removes deltas that become empty. */
function rebase (stack, remote) {
  for (let i = stack.length - 1; i >= 0; i--) [stack[i], remote] = transform(stack[i], remote, { prefersRemoteMarks: true })
  return stack.filter(delta => delta.length > 0)
}

/** Records only local edits, so that undo preserves the edits of other users. */
export class EditHistory {
  #undo = []
  #redo = []
  #invert

  /** A rich text editor passes `invertOnSpans`, and then passes spans as each `text`. */
  constructor (invertDelta = invert) { this.#invert = invertDelta }

  get canUndo () { return this.#undo.length > 0 }
  get canRedo () { return this.#redo.length > 0 }

  #moveStep (from, to, text) {
    const delta = from.pop()
    if (delta) to.push(this.#invert(text, delta))
    return delta
  }

  /** Records a local edit of `text`. If `isContinuation` is set, the edit becomes a part of the previous step. */
  record (text, delta, isContinuation) {
    const step = compose(this.#invert(text, delta), (isContinuation && this.#undo.pop()) || [])
    if (step.length > 0) this.#undo.push(step)
    if (this.#undo.length > STEPS_MAX) this.#undo.shift()
    this.#redo = []
  }

  /** Adjusts all steps to a remote edit. */
  map (delta) {
    this.#undo = rebase(this.#undo, delta)
    this.#redo = rebase(this.#redo, delta)
  }

  /** Returns the delta that undoes the last step in `text`, or undefined if there is no step. */
  undo (text) { return this.#moveStep(this.#undo, this.#redo, text) }

  /** Returns the delta that repeats the last undone step in `text`, or undefined if there is no step. */
  redo (text) { return this.#moveStep(this.#redo, this.#undo, text) }
}
