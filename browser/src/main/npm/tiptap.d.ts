import type { Extension } from '@tiptap/core'
import type { Text } from './index.js'
import type { RichTextOptions } from './prosemirror.js'

export { insertImage, type RichTextOptions } from './prosemirror.js'

/**
 * Returns a Tiptap extension with the plugin of `pleach/prosemirror`. The extension also replaces the commands `undo` and
 * `redo`, so StarterKit needs no configuration.
 */
export function sharedText (text: Text, options?: RichTextOptions): Extension
