// Directed tests of the Quill binding: node quill.mjs
import './environment.js'
import assert from 'node:assert/strict'
import { after, afterEach, test } from 'node:test'
import { awaitEqual, createRandom } from '../editing/support.js'

const { Element, HTMLElement, MutationObserver, Text, DOMParser } = window
Object.assign(globalThis, { Element, HTMLElement, MutationObserver, Text, DOMParser })

const { default: Quill } = await import('quill')
const { awaitBindings } = await import('pleach/binding')
const { bindQuill } = await import('pleach/quill')
const { TestNetwork } = await import('pleach/testing')

/** A format whose value may have any type. */
Quill.register(class Due extends Quill.import('blots/inline') {
  static blotName = 'due'
  static tagName = 'time'
  static create (value) { return Object.assign(super.create(), { due: value }) }
  static formats (node) { return node.due }
})

const network = new TestNetwork()
const notes = (await (await network.open()).publicDatabase(crypto.randomUUID())).collection('notes')
const errors = []
after(() => network.close())
afterEach(() => assert.deepEqual(errors.splice(0), []))

/** Stores a text, and binds an editor. `prepare` receives the editor before the binding does. */
async function open (content, prepare = () => {}, options = {}) {
  const text = notes.text(crypto.randomUUID(), 'body')
  await text.edit(typeof content === 'string' ? [{ insert: content }] : content)
  const quill = new Quill(document.body.appendChild(document.createElement('div')), { modules: { history: { userOnly: true } }, ...options })
  prepare(quill)
  bindQuill(text, quill, error => errors.push(error))
  await awaitEqual(() => quill.isEnabled(), true)
  return { text, quill }
}

/** Waits until the editor has received the stored edits, and has stored its own edits. */
async function settle () {
  await awaitBindings()
  await network.awaitInSync()
  await awaitBindings()
}

async function assertTexts ({ text, quill }, stored, displayed = stored) {
  await settle()
  assert.deepEqual([await text.read(), quill.getText()], [stored, displayed])
}

test('edit_withFormatThatCannotBeStored_keepsTheCharactersAndReportsTheFormat', async () => {
  for (const value of [1e17, Temporal.PlainDate.from('2026-05-01')]) {
    const note = await open('a\n')
    note.quill.updateContents([{ retain: 1 }, { insert: 'b', attributes: { due: value } }], 'user')
    await assertTexts(note, 'ab\n')
    assert.match(errors.splice(0).join(), /the format 'due' was not applied/)
  }
})

test('edit_afterStoredCarriageReturns_changesTheSelectedCharacters', async () => {
  const note = await open('a\r\nb\r\npay 100\n')
  note.quill.deleteText(10, 1, 'user')
  await assertTexts(note, 'a\r\nb\r\npay 10\n', 'a\nb\npay 10\n')
})

test('edit_afterReceivedCarriageReturns_changesTheSelectedCharacters', async () => {
  const note = await open('xyz\n')
  await note.text.insert(0, 'a\r\n')
  await settle()
  note.quill.deleteText(3, 1, 'user')
  await assertTexts(note, 'a\r\nxz\n', 'a\nxz\n')
})

test('edit_byListenerOfRemoteChange_isReverted', async () => {
  const note = await open('xyz\n')
  note.quill.once('text-change', () => note.quill.insertText(0, '> '))
  await note.text.insert(3, '!')
  await assertTexts(note, 'xyz!\n')
})

for (const event of ['text-change', 'editor-change']) {
  test(`edit_byEarlierListenerOfLocalChange_isStoredInOrder (${event})`, async () => {
    const note = await open('abcd\n', quill => quill.on(event, () => {
      if (quill.getLength() > 6) quill.deleteText(5, quill.getLength() - 6)
    }))
    note.quill.insertText(0, '123', 'user')
    note.quill.insertText(5, '!', 'user')
    await assertTexts(note, '123ab\n')
  })
}

test('edit_byListenerOfLoadedText_isReverted', async () => {
  const note = await open('xyz\n', quill => quill.once('text-change', () => quill.insertText(0, '> ')))
  await assertTexts(note, 'xyz\n')
})

test('remoteChange_duringComposition_keepsTheComposedCharacters', async () => {
  const note = await open('ab\ncd\n')
  const { root } = note.quill
  root.dispatchEvent(new window.Event('compositionstart'))
  root.firstChild.firstChild.data = 'ab日'
  await note.text.insert(4, '!')
  await settle()
  root.firstChild.firstChild.data = 'ab日本'
  root.dispatchEvent(new window.Event('compositionend'))
  await assertTexts(note, 'ab日本\nc!d\n')
})

test('remoteChange_appendedWithoutLineBreak_keepsPositions', async () => {
  const note = await open('ab')
  await note.text.insert(2, '\ncd')
  await settle()
  note.quill.insertText(4, '!', 'user')
  await assertTexts(note, 'ab\nc!d\n')
})

test('edit_textWithDisabledFormat_keepsTheFormat', async () => {
  const note = await open([{ insert: 'ab', attributes: { bold: true } }, { insert: '\n' }], undefined, { formats: ['italic'] })
  note.quill.insertText(0, '!', 'user')
  await assertTexts(note, '!ab\n')
  assert.deepEqual((await note.text.spans())[1], { insert: 'ab', attributes: { bold: true } })
})

test('edit_replacingAnEmoji_isStored', async () => {
  const note = await open('a😀b\n')
  note.quill.root.firstChild.firstChild.data = 'a😁b'
  await assertTexts(note, 'a😁b\n')
})

for (const [name, op, expected] of [
  ['deletion', { delete: 1 }, '\ufffd😁'],
  ['deletion of two halves', { delete: 2 }, '😁'],
  ['insertion', { insert: 'x' }, '\ufffdx\ufffd😁'],
  ['format', { retain: 2, attributes: { bold: true } }, '😀😁']
]) {
  test(`edit_insideSurrogatePair_doesNotBlockLaterEdits (${name})`, async () => {
    const note = await open('😀😁\n')
    note.quill.updateContents([{ retain: 1 }, op], 'user')
    note.quill.insertText(0, '!', 'user')
    await assertTexts(note, `!${expected}\n`)
  })
}

test('edit_setText_isStored', async () => {
  const note = await open('ab')
  note.quill.setText('x\r\ny')
  await assertTexts(note, 'x\ny\n')
})

test('edits_randomWithLineBreaksAndFormats_keepEditorAndTextEqual', async () => {
  const random = createRandom(1)
  const pick = values => values[random(values.length)]
  const { text, quill } = await open('ab')
  for (let step = 0; step < 300; step++) {
    const isLocal = random(2) === 0
    const length = isLocal ? quill.getLength() : (await text.read()).length
    const at = random(length + 1)
    const count = Math.min(length - at, 1 + random(6))
    const attributes = pick([{ bold: true }, { bold: null }, { list: 'bullet' }, { 'code-block': 'plain' }])
    const insert = pick(step < 150 ? ['\n', 'x\ny', `${step}`] : ['\r', '\n', '\r\n', `${step}`])
    const edit = count > 0 ? pick([{ insert }, { delete: count }, { retain: count, attributes }]) : { insert }
    const ops = at > 0 ? [{ retain: at }, edit] : [edit]
    if (isLocal) quill.updateContents(ops, 'user')
    else await text.edit(ops)
    const edited = isLocal ? quill.getText() : await text.read()
    await settle()
    assert.equal(isLocal ? quill.getText() : await text.read(), edited)
    assert.equal(quill.getText(), (await text.read()).replace(/\n?$/, '\n').replace(/\r\n?/g, '\n'), `step ${step}`)
  }
})
