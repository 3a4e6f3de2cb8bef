import type { Stop, Text } from './index.js'

/**
 * Binds a collaborative text to a Quill 2 editor, and replaces the editor's contents. Give the editor the option
 * `history: { userOnly: true }`, so that undo does not revert the edits of other users.
 */
export function bindQuill (text: Text, quill: object, failed?: (error: Error) => void): Stop
