// Directed tests of tables and overlapping comments: node tables.mjs
import './environment.js'
import assert from 'node:assert/strict'
import { after, afterEach, test } from 'node:test'
import { getSchema } from '@tiptap/core'
import { TableMap } from '@tiptap/pm/tables'
import { awaitEqual, createRandom } from '../editing/support.js'
import { Comment, addComment, removeComment } from './comments.js'
import { PleachDevices, createEditor, destroyEditor, extensionsWith, htmlOf, withTablesAndComments } from './devices.js'
import { before, comment, merge, on, positionOf, table, typeAfter } from './pairs.js'

const { awaitBindings } = await import('pleach/binding')
const { buildContent } = await import('pleach/prosemirror-render')
const { BlockList } = await import('pleach/prosemirror-blocks')
const { Decoder } = await import('pleach/prosemirror-format')

const devices = await PleachDevices.open(1)
after(() => devices.close())
afterEach(() => {
  devices.closeEditors()
  assert.deepEqual(devices.errors.splice(0), [])
})

const open = id => devices.editor(0, id, { extensions: withTablesAndComments() })
const awaitHtml = (editor, html) => awaitEqual(() => htmlOf(editor), html)
const pressEnterAfter = part => editor => editor.chain().setTextSelection(positionOf(editor, part) + part.length).splitBlock().run()
const nonOverlapping = Comment.extend({ excludes: 'comment' })

/** Returns the HTML of an editor without Pleach after some edits. */
function plainHtml (content, ...edits) {
  const editor = createEditor(withTablesAndComments())
  editor.commands.setContent(content)
  for (const edit of edits) edit(editor)
  const html = htmlOf(editor)
  destroyEditor(editor)
  return html
}

async function spansOf (id) {
  await awaitBindings()
  return devices.text(0, id).spans()
}

/** Returns the text that each comment covers. */
function commentsOf (editor) {
  const texts = {}
  editor.state.doc.descendants(({ marks, text }) => {
    for (const { type, attrs: { id } } of marks) if (type.name === 'comment') texts[id] = (texts[id] ?? '') + text
  })
  return texts
}

const GRID = `<p>up</p>${table('a b c', 'd e f', 'g h i')}<p>low</p>`

const RESHAPES = {
  'rows and columns': [before('a', 'addColumnBefore'), before('a', 'addRowBefore'), before('i', 'addRowAfter'), before('e', 'deleteColumn'), before('a', 'deleteRow')],
  'merged cells': [merge('a', 'e'), before('c', 'addRowAfter'), before('g', 'addColumnAfter'), before('c', 'deleteRow'), before('a', 'splitCell')],
  'rows without cells': [merge('a', 'f'), before('g', 'addRowAfter'), before('g', 'deleteRow'), before('a', 'splitCell')],
  'a last row without cells': [merge('d', 'i'), before('a', 'addColumnAfter'), before('a', 'deleteRow')],
  'headers and widths': [before('a', 'toggleHeaderRow'), before('a', 'toggleHeaderColumn'), before('e', 'setCellAttribute', 'colwidth', [80])],
  'nested content': [before('a', 'toggleBulletList'), before('b', 'toggleBulletList'), before('e', 'insertTable'), before('i', 'setImage', { src: '1.png' })],
  'adjacent and quoted tables': [before('low', 'insertTable'), editor => editor.chain().selectAll().setBlockquote().run(), before('a', 'deleteTable')]
}

for (const [name, edits] of Object.entries(RESHAPES)) {
  test(`commands for ${name} have the results of an editor without Pleach, and can be undone`, async () => {
    const [left, right] = [await open(name), await open(name)]
    right.commands.setContent(GRID)
    await awaitHtml(left, plainHtml(GRID))
    for (const [i, edit] of edits.entries()) {
      const previous = htmlOf(left)
      edit(left)
      assert.notEqual(htmlOf(left), previous)
      assert.equal(htmlOf(left), plainHtml(GRID, ...edits.slice(0, i + 1)))
      await awaitHtml(right, htmlOf(left))
    }
    while (left.can().undo()) left.commands.undo()
    await awaitHtml(right, plainHtml(GRID))
  })
}

const cellStart = (row, attrs) => ({
  insert: '\n',
  attributes: { 'pm:cell': [{ type: 'table', id: 't' }, { type: 'tableRow', id: row }, { type: 'tableCell', start: true, ...(attrs && { attrs }) }] }
})
const storedRow = (id, cells) => [...cells].flatMap(insert => [cellStart(id), { insert }])

test('a short row is widened without a write, and deleting a column keeps the other text', async ({ name }) => {
  const spansWith = last => [...storedRow('1', 'abc'), ...storedRow('2', 'd'), cellStart('2'), { insert: last }]
  await devices.text(0, name).edit(spansWith('e'))
  const editor = await open(name)
  assert.equal(htmlOf(editor), plainHtml(table('a b c', 'd e:2')))
  typeAfter('e', '!')(editor)
  assert.deepEqual(await spansOf(name), spansWith('e!'))
  before('c', 'deleteColumn')(editor)
  await awaitHtml(await open(name), plainHtml(table('a b', 'd e!')))
})

test('any stored spans give a rectangular table with all cells', () => {
  const [random, schema] = [createRandom(1), getSchema(withTablesAndComments())]
  const span = () => random(30) ? [1, 1, 1, 2, 2, 3][random(6)] : [0, -1, 1.5, '2', null, 1e9][random(6)]
  for (let i = 0; i < 500; i++) {
    const list = new BlockList(new Decoder(schema))
    const cells = Array.from({ length: 1 + random(12) }, () => cellStart(`${random(2)}`, { colspan: span(), rowspan: span(), colwidth: [null, 7, ['a']][random(3)] }))
    list.apply(cells.flatMap(cell => [cell, { insert: 'a' }]))
    const doc = schema.node('doc', null, buildContent(schema, list.blocks))
    doc.check()
    assert.deepEqual([doc.childCount, doc.textContent.length, TableMap.get(doc.firstChild).problems], [1, cells.length, null], JSON.stringify(cells))
  }
})

test('overlapping comments reach another editor, and are removed and restored separately', async ({ name }) => {
  await devices.text(0, name).insert(0, 'the hedge grows')
  const [editor, other] = [await open(name), await open(name)]
  editor.commands.setTextSelection({ from: 1, to: 10 })
  addComment(editor, 'first')
  editor.commands.setTextSelection({ from: 5, to: 16 })
  addComment(editor, 'second')
  await awaitEqual(() => commentsOf(other), { first: 'the hedge', second: 'hedge grows' })
  removeComment(other, 'first')
  await awaitEqual(() => commentsOf(editor), { second: 'hedge grows' })
  other.commands.undo()
  await awaitEqual(() => commentsOf(editor), { first: 'the hedge', second: 'hedge grows' })
})

test('the name of a new comment has the hash of its attributes', async ({ name }) => {
  await devices.text(0, name).insert(0, 'a')
  comment('a', 'first')(await open(name))
  assert.deepEqual(await spansOf(name), [{ insert: 'a', attributes: { 'comment:phqqp0': { id: 'first' } } }])
})

for (const stored of ['comment', 'comment:7']) {
  test(`a comment with the stored name '${stored}' keeps its name and unknown attributes, and can be removed`, async ({ name }) => {
    const attributes = { [stored]: { id: '7', author: 'Ann' } }
    await devices.text(0, name).edit([{ insert: 'ab', attributes }])
    const editor = await open(name)
    typeAfter('a', '!')(editor)
    assert.deepEqual(await spansOf(name), [{ insert: 'a!b', attributes }])
    comment('b', '8')(editor)
    assert.deepEqual(commentsOf(editor), { 7: 'a!b', 8: 'b' })
    removeComment(editor, '7')
    await awaitBindings()
    assert.deepEqual(commentsOf(await open(name)), { 8: 'b' })
  })
}

test('comments that are stored under the name of their type read the same, with and without overlap in the schema', async ({ name }) => {
  await devices.text(0, name).edit([{ insert: 'a', attributes: { comment: { id: '1' } } }, { insert: 'bc', attributes: { comment: { id: '2' } } }])
  const editors = [await devices.editor(0, name, { extensions: [...extensionsWith(), nonOverlapping] }), await open(name)]
  assert.deepEqual(editors.map(commentsOf), Array(2).fill({ 1: 'a', 2: 'bc' }))
  editors.forEach(typeAfter('b', '!'))
  await awaitEqual(() => editors.map(commentsOf), Array(2).fill({ 1: 'a', 2: 'b!!c' }))
})

/** Each edit has the same result in an editor that displays the cells as paragraphs, and in an editor with tables. */
const EDITS_WITHOUT_TABLES = {
  typing: ['up', 'a', 'e', 'i', 'low'].map(part => typeAfter(part, '!')),
  'new paragraphs': [...['up', 'a', 'c', 'e'].map(pressEnterAfter), before('d', 'splitBlock'), before('ow', 'splitBlock')],
  'headings and marks': [before('a', 'setHeading', { level: 2 }), before('e', 'setCodeBlock'), on('i', 'setBold'), on('up', 'setBold')],
  'lists and quotes': [before('up', 'toggleBulletList'), before('e', 'toggleBulletList'), before('g', 'toggleTaskList'), before('i', 'setBlockquote')],
  'removed lists': [before('d', 'toggleBulletList'), before('d', 'toggleBulletList'), typeAfter('d', '!')],
  deletions: [on('a', 'deleteSelection'), on('i', 'deleteSelection'), on('up', 'deleteSelection'), on('low', 'deleteSelection')]
}

/** Returns an editor with tables and comments, and an editor without. */
async function openBoth (id, content, ...edits) {
  const editor = await open(id)
  editor.commands.setContent(content)
  for (const edit of edits) edit(editor)
  await spansOf(id)
  return [editor, await devices.editor(0, id, { extensions: [...extensionsWith(), nonOverlapping] })]
}

for (const [title, edits] of Object.entries(EDITS_WITHOUT_TABLES)) {
  test(`an editor without tables keeps a table after ${title}`, async ({ name }) => {
    const [editor, other] = await openBoth(name, GRID, merge('b', 'c'))
    for (const edit of edits) edit(other)
    await awaitHtml(editor, plainHtml(GRID, merge('b', 'c'), ...edits))
    while (other.can().undo()) other.commands.undo()
    await awaitHtml(editor, plainHtml(GRID, merge('b', 'c')))
  })
}

test('an editor without tables keeps a table and comments when the whole document is reformatted', async ({ name }) => {
  const [editor, other] = await openBoth(name, table('a b', 'c d'), comment('a', '1'), comment('a', '2'))
  other.chain().selectAll().unsetAllMarks().setBlockquote().run()
  await awaitEqual(() => editor.view.dom.querySelectorAll('tr > td > blockquote').length, 4)
  assert.deepEqual([editor.view.dom.querySelectorAll('tr').length, commentsOf(editor)], [2, { 1: 'a', 2: 'a' }])
})

test('an editor without tables keeps overlapping comments', async ({ name }) => {
  const [editor, other] = await openBoth(name, '<p>abcde</p>', comment('abcd', '1'), comment('bcde', '2'))
  const edits = [typeAfter('b', '!'), on('c', 'deleteSelection'), before('d', 'splitBlock'), on('d', 'setBold'), comment('ab', '3'), on('e', 'unsetAllMarks')]
  for (const edit of edits) edit(other)
  await awaitEqual(() => commentsOf(editor), { 1: 'ab!d', 2: 'b!de', 3: 'ab' })
})

test('a paragraph that an earlier editor has added stays in its cell when the following row is deleted', async ({ name }) => {
  await devices.text(0, name).edit([...storedRow('1', 'a'), { insert: '\nb' }, ...storedRow('2', 'c')])
  before('c', 'deleteRow')(await open(name))
  await awaitHtml(await open(name), plainHtml(table('a+b')))
})

test('opening writes nothing if a merge has left text directly after a rule in a cell', async ({ name }) => {
  const rule = { insert: '\ufffc', attributes: { ...cellStart('1').attributes, 'pm:node': { type: 'horizontalRule' } } }
  const spans = await devices.text(0, name).edit([rule, { insert: 'a' }, ...storedRow('2', 'b')])
  assert.match((await open(name)).getHTML(), /<hr><p>a<\/p><\/td>.*<\/table><p><\/p>$/)
  assert.deepEqual(await spansOf(name), spans)
})
