import type { Database, Stop, Text } from './index.js'

export interface BindingOptions {
  /** Shares this user's selection with the other editors of the text, and receives their selections. */
  cursors?: {
    /** The database of the text. */
    database: Database
    /** The name that other users see, of which 40 characters are used. Names are not authenticated. */
    name?: string
    /** A color with six hexadecimal digits, such as `#1d6fd8`. The default depends on the name. */
    color?: string
  }
  /**
   * Receives read and write errors. A failed write is retried with the next keystroke, but an edit that this device is
   * not allowed to write is reverted.
   */
  failed?: (error: Error) => void
}

/** The selection of another user. `head` is the position of the caret, and `anchor` is the other end. */
export interface RemoteCursor { id: string, name: string, color: string, anchor: number, head: number }

export interface InputOptions extends BindingOptions {
  /** Receives the selections of other users after each change of the selections or of the element's value. */
  onCursors?: (cursors: RemoteCursor[]) => void
  /**
   * Stores a value that a script assigns, after the script's task and without an `input` event. A change by `setRangeText`
   * is stored with the next key or remote edit. A value that is assigned before loading is stored only if the text is
   * empty. Stop the binding before you show a placeholder, and do not let a framework control the value.
   */
  storeScriptValues?: boolean
}

/**
 * Binds a collaborative text to a text area or input, and replaces the element's value. Undo and redo affect only the
 * last 200 steps that were made in this element. A function as the third argument is the option `failed`.
 * A reset of the element's form changes neither the element nor the text. A new binding of the element stops the
 * previous binding. On a subscriber, the element is `readOnly` until the document has arrived.
 *
 * A script that changes the value must dispatch an `input` event afterwards, unless the script is a listener of that event
 * and corrects what the user has typed, or the option `storeScriptValues` is set.
 */
export function bindInput (text: Text, input: HTMLTextAreaElement | HTMLInputElement,
  options?: InputOptions | ((error: Error) => void)): Stop
