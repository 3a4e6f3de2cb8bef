// Binds a text area or input to a text in a document, so that several users can edit the text at the same time.
import { TextBinding } from './binding.js'
import { CursorTracker, cursorOptionsOf } from './cursors.js'
import { apply, fromChanges, invert, mapPosition, mapSelection, toChanges } from './delta.js'
import { diff, findReplacement, joinReplacements } from './diff.js'
import { reportFailure } from './error.js'
import { EditHistory } from './history.js'
import { ANY, FLAG, FUNCTION, optionsOf } from './options.js'
import { FormResetGuard } from './reset.js'
import { observeValue } from './setter.js'
import { isSameText } from './text.js'

/** The last binding of each element. */
const bindings = new WeakMap()

/**
 * The value of the attribute `readonly` while a binding waits for the document. An application that makes the element
 * read-only replaces the value, and the element then stays read-only.
 */
const WAITING = 'waiting'

/** The input types that change the text at the caret. Consecutive edits of one such type are undone together. */
const TYPING = /^(insertText|insertCompositionText|deleteContent(Backward|Forward))$/

/** Returns the input type of a keyboard shortcut for undo or redo, or undefined for any other key. */
function shortcutOf ({ key = '', code, ctrlKey, metaKey, altKey, shiftKey }) {
  if (altKey || !(ctrlKey || metaKey)) return undefined
  const name = /^[ -~]$/.test(key) ? `Key${key.toUpperCase()}` : code // other alphabets use the position of the key
  if (name === 'KeyZ') return shiftKey ? 'historyRedo' : 'historyUndo'
  return name === 'KeyY' && ctrlKey && !shiftKey ? 'historyRedo' : undefined
}

/** Returns the delta that deletes the characters which an element omits, such as line breaks in a single-line input. */
function omissionsOf (value, displayed) {
  const changes = []
  for (let at = 0; value.length - changes.length > displayed.length && at < value.length; at++) {
    const character = value[at] === '\r' && value[at + 1] !== '\n' ? '\n' : value[at]
    if (character !== displayed[at - changes.length]) changes.push({ from: at, to: at + 1, insert: '' })
  }
  return fromChanges(changes)
}

class InputBinding {
  #text
  #input
  #binding
  #resetGuard
  #tracker
  #onCursors
  #storesScriptValues
  #history = new EditHistory()
  #value = '' // the text including the unsaved edits; all positions in this class refer to this string
  #displayed = '' // the last known value of the element
  #omissions = []
  #lastEdit
  #editStart
  #stopObservingValue
  #scriptTimer // set while the value may have a change of a script that is not stored yet
  #isAfterInput = false // true while other listeners of an input event may still change the value
  #isComposing = false
  #wasFocused = false
  #isStopped = false

  constructor (text, input, { cursors, onCursors, storeScriptValues, failed }) {
    this.#text = text
    this.#input = input
    this.#onCursors = onCursors
    this.#storesScriptValues = storeScriptValues
    if (!this.#resume(bindings.get(input))) input.value = ''
    bindings.set(input, this)
    this.#resetGuard = new FormResetGuard(input)
    if (storeScriptValues) this.#stopObservingValue = observeValue(input, () => this.#scheduleScriptEdit())
    this.#binding = TextBinding.bind(input, text, {
      value: this.#value,
      waiting: () => { if (!input.readOnly) input.setAttribute('readonly', WAITING) },
      loaded: () => {
        this.#stopWaiting()
        this.#storeScriptEdit()
      },
      readInput: () => this.#storeScriptEdit(),
      applyRemote: delta => this.#applyRemote(delta),
      synced: () => this.#tracker?.refresh(),
      reverted: () => { this.#history = new EditHistory() },
      isComposing: () => this.#isComposing,
      failed
    })
    this.#tracker = cursors && new CursorTracker(text, cursors, {
      isSynced: () => this.#binding.isSynced,
      selection: () => {
        this.#wasFocused ||= this.#hasFocus
        return this.#wasFocused ? this.#selection : undefined
      },
      render: () => this.#notifyCursors(),
      failed
    })
    for (const [target, type] of this.#events) target.addEventListener(type, this.#onEvent)
  }

  /** Stops the element's previous binding. Returns true if the element can keep its value and selection. */
  #resume (previous) {
    previous?.stop()
    if (!previous || !isSameText(previous.#text, this.#text)) return false
    if (previous.#displayed !== this.#input.value.toWellFormed()) return false
    this.#value = previous.#value
    this.#history = previous.#history
    this.#lastEdit = previous.#lastEdit
    this.#displayed = previous.#displayed
    this.#omissions = previous.#omissions
    return true
  }

  stop () {
    if (this.#isStopped) return
    this.#isStopped = true
    clearTimeout(this.#scriptTimer)
    this.#stopObservingValue?.()
    this.#stopWaiting()
    this.#resetGuard.stop()
    for (const [target, type] of this.#events) target.removeEventListener(type, this.#onEvent)
    this.#tracker?.stop()
    this.#binding.stop()
  }

  #stopWaiting () { if (this.#input.getAttribute('readonly') === WAITING) this.#input.readOnly = false }

  get #events () {
    const events = ['keydown', 'beforeinput', 'input', 'compositionend', 'focus'].map(type => [this.#input, type])
    return this.#tracker ? [...events, [this.#input, 'selectionchange'], [this.#input.ownerDocument, 'selectionchange']] : events
  }

  get #hasFocus () { return this.#input.getRootNode().activeElement === this.#input }

  get #selection () {
    const { selectionStart, selectionEnd, selectionDirection } = this.#input
    const [start, end] = [selectionStart, selectionEnd].map(at => this.#positionOf(at ?? 0))
    return selectionDirection === 'backward' ? { anchor: end, head: start } : { anchor: start, head: end }
  }

  /** Converts a position in the element to a position in the text. */
  #positionOf (at, isAfterOmission) { return mapPosition(at, invert(this.#value, this.#omissions), isAfterOmission) }

  #onEvent = event => {
    if (event.type !== 'input') this.#resetGuard.restore()
    if (event.type === 'keydown' || event.type === 'beforeinput') this.#finishScriptEdit()
    if (event.type === 'keydown') this.#onCommand(event, shortcutOf(event))
    else if (event.type === 'beforeinput') {
      this.#editStart = this.#input.selectionStart
      this.#onCommand(event, event.inputType)
    } else if (event.type === 'input' || event.type === 'compositionend') this.#onInput(event)
    else if (this.#tracker && this.#hasFocus) this.#tracker.refresh()
  }

  #onInput ({ inputType = '', isComposing = false }) {
    this.#isComposing = isComposing
    const delta = this.#readEdit(inputType)
    this.#editStart = undefined
    if (delta.length > 0) {
      const [{ from, to, insert }] = toChanges(delta)
      const last = this.#lastEdit
      const isAdjacent = last?.inputType === inputType && from <= last.end && last.end <= to
      const startsWord = /\S/.test(insert) && /\s/.test(this.#value.charAt(from - 1)) && !(isComposing && from < to)
      this.#history.record(this.#value, delta, TYPING.test(inputType) && isAdjacent && !startsWord)
      this.#lastEdit = { inputType, end: from + insert.length }
      this.#update(delta)
      this.#isAfterInput = true
      this.#scheduleScriptEdit()
    }
    this.#binding.edit(delta)
    this.#notifyCursors()
  }

  /** Uses a timer, because a microtask would precede the other listeners of an input event. */
  #scheduleScriptEdit () { this.#scriptTimer ??= setTimeout(() => this.#finishScriptEdit()) }

  #finishScriptEdit () {
    clearTimeout(this.#scriptTimer)
    this.#scriptTimer = undefined
    this.#storeScriptEdit()
    this.#isAfterInput = false
  }

  /**
   * Stores a change that a script has made without an input event. If a listener, such as an input mask, has corrected the
   * user's last edit, both changes are one undo step. Other changes need the option `storeScriptValues`, because a framework
   * may assign its outdated state in each render. A value that was set before the loading is stored only in an empty text.
   */
  #storeScriptEdit () {
    if (!this.#isAfterInput && !(this.#storesScriptValues && this.#binding.isLoaded)) return
    this.#resetGuard.restore()
    const delta = this.#readEdit('')
    if (delta.length === 0) return
    this.#history.record(this.#value, delta, this.#isAfterInput)
    this.#lastEdit = this.#isAfterInput && this.#lastEdit ? { ...this.#lastEdit, end: mapPosition(this.#lastEdit.end, delta, true) } : undefined
    this.#update(delta)
    this.#binding.edit(delta)
    this.#notifyCursors()
  }

  /** Returns the user's edit. The selection determines which of several equal characters was typed or deleted. */
  #readEdit (inputType) {
    const [before, after] = [this.#displayed, this.#input.value.toWellFormed()]
    if (before === after) return []
    const caret = this.#input.selectionEnd
    const isAtCaret = caret !== null && (TYPING.test(inputType) || /LineBreak|Paste|Cut|deleteWord/.test(inputType))
    const start = Math.min(this.#editStart ?? caret, caret - Math.max(0, after.length - before.length))
    const changes = isAtCaret
      ? [findReplacement(before, after, start, caret)]
      : toChanges(joinReplacements(before, diff(before, after)))
    // A deletion keeps the omitted characters before its start, except for the CR of a deleted LF.
    return fromChanges(changes.map(({ from, to, insert }) =>
      ({ from: this.#positionOf(from, from < to && before[from] !== '\n'), to: this.#positionOf(to), insert })))
  }

  #onCommand (event, inputType) {
    if (inputType !== 'historyUndo' && inputType !== 'historyRedo') return
    if (event.defaultPrevented || this.#isComposing || this.#input.readOnly) return
    event.preventDefault()
    const step = inputType === 'historyUndo' ? this.#history.undo(this.#value) : this.#history.redo(this.#value)
    if (!step) return
    const { delta } = step
    const caret = mapPosition(toChanges(delta).at(-1).to, delta, true)
    this.#lastEdit = undefined
    this.#display(delta, { anchor: caret, head: caret })
    this.#binding.edit(delta)
    const { InputEvent } = this.#input.ownerDocument.defaultView
    this.#input.dispatchEvent(new InputEvent('input', { inputType, bubbles: true, composed: true }))
  }

  #applyRemote (delta) {
    this.#resetGuard.restore()
    this.#isComposing = false // a forbidden edit is also reverted during a composition, and the new value ends the composition
    this.#history.map(delta)
    if (this.#lastEdit) this.#lastEdit.end = mapPosition(this.#lastEdit.end, delta)
    this.#display(delta, mapSelection(this.#selection, delta))
    this.#notifyCursors()
  }

  /** Applies a delta to the element, and sets the selection. */
  #display (delta, selection) {
    const input = this.#input
    const { scrollTop, scrollLeft } = input
    input.value = apply(this.#value, delta)
    this.#update(delta)
    const { anchor, head } = mapSelection(selection, this.#omissions)
    if (input.selectionStart !== null) { // some types, such as email, have no selection
      input.setSelectionRange(Math.min(anchor, head), Math.max(anchor, head), head < anchor ? 'backward' : 'forward')
    }
    Object.assign(input, { scrollTop, scrollLeft })
  }

  /** Records a delta that the element already displays. */
  #update (delta) {
    this.#value = apply(this.#value, delta)
    this.#displayed = this.#input.value.toWellFormed()
    this.#omissions = omissionsOf(this.#value, this.#displayed)
    this.#tracker?.map(delta)
    this.#resetGuard.acceptEdit()
  }

  #notifyCursors () {
    this.#onCursors?.(this.#tracker?.cursors.map(cursor => ({ ...cursor, ...mapSelection(cursor, this.#omissions) })) ?? [])
  }
}

/** Binds a collaborative text to a text area or input. See input.d.ts. */
export function bindInput (text, input, options) {
  const given = typeof options === 'function' ? { failed: options } : options
  const { cursors, onCursors, storeScriptValues = false, failed = reportFailure } =
    optionsOf('bindInput', given, { cursors: ANY, onCursors: FUNCTION, storeScriptValues: FLAG, failed: FUNCTION })
  const binding = new InputBinding(text, input, { cursors: cursorOptionsOf(cursors), onCursors, storeScriptValues, failed })
  return () => binding.stop()
}
