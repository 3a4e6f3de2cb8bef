// Binds the shared text. A text area cannot draw other cursors, so each cursor is drawn in an invisible copy of the text.
import { bindInput } from './pleach/input.js'

const element = (tag, properties) => Object.assign(document.createElement(tag), properties)

function createLayer (value, { name, color, anchor, head }) {
  const [from, to] = [Math.min(anchor, head), Math.max(anchor, head)]
  const selection = element('mark', { textContent: value.slice(from, to) })
  const caret = element('span', { className: 'caret' })
  caret.dataset.name = name
  const layer = element('div', { className: 'layer', ariaHidden: 'true' })
  layer.style.setProperty('--color', color)
  layer.append(value.slice(0, from), ...head < anchor ? [caret, selection] : [selection, caret], value.slice(to) + ' ')
  return layer
}

export function bindNotes (database, input, name, failed) {
  let layers = []
  const onCursors = cursors => {
    input.parentElement.dataset.value = input.value
    for (const layer of layers) layer.remove()
    layers = cursors.map(cursor => createLayer(input.value, cursor))
    input.after(...layers)
    for (const caret of input.parentElement.querySelectorAll('.caret')) {
      caret.classList.toggle('right', caret.offsetLeft > input.clientWidth / 2)
    }
  }
  bindInput(database.collection('notes').text('notes', 'text'), input, { cursors: { database, name }, onCursors, failed })
}
