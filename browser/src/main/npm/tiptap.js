// Binds a Tiptap editor to a text in a document. See tiptap.d.ts.
import { Extension } from '@tiptap/core'
import { sharedText as createPlugin, redo, undo } from './prosemirror.js'

export { insertImage } from './prosemirror.js'

/** True while the extensions of an editor handle the event 'create'. The application's `onCreate` runs afterwards. */
let isCreating = false

const CreationStart = Extension.create({
  name: 'sharedTextCreationStart',
  priority: Number.MAX_SAFE_INTEGER, // The extension with the highest priority receives an event first.
  onCreate () {
    isCreating = true
    queueMicrotask(() => { isCreating = false }) // If another extension throws, `sharedText` does not receive the event.
  }
})

export const sharedText = (text, options) => Extension.create({
  name: 'sharedText',
  priority: 50, // The commands of the extension with the lowest priority replace the other commands with the same names.
  addExtensions: () => [CreationStart],
  onCreate () { isCreating = false },
  addProseMirrorPlugins: () => [createPlugin(text, options, () => isCreating)],
  addCommands: () => ({
    undo: () => ({ state, dispatch }) => undo(state, dispatch),
    redo: () => ({ state, dispatch }) => redo(state, dispatch)
  }),
  addKeyboardShortcuts () {
    const run = name => () => this.editor.commands[name]()
    return { 'Mod-z': run('undo'), 'Shift-Mod-z': run('redo'), 'Mod-y': run('redo') }
  }
})
