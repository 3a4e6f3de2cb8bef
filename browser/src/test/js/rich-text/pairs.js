// Pairs of concurrent edits, with the result that both users intend.
import { extensionsWith, htmlOf } from './devices.js'

/** Returns the position before a part of the document's text. */
export function positionOf (editor, part) {
  let found
  editor.state.doc.descendants((node, pos) => { if (node.text?.includes(part)) found ??= pos + node.text.indexOf(part) })
  if (found === undefined) throw new Error(`the editor does not display '${part}'`)
  return found
}

export const typeAfter = (part, text) => editor => editor.view.dispatch(editor.state.tr.insertText(text, positionOf(editor, part) + part.length))
export const before = (part, command, ...args) => editor => editor.commands.setTextSelection(positionOf(editor, part)) && editor.commands[command](...args)
export const on = (part, command, ...args) => editor =>
  editor.chain().setTextSelection({ from: positionOf(editor, part), to: positionOf(editor, part) + part.length })[command](...args).run()

const p = (...texts) => texts.map(text => `<p>${text}</p>`).join('')
const items = contents => contents.map(content => `<li>${content.startsWith('<') ? content : p(content)}</li>`).join('')
const ul = (...contents) => `<ul>${items(contents)}</ul>`
const ol = (...contents) => `<ol>${items(contents)}</ol>`
const task = (content, checked = false) => `<li data-type="taskItem" data-checked="${checked}">${content}</li>`
const tasks = (...contents) => `<ul data-type="taskList">${contents.join('')}</ul>`
const deleteChild = index => ({ view, state: { doc, tr } }) => view.dispatch(tr.delete(doc.resolve(0).posAtIndex(index), doc.resolve(0).posAtIndex(index + 1)))
const moveUp = ({ view, state: { doc, tr } }) => view.dispatch(tr.delete(doc.firstChild.nodeSize, doc.content.size).insert(0, doc.lastChild))
const typeAtEnd = ({ view, state }) => view.dispatch(state.tr.insertText('!', state.doc.content.size - 1))
const addItem = editor => editor.chain().setTextSelection(positionOf(editor, 'b') + 1).splitListItem('listItem').insertContent('c').run()
const check = before('b', 'updateAttributes', 'taskItem', { checked: true })
const older = () => extensionsWith({ heading: false, bold: false })

/** Each pair is `[document, first edit, second edit, intended result, options]`. `actual` lists Pleach's other results. */
const PAIRS = {
  'split; type': [p('ab'), before('b', 'splitBlock'), typeAfter('b', '!'), p('a', 'b!')],
  'join; type': [p('a', 'b'), before('b', 'joinBackward'), typeAfter('b', '!'), p('ab!')],
  'two splits': [p('abc'), before('b', 'splitBlock'), before('c', 'splitBlock'), p('a', 'b', 'c')],
  'split; bold': [p('ab'), before('b', 'splitBlock'), on('b', 'setBold'), p('a', '<b>b</b>')],
  'heading; type': [p('a'), before('a', 'setHeading', { level: 2 }), typeAfter('a', '!'), '<h2>a!</h2>'],
  'heading; quote': [p('a'), before('a', 'setHeading', { level: 2 }), before('a', 'setBlockquote'), '<blockquote><h2>a</h2></blockquote>'],
  'list; type': [p('a'), before('a', 'toggleBulletList'), typeAfter('a', '!'), ul('a!')],
  'indent; type': [ul('a', 'b'), before('b', 'sinkListItem', 'listItem'), typeAfter('b', '!'), ul(p('a') + ul('b!'))],
  'convert to tasks; type': [ul('a'), before('a', 'toggleTaskList'), typeAfter('a', '!'), tasks(task('a!'))],
  'older schema; type': ['<h1>a</h1>' + p('<b>bc</b>d'), () => {}, typeAtEnd, '<h1>a</h1>' + p('<b>bc</b>d!'), { extensions: older }],
  'bold; italic': [p('abc'), on('ab', 'setBold'), on('bc', 'setItalic'), p('<b>a<i>b</i></b><i>c</i>')],
  'code block; bold': [p('ab'), before('a', 'setCodeBlock'), on('a', 'setBold'), '<pre>ab</pre>'],
  'check; type': [tasks(task('b')), check, typeAfter('b', '!'), tasks(task('b!', true))],
  'both delete one of two images': ['<img src="1.png"><img src="2.png">' + p('a'), deleteChild(0), deleteChild(0), '<img src="2.png">' + p('a')],
  'move; type': [p('a', 'b'), moveUp, typeAfter('b', '!'), p('b!', 'a'), { actual: [p('b', 'a!')] }],
  'list; split': [p('ab'), before('a', 'toggleBulletList'), before('b', 'splitBlock'), ul('a', 'b'), { actual: [ul('a') + p('b')] }],
  'numbers; new item': [ul('a', 'b'), before('a', 'toggleOrderedList'), addItem, ol('a', 'b', 'c'), { actual: [ol('a', 'b') + ul('c')] }],
  'delete a paragraph; type in the paragraph': [p('a', 'bc'), deleteChild(1), typeAfter('b', '!'), p('a', '!'), { actual: [p('a!')] }],
  'new paragraph below; type at the end': [p('a'), editor => editor.commands.insertContentAt(3, p('b')), typeAfter('a', '!'), p('a!', 'b'), { actual: [p('a', 'b!')] }],
  'two attributes of one image': [
    '<img src="1.png">' + p('a'),
    ...['alt', 'title'].map(name => ({ view, state }) => view.dispatch(state.tr.setNodeAttribute(0, name, 'x'))),
    '<img src="1.png" alt="x" title="x">' + p('a'),
    { actual: ['alt', 'title'].map(name => `<img src="1.png" ${name}="x">${p('a')}`) }
  ]
}

/**
 * Runs each pair with both assignments of the edits to two devices. Returns `{ name, results, otherResults, intended,
 * actual }` in HTML. `otherResults` come from the device of the second edit.
 */
export async function runPairs (devices) {
  const runs = []
  for (const [name, [start, first, second, intended, { extensions = extensionsWith, actual = [] } = {}]] of Object.entries(PAIRS)) {
    for (const device of [0, 1]) {
      const left = await devices.editor(device, name + device)
      left.commands.setContent(start)
      runs.push({ name, device, left, first, second, intended, actual, extensions })
    }
  }
  await devices.settle()
  for (const run of runs) run.right = await devices.editor(1 - run.device, run.name + run.device, { extensions: run.extensions() })
  await devices.disconnect(1)
  for (const { left, right, first, second } of runs) {
    first(left)
    second(right)
  }
  await devices.settle()
  for (const run of runs) if (run.extensions !== extensionsWith) run.right = await devices.editor(1 - run.device, run.name + run.device)
  const parser = await devices.editor(0, 'parser')
  const canonical = html => parser.commands.setContent(html) && htmlOf(parser)
  return [...Map.groupBy(runs, run => run.name)].map(([name, both]) => ({
    name,
    results: both.map(run => htmlOf(run.left)),
    otherResults: both.map(run => htmlOf(run.right)),
    intended: canonical(both[0].intended),
    actual: both[0].actual.map(canonical)
  }))
}
