// Draws the cursors of other users in a ProseMirror editor.
import { Decoration, DecorationSet } from 'prosemirror-view'

const LABEL_STYLE = 'position: absolute; left: -2px; bottom: 100%; padding: 0 3px; border-radius: 3px; white-space: nowrap; ' +
  'font: 10px/12px system-ui, sans-serif; color: #fff'

function createCaret (document, name, color) {
  const caret = Object.assign(document.createElement('span'), { className: 'pleach-remote-caret' })
  caret.style.cssText = `position: relative; margin: 0 -1px; border-left: 2px solid ${color}; pointer-events: none; user-select: none`
  caret.dataset.name = name
  caret.setAttribute('aria-hidden', 'true')
  const label = Object.assign(document.createElement('span'), { textContent: name })
  label.style.cssText = `${LABEL_STYLE}; background: ${color}`
  caret.append('\u2060', label, '\u2060') // The word joiners prevent a line from wrapping at the caret.
  return caret
}

/** Returns the decorations for the cursors of a `CursorTracker`. */
export function cursorDecorations (doc, list, cursors) {
  return DecorationSet.create(doc, cursors.flatMap(({ id, name, color, ...selection }) => {
    const [anchor, head] = [selection.anchor, selection.head].map(index => list.positionAt(doc, index))
    const caret = Decoration.widget(head, view => createCaret(view.dom.ownerDocument, name, color), { key: id + color + name, side: 1 })
    const attributes = { class: 'pleach-remote-selection', style: `background-color: ${color}40` }
    return [
      ...(doc.resolve(head).parent.isTextblock ? [caret] : []),
      ...(anchor === head ? [] : [Decoration.inline(Math.min(anchor, head), Math.max(anchor, head), attributes)])
    ]
  }))
}
