// Directed tests of the ProseMirror and Tiptap bindings: node formats.mjs
import { PleachDevices, extensionsWith, htmlOf } from './devices.js'
import assert from 'node:assert/strict'
import { resolveObjectURL } from 'node:buffer'
import { after, afterEach, test } from 'node:test'
import { Extension, Mark, Node, getSchema } from '@tiptap/core'
import { keymap } from '@tiptap/pm/keymap'
import { undo as historyUndo } from '@tiptap/pm/history'
import { EditorState, Plugin } from 'prosemirror-state'
import { EditorView } from 'prosemirror-view'
import { awaitEqual, createRandom } from '../editing/support.js'
import { before, on, positionOf, runPairs, typeAfter } from './pairs.js'

const { awaitBindings } = await import('pleach/binding')
const { insertImage, redo, sharedText, undo } = await import('pleach/prosemirror')

const devices = await PleachDevices.open(2)
after(() => devices.close())
afterEach(() => {
  devices.closeEditors()
  assert.deepEqual(devices.errors.splice(0), [])
})

const OVERSIZED = 'x'.repeat(300_000)

const withPlugin = spec => [...extensionsWith(), Extension.create({ addProseMirrorPlugins: () => [new Plugin(spec)] })]
const block = (type, attrs) => ({ insert: '\n', attributes: { 'pm:block': attrs ? { type, attrs } : { type } } })
const object = (type, attrs) => ({ insert: '\ufffc', attributes: { 'pm:node': { type, attrs } } })
const png = text => new Blob([text], { type: 'image/png' })
const imagesOf = editor => Promise.all([...editor.view.dom.querySelectorAll('img[data-state]')].map(({ src }) => resolveObjectURL(src)?.text()))
const awaitHtml = (editor, html) => awaitEqual(() => htmlOf(editor), html)

async function spansOf (id) {
  await awaitBindings()
  return devices.text(0, id).spans()
}

/** Opens two editors on one device, as in two tabs. */
async function openTwo (id, spans, options) {
  if (spans) await devices.text(0, id).edit(spans)
  return [await devices.editor(0, id, options), await devices.editor(0, id, options)]
}

const FORMATS = {
  marks: '<p><b>a</b><i>b</i><u>c</u><s>d</s><code>e</code><a href="https://example.invalid/"><b>f😀</b></a><br><br>g</p><p></p><p></p>',
  headings: [1, 2, 3, 4, 5, 6].map(level => `<h${level}>a</h${level}>`).join(''),
  code: '<pre><code class="language-java">a\n\n  b\n</code></pre><pre><code></code></pre>',
  lists: '<ol start="3" type="a"><li><p>a</p><p>b</p><ul><li>c</li><li></li></ul><p>d</p></li></ol><ol><li>e</li></ol>',
  quotes: '<blockquote><h2>a</h2><blockquote><hr></blockquote></blockquote><blockquote>b</blockquote>',
  tasks: '<ul data-type="taskList"><li data-type="taskItem" data-checked="true">a<ul data-type="taskList"><li data-type="taskItem">b</li></ul></li></ul>',
  images: '<img src="a.png" alt="a" width="20"><hr><hr><ul><li><p>a</p><img src="b.png"></li></ul>'
}

for (const [name, html] of Object.entries(FORMATS)) {
  test(`${name} reach another editor unchanged, and can be undone and redone`, async () => {
    const [left, right] = await openTwo(name)
    let written
    left.once('beforeTransaction', ({ nextState }) => { written = nextState.doc.toJSON() })
    left.commands.setContent(html)
    assert.equal(left.isEmpty, false)
    await awaitEqual(() => right.getJSON(), written)
    assert.ok(left.commands.undo())
    await awaitHtml(right, '<p></p>')
    assert.ok(left.commands.redo())
    await awaitEqual(() => [left.getJSON(), right.getJSON()], [written, written])
  })
}

test('concurrent edits have the intended or the documented result', async () => {
  for (const { name, results, otherResults, intended, actual } of await runPairs(devices)) {
    assert.deepEqual(otherResults, results, name)
    for (const html of results) assert.ok([intended, ...actual].includes(html), `${name}: ${html}`)
    // A repair must fail this test, so that the documentation of the pair is updated.
    for (const html of actual) assert.ok(results.includes(html), `${name}: neither order has the documented result ${html}`)
  }
})

test('opening and receiving write nothing, although plugins append transactions', async ({ name }) => {
  const spans = [block('heading'), { insert: 'see www.example.com' }]
  const extensions = withPlugin({ appendTransaction: (_, __, { doc, tr }) => doc.textContent.startsWith('#') ? null : tr.insertText('#', 1) })
  const editors = [...await openTwo(name, spans, { extensions }), await devices.editor(0, 'missing', { extensions })]
  for (const editor of editors) editor.commands.setTextSelection(1)
  const expected = await devices.text(0, name).insert(20, ' ')
  await awaitHtml(editors[1], '<h1>see www.example.com </h1>')
  assert.deepEqual(await spansOf(name), expected)
  assert.equal(await devices.notes(0).findOne({ _id: 'missing' }), null)
})

test('a trailing paragraph is stored only when a user types there', async ({ name }) => {
  const editors = await openTwo(name, [{ insert: '\na' }])
  editors.forEach(before('a', 'setHeading', { level: 1 }))
  assert.deepEqual(await spansOf(name), [block('heading'), { insert: 'a' }])
  assert.equal(editors[1].getHTML(), '<h1>a</h1><p></p>')
  editors[0].chain().setTextSelection(4).insertContent('b').run()
  await awaitEqual(() => editors.map(editor => editor.getHTML()), Array(2).fill('<h1>a</h1><p>b</p>'))
})

test('a plain string stays plain', async ({ name }) => {
  await devices.notes(0).insertOne({ _id: name, body: 'ab\nc' })
  const [left, right] = await openTwo(name)
  before('b', 'splitBlock')(left)
  typeAfter('c', '!')(right)
  assert.deepEqual(await spansOf(name), [{ insert: 'a\nb\nc!' }])
})

test('unknown content survives nearby edits, and a deletion that is undone', async ({ name }) => {
  const callout = { insert: '\n', attributes: { 'pm:block': { type: 'title' }, 'pm:path': [{ type: 'callout' }] } }
  const spansWith = (commented, ...rest) => [callout, { insert: commented, attributes: { 'comment:1': 'x' } }, object('mention', { id: 7 }), ...rest]
  const [left, right] = await openTwo(name, spansWith('ab', { insert: '\nc' }))
  typeAfter('a', '!')(left)
  before('c', 'setHeading', { level: 1 })(left)
  await awaitHtml(right, '<p>a!b\ufffc</p><h1>c</h1>')
  right.commands.clearContent()
  await awaitBindings()
  right.commands.undo()
  assert.deepEqual(await spansOf(name), spansWith('a!b', block('heading'), { insert: 'c' }))
})

test('changing an attribute keeps unknown attributes and ancestors', async ({ name }) => {
  const spansWith = (task, address) => [
    { insert: '\n', attributes: { 'pm:path': [{ type: 'callout' }, { type: 'taskList' }, { type: 'taskItem', start: true, attrs: { due: 1, ...task } }] } },
    { insert: 'a', attributes: { link: { href: address, preview: true } } },
    object('image', { src: 'a.png', alt: address, caption: 'c' })
  ]
  const [editor] = await openTwo(name, spansWith({}, '/a'))
  editor.chain().selectAll().updateAttributes('taskItem', { checked: true }).updateAttributes('image', { alt: '/b' }).run()
  on('a', 'setLink', { href: '/b' })(editor)
  assert.deepEqual(await spansOf(name), spansWith({ checked: true }, '/b'))
})

test('both parts of a split block keep the unknown formats', async ({ name }) => {
  const start = { insert: '\n', attributes: { 'pm:block': { type: 'title' }, 'pm:path': [{ type: 'callout' }] } }
  const [editor] = await openTwo(name, [start, { insert: 'ab' }])
  before('b', 'splitBlock')(editor)
  assert.deepEqual(await spansOf(name), [start, { insert: 'a' }, start, { insert: 'b' }])
})

test('malformed marks give a valid document with all characters', async ({ name }) => {
  const random = createRandom(1)
  const pick = list => list[random(list.length)]
  const odd = () => pick([1, 'x', true, [], [null], { toString: 1 }, ['script', 'x']])
  const types = [...Object.keys(getSchema(extensionsWith()).nodes), '__proto__']
  const node = () => random(5) ? { type: pick(types), attrs: { level: odd(), src: odd(), language: odd(), start: odd(), checked: odd() } } : odd()
  const marks = () => ({ 'pm:block': node(), 'pm:node': node(), 'pm:path': pick([odd(), [node(), node(), node()]]), link: { href: odd(), class: odd() } })
  const spans = Array.from({ length: 100 }, () => ({ insert: pick(['\na', '\ufffca']), attributes: marks() }))
  const [left, right] = await openTwo(name, spans)
  before('a', 'splitBlock')(left)
  left.state.doc.check()
  await awaitHtml(right, htmlOf(left))
  assert.equal(right.state.doc.textContent.replaceAll('\ufffc', ''), 'a'.repeat(100))
})

test('the level of a heading cannot select another element or an invalid tag name', async ({ name }) => {
  const heading = Node.create({
    name: 'heading', group: 'block', content: 'inline*', addAttributes: () => ({ level: { default: 1 } }), renderHTML: ({ node }) => [`h${node.attrs.level}`, 0]
  })
  const spans = [2, 'ttp://www.w3.org/1999/xhtml script', 1e21].map(level => block('heading', { level }))
  const [editor] = await openTwo(name, spans, { extensions: [...extensionsWith({ heading: false }), heading] })
  assert.equal(htmlOf(editor), '<h2></h2><h1></h1><h1></h1>')
})

test('addresses with other schemes never reach the document', async ({ name }) => {
  const unsafe = ['javascript:void 0', ' \u0001JaVa\tscript:void 0', 'data:text/html,a', 'data:image/svg+xml,a', 'blob:a', ['javascript:void 0']]
  const safe = ['https://example.invalid/', '/a:b', 'geo:1,2']
  const spans = [...unsafe, ...safe].flatMap(href => [{ insert: '\na', attributes: { link: { href } } }, object('image', { src: href })])
  const [editor] = await openTwo(name, spans, { schemes: ['geo'] })
  const addresses = editor.state.doc.children.slice(0, -1).map(node => node.attrs.src ?? node.firstChild.marks[0].attrs.href)
  assert.deepEqual(addresses, [...unsafe.map(() => ''), ...safe].flatMap(address => [address, address]))
})

test('nodes that cannot be stored are refused at setup', async ({ name }) => {
  const open = extension => devices.editor(0, name, { extensions: [...extensionsWith(), extension] })
  await assert.rejects(open(Node.create({ name: 'box', group: 'block', content: 'block*' })), { kind: 'InvalidArgument', message: /the node 'box'/ })
  await assert.rejects(open(Node.create({ name: 'figure', group: 'block', content: 'image paragraph' })), /'figure'.*more than one child/)
})

for (const [kind, runUndo] of [['Tiptap', editor => editor.commands.undo()], ['prosemirror-history', ({ state, view }) => historyUndo(state, view.dispatch)]]) {
  test(`an undo by ${kind} keeps what another user has typed inside the undone text`, async ({ name }) => {
    const [left, right] = await openTwo(name, [{ insert: '\na' }])
    typeAfter('a', 'bc')(left)
    await awaitHtml(right, '<p>abc</p>')
    assert.equal(right.can().undo(), false)
    typeAfter('b', '!')(right)
    await awaitHtml(left, '<p>ab!c</p>')
    runUndo(left)
    await awaitHtml(right, '<p>a!</p>')
    before('a', 'setHeading', { level: 2 })(right)
    await awaitHtml(left, '<h2>a!</h2>')
    left.commands.redo()
    await awaitHtml(right, '<h2>ab!c</h2>')
  })
}

test('an undo keeps a format that another user has chosen later', async ({ name }) => {
  const [left, right] = await openTwo(name, [{ insert: '\na' }])
  left.chain().setHeading({ level: 1 }).insertContent('b').run()
  await awaitHtml(right, '<h1>ba</h1>')
  before('a', 'setHeading', { level: 3 })(right)
  await awaitHtml(left, '<h3>ba</h3>')
  left.commands.undo()
  await awaitHtml(right, '<h3>a</h3>')
})

test('the selection stays with its characters', async ({ name }) => {
  const [left, right] = await openTwo(name, [{ insert: '\nabcd' }])
  right.commands.setTextSelection({ from: 3, to: 4 })
  before('b', 'splitBlock')(left)
  left.commands.setBlockquote()
  await awaitHtml(right, htmlOf(left))
  assert.deepEqual([right.state.selection.from, right.state.selection.to], [positionOf(right, 'c'), positionOf(right, 'd')])
})

test('a remote selection has a name, and stays with its characters', async ({ name }) => {
  await devices.text(0, name).insert(0, '\nabc')
  const [left, right] = [await devices.editor(0, name, { cursors: { name: '<b>Ann' } }), await devices.editor(1, name, { cursors: {} })]
  const drawn = () => ['caret span', 'selection'].map(part => right.view.dom.querySelector(`.pleach-remote-${part}`)?.textContent)
  left.commands.setTextSelection({ from: 2, to: 3 })
  document.body.appendChild(left.view.dom).focus()
  await awaitEqual(drawn, ['<b>Ann', 'b'])
  before('b', 'splitBlock')(right)
  assert.deepEqual(drawn(), ['<b>Ann', 'b'])
  left.destroy()
  await awaitEqual(drawn, [undefined, undefined])
})

test('a plugin that rejects transactions cannot hide remote edits', async ({ name }) => {
  const [editor] = await openTwo(name, [{ insert: '\nab' }], { extensions: withPlugin({ filterTransaction: tr => tr.doc.nodeSize <= tr.before.nodeSize }) })
  await devices.text(0, name).insert(1, '!')
  await awaitHtml(editor, '<p>!ab</p>')
  on('a', 'deleteSelection')(editor)
  assert.deepEqual(await spansOf(name), [{ insert: '\n!b' }])
})

test('an edit is saved, although the plugins change and the editor is destroyed', async ({ name }) => {
  const states = []
  const editor = await devices.editor(0, name, { onSaved: isSaved => states.push(isSaved) })
  editor.commands.insertContent('a')
  editor.registerPlugin(new Plugin({}))
  editor.commands.insertContent('b')
  editor.destroy()
  assert.deepEqual(await spansOf(name), [{ insert: '\nab' }])
  assert.deepEqual(states, [false, true])
})

test('an edit of a deleted document is reported, and is not shown as saved', async ({ name }) => {
  const [states, errors] = [[], []]
  const [editor] = await openTwo(name, [{ insert: '\na' }], { onSaved: isSaved => states.push(isSaved), failed: error => errors.push(error.message) })
  await devices.notes(0).deleteOne({ _id: name })
  await awaitHtml(editor, '<p></p>')
  editor.commands.insertContent('b')
  await assert.rejects(insertImage(editor.view, png('a')), /was deleted/)
  await awaitBindings()
  assert.match(errors[0], /deleted/)
  assert.deepEqual([states, htmlOf(editor)], [[false], '<p>b</p>'])
})

test('concurrent images reach the other device, survive an undo, and can be pasted into another document', async ({ name }) => {
  const [left, right] = [await devices.editor(0, name), await devices.editor(1, name)]
  await devices.disconnect(1)
  await insertImage(left.view, png('a'))
  const clipboardData = { files: [png('b')], getData: () => '' }
  right.view.dom.dispatchEvent(Object.assign(new ClipboardEvent('paste'), { clipboardData }))
  await awaitEqual(() => imagesOf(right), ['b'])
  await devices.settle()
  const editor = await devices.editor(1, name)
  editor.commands.clearContent()
  await awaitEqual(() => imagesOf(left), [])
  assert.equal(Object.keys((await devices.notes(0).findOne({ _id: name })).bodyImages).length, 2)
  editor.commands.undo()
  for (const one of [left, right]) await awaitEqual(async () => (await imagesOf(one)).sort(), ['a', 'b'])

  const copy = await devices.editor(0, 'copy')
  copy.view.pasteHTML(left.getHTML())
  await awaitEqual(async () => Object.keys((await devices.notes(1).findOne({ _id: 'copy' }))?.bodyImages ?? {}).length, 2)
  await assert.rejects(insertImage(left.view, new Blob(['<svg/>'], { type: 'image/svg+xml' })), { kind: 'InvalidArgument' })
})

test('an editor is not saved while an image is being stored', async ({ name }) => {
  const states = []
  const editor = await devices.editor(0, name, { onSaved: isSaved => states.push(isSaved) })
  const insertion = insertImage(editor.view, png('a'))
  assert.deepEqual(states, [false])
  await insertion
  await awaitEqual(() => states, [false, true])
})

test('a dropped image is inserted at the pointer', async ({ name }) => {
  const [left, right] = await openTwo(name, [{ insert: '\nab' }])
  left.view.posAtCoords = () => ({ pos: positionOf(left, 'b') }) // jsdom has no layout.
  const event = Object.assign(new window.Event('drop', { cancelable: true }), { dataTransfer: { files: [png('1'), png('2')], getData: () => '' } })
  left.view.dom.dispatchEvent(event)
  assert.ok(event.defaultPrevented)
  await awaitEqual(() => imagesOf(right), ['1', '2'])
  assert.match(htmlOf(right), /^<p>a<\/p>(<img[^>]*>){2}<p>b<\/p>$/)
})

test('an image is inserted, although the editor is destroyed while the file is stored', async ({ name }) => {
  const [left, right] = await openTwo(name, [{ insert: '\nab' }])
  left.commands.setTextSelection(positionOf(left, 'b'))
  const insertion = insertImage(left.view, png('1'))
  left.destroy()
  right.commands.insertContent('!')
  await insertion
  await awaitEqual(() => imagesOf(right), ['1'])
  assert.match(htmlOf(right), /^<p>!a<\/p><img[^>]*><p>b<\/p>$/)
})

for (const inline of [false, true]) {
  test(`a large ${inline ? 'inline' : 'block'} image in a data: URL becomes an attachment`, async ({ name }) => {
    const [extensions, states] = [extensionsWith({}, { inline, allowBase64: true }), []]
    const left = await devices.editor(0, name, { extensions, onSaved: isSaved => states.push(isSaved) })
    left.view.pasteHTML(`<p>a</p><img alt="c" src="data:image/png;base64,${btoa(OVERSIZED)}"><p>b</p>`)
    typeAfter('b', '!')(left)
    await awaitEqual(() => states, [false, true])
    const right = await devices.editor(1, name, { extensions })
    for (const editor of [left, right]) await awaitEqual(() => imagesOf(editor), [OVERSIZED])
    await awaitHtml(right, htmlOf(left))
    assert.match(htmlOf(right), /src="attachment:[^"]+" alt="c".*b!/)
  })
}

test('content that cannot be stored is refused with a reason, and later typing is saved', async ({ name }) => {
  const top = Node.create({ name: 'doc', topNode: true, content: 'block+', marks: '_', addAttributes: () => ({ language: { default: 'en' } }) })
  const marks = Array.from({ length: 33 }, (_, i) => Mark.create({ name: `mark${i}`, renderHTML: () => ['span', 0] }))
  const [editor] = await openTwo(name, [{ insert: '\na' }], { extensions: [...extensionsWith({ document: false }), top, ...marks] })
  const { schema, state: { doc } } = editor
  const addImage = attrs => tr => tr.insert(0, schema.node('image', attrs))
  const quote = depth => depth > 0 ? schema.node('blockquote', null, quote(depth - 1)) : schema.node('paragraph')
  for (const [reason, edit] of [
    [/top node/, tr => tr.setDocAttribute('language', 'de')],
    [/'bold' on the block 'paragraph'/, tr => tr.addNodeMark(0, schema.mark('bold'))],
    [/attributes of 'link'/, tr => tr.addMark(1, 2, schema.mark('link', { href: OVERSIZED }))],
    [/32 marks/, tr => tr.insert(1, schema.text('b', marks.map(mark => schema.mark(mark.name))))],
    [/64 ancestors/, tr => tr.insert(0, quote(65))],
    ...['svg+xml;base64,', 'png;base64,?'].map(type => [/attributes of 'image'/, addImage({ src: `data:image/${type}${OVERSIZED}` })]),
    ...[1n, new Map(), () => {}, '\ud800', Infinity, 1e17].map(alt => [/'alt' of 'image'/, addImage({ alt })])
  ]) {
    editor.view.dispatch(edit(editor.state.tr))
    assert.match(devices.errors.pop().message, reason)
    assert.ok(editor.state.doc.eq(doc))
  }
  typeAfter('a', '!')(editor)
  assert.deepEqual(await spansOf(name), [{ insert: '\na!' }])
})

test('a stored value above the limit of an editor does not prevent typing', async ({ name }) => {
  const attributes = { link: { href: OVERSIZED.slice(0, 255 * 1024) } }
  const [editor] = await openTwo(name, [{ insert: 'ab', attributes }])
  typeAfter('a', '!')(editor)
  assert.deepEqual(await spansOf(name), [{ insert: 'a!b', attributes }])
})

test('a paste that exceeds one commit is stored, and can be undone and redone', async ({ name }) => {
  const [left, right] = await openTwo(name)
  left.view.pasteHTML(Array.from({ length: 30 }, (_, i) => `<p><a href="/${OVERSIZED.slice(0, 20_000)}">${i}</a></p>`).join(''))
  const html = htmlOf(left)
  assert.ok(html.length > 600_000)
  await awaitHtml(right, html)
  left.commands.undo()
  await awaitHtml(right, '<p></p>')
  left.commands.redo()
  await awaitHtml(right, html)
})

test('removing a format does not reveal a mark that the format has hidden', async ({ name }) => {
  const hidden = { bold: true, code: true }
  const spans = [{ insert: 'ab', attributes: hidden }, block('codeBlock'), { insert: 'c', attributes: { bold: true, unknown: true } }]
  const [editor] = await openTwo(name, spans)
  on('a', 'unsetAllMarks')(editor)
  before('c', 'setParagraph')(editor)
  assert.deepEqual(await spansOf(name),
    [{ insert: 'a' }, { insert: 'b', attributes: hidden }, { insert: '\n' }, { insert: 'c', attributes: { unknown: true } }])
})

test('redoing or pasting an image restores a removed reference', async ({ name }) => {
  const editor = await devices.editor(0, name)
  const references = async () => Object.keys((await devices.notes(0).findOne({ _id: name })).bodyImages ?? {})
  await insertImage(editor.view, png('a'))
  const [html, expected] = [editor.getHTML(), await references()]
  for (const restore of [() => editor.commands.redo(), () => editor.view.pasteHTML(html)]) {
    editor.commands.undo()
    await devices.notes(0).updateOne({ _id: name }, { $unset: { bodyImages: 1 } })
    restore()
    await awaitEqual(references, expected)
  }
})

test('an image does not recreate a deleted document that had no text', async ({ name }) => {
  await devices.notes(0).insertOne({ _id: name })
  const editor = await devices.editor(0, name)
  await devices.notes(0).deleteOne({ _id: name })
  await assert.rejects(insertImage(editor.view, png('a')), /was deleted/)
  assert.equal(await devices.notes(0).findOne({ _id: name }), null)
})

test('a reader cannot edit before getting the role of a writer', async ({ name }) => {
  const owner = await devices.peers[0].privateDatabase(crypto.randomUUID())
  await owner.collection('notes').text(name, 'body').insert(0, '\na')
  const database = await devices.peers[1].join(await owner.invite({ role: 'read', name: 'Bob' }))
  const text = (await database.awaitCollection('notes')).text(name, 'body')
  const editors = [await devices.editor(1, name, { text, database }), await devices.editor(1, name, { text, database: undefined, pleach: undefined })]
  await awaitEqual(() => editors.map(editor => [htmlOf(editor), editor.isEditable]), [['<p>a</p>', false], ['<p>a</p>', true]])
  editors.forEach(typeAfter('a', '?'))
  await awaitBindings()
  assert.deepEqual(devices.errors.splice(0).map(error => error.kind), ['NotAllowed', 'NotAllowed'])
  assert.deepEqual(editors.map(htmlOf), ['<p>a</p>', '<p>a</p>'])

  await owner.grant('Bob', 'write')
  await awaitEqual(() => editors[0].isEditable, true)
  typeAfter('a', '!')(editors[0])
  await awaitHtml(editors[1], '<p>a!</p>')
})

test('ProseMirror works without Tiptap, and ignores transactions that are not displayed', async ({ name }) => {
  const [schema, text, element] = [getSchema(extensionsWith()), devices.text(0, name), document.createElement('div')]
  const plugins = [sharedText(text), keymap({ 'Mod-z': undo, 'Shift-Mod-z': redo })]
  const view = new EditorView(element, { state: EditorState.create({ schema, plugins }) })
  await awaitEqual(() => view.editable, true)
  view.state.apply(view.state.tr.insertText('?'))
  view.dispatch(view.state.tr.insertText('a'))
  assert.deepEqual(await spansOf(name), [{ insert: '\na' }])
  view.updateState(EditorState.create({ schema, plugins }))
  await awaitEqual(() => view.state.doc.textContent, 'a')
  undo(view.state, view.dispatch)
  assert.deepEqual(await spansOf(name), [])
  view.destroy()
})
