// Tests that binding, unbinding and resetting an editor do not change the stored text.
import { EditorState, StateEffect } from '@codemirror/state'
import { EditorView } from '@codemirror/view'
import { awaitBindings } from 'pleach/binding.js'
import { sharedText } from 'pleach/codemirror.js'
import { bindInput } from 'pleach/input.js'
import { bindQuill } from 'pleach/quill.js'
import Quill from 'quill'
import { addElement, assertEqual, awaitEqual, cleanups, createRandom, failure, testsOf, typeInto, withEdit } from './support.js'

/** Returns a function that stops the previous binding and creates another binding, as a React effect does. */
function rebinding (bind, target) {
  let stop
  cleanups.push(() => stop?.())
  return (text, failed, { stopsPrevious = true } = {}) => {
    if (stopsPrevious) stop?.()
    stop = bind(text, target, failed)
  }
}

function createInput () {
  const input = addElement('textarea')
  return {
    bind: rebinding(bindInput, input),
    value: () => input.value,
    select: at => input.setSelectionRange(at, at),
    type: characters => typeInto(input, characters)
  }
}

function createCodeMirror () {
  const view = new EditorView({ parent: document.body })
  cleanups.push(() => view.destroy())
  return {
    view,
    bind: (text, failed) => view.dispatch({ effects: StateEffect.reconfigure.of(sharedText(text, { failed })) }),
    value: () => String(view.state.doc),
    select: anchor => view.dispatch({ selection: { anchor } }),
    type: characters => view.dispatch(view.state.replaceSelection(characters))
  }
}

function createCodeMirrorWithNewStates () {
  const { view, ...editor } = createCodeMirror()
  const bind = (text, failed) =>
    view.setState(EditorState.create({ doc: view.state.doc, selection: view.state.selection, extensions: sharedText(text, { failed }) }))
  return { ...editor, bind }
}

function createQuill () {
  const quill = new Quill(addElement('div'), { modules: { history: { userOnly: true } } })
  return {
    quill,
    bind: rebinding(bindQuill, quill),
    value: () => quill.getText(),
    select: at => quill.setSelection(at),
    type (characters) {
      const { index } = quill.getSelection(true)
      quill.insertText(index, characters, 'user')
      quill.setSelection(index + characters.length)
    }
  }
}

/** Returns an editor that displays '[]' and a line break, with the caret between the brackets. */
async function openEditor (create, text, bound = text, failed) {
  await text.insert(0, '[]\n')
  const editor = create()
  editor.bind(bound, failed)
  editor.bind(bound, failed) // as in React's StrictMode
  await awaitEqual(editor.value, '[]\n')
  editor.select(1)
  return editor
}

async function assertStored (editor, text, expected) {
  await awaitBindings()
  assertEqual(await text.read(), expected)
  await awaitEqual(editor.value, expected)
}

const commonTests = {
  async randomRebindingDuringTyping_keepsOrder (create, { texts: [text], databases: [database], id, seed }) {
    const editor = await openEditor(create, text)
    const random = createRandom(seed)
    const typed = 'abcdefghijklmnopqrstuvwxyz'
    const remoteEdits = []
    for (const character of typed) {
      if (random(5) === 0) remoteEdits.push(text.insert(0, '!'))
      editor.type(character)
      for (let count = random(3); count > 0; count--) editor.bind(database.collection('todos').text(id, 'text'))
      for (let trips = random(3); trips > 0; trips--) await text.read()
    }
    await Promise.all(remoteEdits)
    await assertStored(editor, text, `${'!'.repeat(remoteEdits.length)}[${typed}]\n`)
  },

  async boundToOtherTextDuringWrite_keepsTextsSeparate (create, { texts: [text], databases: [database], id }) {
    const { promise, resolve } = Promise.withResolvers()
    const editor = await openEditor(create, text, withEdit(text, (...args) => promise.then(() => text.editAt(...args))))
    const other = database.collection('todos').text(id, 'other')
    await other.insert(0, 'other\n')
    editor.type('a')
    editor.bind(other)
    await awaitEqual(editor.value, 'other\n')
    await text.insert(0, '!')
    resolve()
    await awaitEqual(() => text.read(), '![a]\n')
    await assertStored(editor, other, 'other\n')
  },

  async boundToOtherTextWithoutStop_keepsFirstText (create, { texts: [text], databases: [database], id }) {
    const editor = await openEditor(create, text)
    const other = database.collection('todos').text(id, 'other')
    await other.insert(0, 'other\n')
    editor.bind(other, undefined, { stopsPrevious: false })
    await awaitEqual(editor.value, 'other\n')
    editor.select(0)
    editor.type('an')
    await assertStored(editor, other, 'another\n')
    assertEqual(await text.read(), '[]\n')
  },

  async reboundAfterFailedWrite_keepsEditAndReportsOnce (create, { texts: [text] }) {
    let isFull = true
    const kinds = []
    const bound = withEdit(text, (...args) => isFull ? Promise.reject(failure('Store')) : text.editAt(...args))
    const failed = e => kinds.push(e.kind)
    const editor = await openEditor(create, text, bound, failed)
    editor.type('a')
    await awaitEqual(() => kinds, ['Store'])
    editor.bind(bound, failed)
    await awaitBindings()
    isFull = false
    editor.type('b')
    await assertStored(editor, text, '[ab]\n')
    assertEqual(kinds, ['Store'])
  }
}

export const tests = {
  ...testsOf('bindInput', createInput, commonTests),
  ...testsOf('sharedText', createCodeMirror, commonTests),
  ...testsOf('sharedTextInNewState', createCodeMirrorWithNewStates, commonTests),
  ...testsOf('bindQuill', createQuill, commonTests),

  async sharedText_changeInReconfiguration_isStoredOnlyForSameText ({ texts: [text], databases: [database], id }) {
    const editor = await openEditor(createCodeMirror, text)
    const other = database.collection('todos').text(id, 'other')
    for (const next of [text, other]) {
      editor.view.dispatch({ changes: { from: 1, insert: 'a' }, effects: StateEffect.reconfigure.of(sharedText(next)) })
    }
    await assertStored(editor, other, '')
    assertEqual(await text.read(), '[a]\n')
  },

  async sharedText_viewRecreatedDuringWrites_keepsOrder ({ texts: [text] }) {
    let { view } = await openEditor(createCodeMirror, text)
    cleanups.push(() => view.destroy())
    for (const character of 'hello') {
      view.dispatch(view.state.replaceSelection(character))
      view.destroy()
      view = new EditorView({ doc: view.state.doc, selection: view.state.selection, extensions: sharedText(text) })
    }
    await assertStored({ value: () => String(view.state.doc) }, text, '[hello]\n')
  },

  async bindInput_maskInLaterListener_storesAndUndoesMaskedEdit ({ texts: [text] }) {
    const input = addElement('input')
    const editor = { value: () => input.value }
    cleanups.push(bindInput(text, input))
    input.addEventListener('input', () => { input.value = input.value.toUpperCase().replace('?', '') })
    await text.insert(0, 'A')
    await awaitEqual(editor.value, 'A')
    input.setSelectionRange(1, 1)
    typeInto(input, 'b')
    await text.insert(0, '1')
    await awaitEqual(async () => [await text.read(), input.value], ['1AB', '1AB'])
    input.setSelectionRange(0, 0)
    typeInto(input, '?')
    input.dispatchEvent(new KeyboardEvent('keydown', { key: 'z', ctrlKey: true }))
    await assertStored(editor, text, '1A')
  },

  async bindInput_formResetInShadowTree_keepsTextUntilStopped ({ texts: [text] }) {
    await text.insert(0, 'ad')
    const root = addElement('div').attachShadow({ mode: 'open' })
    root.innerHTML = '<form><input value="default"></form>'
    const input = root.querySelector('input')
    const stop = bindInput(text, input)
    await awaitEqual(() => input.value, 'ad')
    input.setSelectionRange(1, 1)
    for (const character of 'bc') {
      input.form.reset()
      typeInto(input, character)
    }
    input.form.reset()
    input.value += '!'
    input.dispatchEvent(new InputEvent('input'))
    await assertStored({ value: () => input.value }, text, 'abcd!')
    stop()
    input.form.reset()
    assertEqual(input.value, 'default')
  },

  async bindQuill_embeds_areRemovedAndReported ({ texts: [text] }) {
    const errors = []
    const editor = await openEditor(createQuill, text, text, e => errors.push([e.kind, e.message.match(/\((.*)\)/)[1]]))
    editor.quill.updateContents([{ retain: 1 }, { insert: 'a' }, { insert: { image: 'data:,' } }, { insert: 'b', attributes: { bold: true } }], 'user')
    editor.quill.insertEmbed(0, 'video', 'about:blank', 'silent')
    await assertStored(editor, text, '[ab]\n')
    assertEqual(editor.quill.getContents().diff(new (Quill.import('delta'))(await text.spans())).ops, [])
    assertEqual(errors, [['InvalidArgument', 'image'], ['InvalidArgument', 'video']])
  },

  async bindQuill_remoteChangesOfFinalLineBreak_keepOneLineBreak ({ texts: [text] }) {
    const editor = await openEditor(createQuill, text)
    const steps = [
      [[{ retain: 2 }, { delete: 1 }, { insert: 'a' }], [{ insert: '[]a\n' }]],
      [[{ retain: 3 }, { insert: 'b' }], [{ insert: '[]ab\n' }]],
      [[{ retain: 4 }, { insert: '\n', attributes: { header: 1 } }], [{ insert: '[]ab' }, { attributes: { header: 1 }, insert: '\n' }]],
      [[{ retain: 5 }, { insert: 'c\n' }], [{ insert: '[]ab' }, { attributes: { header: 1 }, insert: '\n' }, { insert: 'c\n' }]],
      [[{ insert: 'd\n' }, { delete: 7 }], [{ insert: 'd\n' }]],
      [[{ delete: 2 }], [{ insert: '\n' }]]
    ]
    for (const [edits, expected] of steps) {
      await text.edit(edits)
      await awaitEqual(() => editor.quill.getContents().diff(new (Quill.import('delta'))(expected)).ops, [])
    }
    assertEqual(await text.read(), '')
    editor.type('e')
    await assertStored(editor, text, 'e\n')
  },

  async bindQuill_silentInsertion_keepsPositions ({ texts: [text] }) {
    const editor = await openEditor(createQuill, text)
    editor.quill.insertText(0, '!', 'silent')
    editor.type('a')
    await assertStored(editor, text, '![a]\n')
  }
}
