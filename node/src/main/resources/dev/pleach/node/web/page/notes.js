// Binds a ProseMirror editor to the shared notes.
import { keymap } from 'prosemirror-keymap'
import { EditorState } from 'prosemirror-state'
import { EditorView } from 'prosemirror-view'
import { formatPlugins, schema } from './formats.js'
import { redo, sharedText, undo } from './pleach/prosemirror.js'

export function bindNotes (database, { element, toolbar, name, saved, failed }) {
  const shared = sharedText(database.collection('notes').text('notes', 'text'), {
    database,
    cursors: { name },
    onSaved: isStored => saved.setStored(element, isStored),
    failed (error) {
      saved.setFailed(element)
      failed(error)
    }
  })
  const plugins = [shared, keymap({ 'Mod-z': undo, 'Mod-y': redo, 'Shift-Mod-z': redo }), ...formatPlugins(toolbar)]
  return new EditorView({ mount: element }, { state: EditorState.create({ schema, plugins }) })
}
