// Defines the formats of the notes, with their buttons and shortcuts. This file is independent of Pleach.
import { baseKeymap, lift, setBlockType, toggleMark, wrapIn } from 'prosemirror-commands'
import { inputRules, textblockTypeInputRule, undoInputRule, wrappingInputRule } from 'prosemirror-inputrules'
import { keymap } from 'prosemirror-keymap'
import { Schema } from 'prosemirror-model'
import { schema as basic } from 'prosemirror-schema-basic'
import { addListNodes, liftListItem, sinkListItem, splitListItem, wrapInList } from 'prosemirror-schema-list'
import { Plugin } from 'prosemirror-state'

export const schema = new Schema({
  nodes: addListNodes(basic.spec.nodes.remove('image'), 'paragraph block*', 'block'),
  marks: basic.spec.marks
})
const { nodes, marks } = schema

function markFormat (type) {
  const isActive = ({ doc, storedMarks, selection: { empty, from, to, $from } }) =>
    empty ? Boolean(type.isInSet(storedMarks ?? $from.marks())) : doc.rangeHasMark(from, to, type)
  return { isActive, toggle: toggleMark(type) }
}

function blockFormat (type, add, remove) {
  const isActive = ({ selection: { $from } }) => Array.from({ length: $from.depth }, (_, i) => $from.node(i + 1).type).includes(type)
  return { isActive, toggle: (state, dispatch) => (isActive(state) ? remove : add)(state, dispatch) }
}

const FORMATS = {
  Bold: markFormat(marks.strong),
  Italic: markFormat(marks.em),
  Heading: blockFormat(nodes.heading, setBlockType(nodes.heading, { level: 2 }), setBlockType(nodes.paragraph)),
  List: blockFormat(nodes.bullet_list, wrapInList(nodes.bullet_list), liftListItem(nodes.list_item)),
  Quote: blockFormat(nodes.blockquote, wrapIn(nodes.blockquote), lift)
}

function createButtons (toolbar, view) {
  toolbar.replaceChildren(...Object.keys(FORMATS).map(name => Object.assign(document.createElement('button'), {
    name,
    textContent: name,
    onmousedown: e => e.preventDefault(), // The editor keeps the focus, and a phone keeps its keyboard open.
    onclick () {
      if (view.editable) FORMATS[name].toggle(view.state, view.dispatch)
      view.focus()
    }
  })))
  const update = () => {
    for (const button of toolbar.children) button.setAttribute('aria-pressed', FORMATS[button.name].isActive(view.state))
  }
  update()
  return { update }
}

/** Returns the plugins that handle the shortcuts, and that add the buttons to an element. */
export const formatPlugins = toolbar => [
  inputRules({
    rules: [
      textblockTypeInputRule(/^(#{1,3})\s$/, nodes.heading, match => ({ level: match[1].length })),
      wrappingInputRule(/^[-*]\s$/, nodes.bullet_list),
      wrappingInputRule(/^1\.\s$/, nodes.ordered_list),
      wrappingInputRule(/^>\s$/, nodes.blockquote)
    ]
  }),
  keymap({
    'Mod-b': FORMATS.Bold.toggle,
    'Mod-i': FORMATS.Italic.toggle,
    'Mod-[': liftListItem(nodes.list_item),
    'Mod-]': sinkListItem(nodes.list_item),
    Enter: splitListItem(nodes.list_item),
    Backspace: undoInputRule
  }),
  keymap(baseKeymap),
  new Plugin({ view: view => createButtons(toolbar, view) })
]
