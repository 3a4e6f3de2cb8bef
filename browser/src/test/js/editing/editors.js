// Tests the bindings of text areas and of CodeMirror.
import { history, redo, undo } from '@codemirror/commands'
import { EditorView } from '@codemirror/view'
import { awaitBindings } from 'pleach/binding.js'
import { sharedText } from 'pleach/codemirror.js'
import { bindInput } from 'pleach/input.js'
import { addElement, assertEqual, awaitEqual, cleanups, createRandom, failure, testsOf, typeInto, withEdit } from './support.js'

function createInput (text, options, tag = 'textarea') {
  const input = addElement(tag)
  let cursors = []
  const stop = bindInput(text, input, { ...options, onCursors: now => { cursors = now } })
  cleanups.push(stop)
  const pressZ = shiftKey => input.dispatchEvent(new KeyboardEvent('keydown', { key: 'z', ctrlKey: true, shiftKey }))
  return {
    stop,
    value: () => input.value,
    focus: () => input.focus(),
    select: (from, to = from) => input.setSelectionRange(from, to),
    type: characters => typeInto(input, characters),
    undo: () => pressZ(false),
    redo: () => pressZ(true),
    names: () => cursors.map(({ name }) => name),
    highlighted: () => cursors.map(({ anchor, head }) => input.value.slice(anchor, head)).join('')
  }
}

function createCodeMirror (text, options) {
  const view = new EditorView({ extensions: [history(), sharedText(text, options)], parent: document.body })
  const all = selector => [...view.dom.querySelectorAll(selector)]
  cleanups.push(() => view.destroy())
  return {
    stop: () => view.destroy(),
    value: () => String(view.state.doc),
    focus: () => view.focus(),
    select: (anchor, head) => view.dispatch({ selection: { anchor, head } }),
    type: characters => view.dispatch(view.state.replaceSelection(characters), { userEvent: 'input.type' }),
    undo: () => undo(view),
    redo: () => redo(view),
    names: () => all('.cm-remoteCaret').map(caret => caret.dataset.name),
    highlighted: () => all('.cm-remoteSelection').map(mark => mark.textContent).join('')
  }
}

const sorted = characters => [...characters].sort().join('')

/** Waits until all editors and replicas are equal, and consist of exactly the expected characters. */
const awaitConverged = (editors, texts, expected) => awaitEqual(async () => {
  const values = [...await Promise.all(texts.map(text => text.read())), ...editors.map(editor => editor.value())]
  return [...new Set(values)].map(sorted)
}, [sorted(expected)])

/** Makes random edits, with zero to three round trips to an engine between two edits. Returns the remaining characters. */
async function typeRandomly (editors, texts, seed, { nextCharacter, deletes }) {
  const random = createRandom(seed)
  let expected = []
  for (let step = 0; step < 120; step++) {
    const author = random(editors.length)
    const editor = editors[author]
    const characters = [...editor.value()]
    const index = random(characters.length + 1)
    const at = characters.slice(0, index).join('').length
    if (deletes && random(5) === 0) {
      const deleted = characters.slice(index, index + 1 + random(3))
      expected = expected.filter(character => !deleted.includes(character))
      editor.select(at, at + deleted.join('').length)
      editor.type('')
    } else {
      if (random(3) === 0) editor.select(at)
      expected.push(nextCharacter(step, author, random))
      editor.type(expected.at(-1))
    }
    for (let trips = random(4); trips > 0; trips--) await texts[random(2)].read()
  }
  await awaitConverged(editors, texts, expected)
  return expected
}

/** Creates editors on two peers. Editors of the same peer cause most of the rejected writes. */
const createEditors = texts => [createCodeMirror(texts[0]), createInput(texts[1]), createInput(texts[0]), createCodeMirror(texts[1])]

const commonTests = {
  async remoteEditInsideOwnEdit_undoesOnlyOwnEdit (create, { texts }) {
    const editor = create(texts[0])
    editor.type('abcd')
    await awaitEqual(() => texts[1].read(), 'abcd')
    await texts[1].edit([{ insert: '1' }, { retain: 2 }, { insert: '2' }, { retain: 2 }, { insert: '3' }])
    await awaitEqual(editor.value, '1ab2cd3')
    editor.undo()
    await awaitEqual(() => texts[1].read(), '123')
    editor.undo()
    editor.redo()
    await awaitEqual(() => texts[1].read(), '1ab2cd3')
  },

  async remoteReplacement_survivesUndo (create, { texts: [text] }) {
    const editor = create(text)
    editor.type('water the hedge')
    await awaitBindings()
    await text.edit([{ delete: 15 }, { insert: 'feed all hens' }])
    await awaitEqual(editor.value, 'feed all hens')
    editor.undo()
    assertEqual(editor.value(), 'feed all hens')
  },

  async remoteEditsAroundSelection_keepSelection (create, { texts: [text] }) {
    await text.insert(0, 'abc')
    const editor = create(text)
    await awaitEqual(editor.value, 'abc')
    editor.select(1, 2)
    await text.edit([{ retain: 1 }, { insert: '😀' }, { retain: 1 }, { insert: '!' }])
    await awaitEqual(editor.value, 'a😀b!c')
    editor.type('B')
    await awaitEqual(() => text.read(), 'a😀B!c')
  },

  async cursors_followEditsAndDisappear (create, { texts: [text], databases: [database] }) {
    const [ann, bob] = ['Ann', 'Bob'].map(name => create(text, { cursors: { database, name } }))
    ann.focus()
    await awaitEqual(bob.names, ['Ann'])
    ann.type('the hedge')
    ann.select(4, 9)
    await awaitEqual(bob.highlighted, 'hedge')
    bob.type('cut ')
    assertEqual(bob.highlighted(), 'hedge')
    ann.stop()
    await awaitEqual(bob.names, [])
  },

  async carriageReturnsAndMarks_arePreserved (create, { texts: [text] }) {
    await text.edit([{ insert: 'a\r\n' }, { insert: 'b', attributes: { bold: true } }])
    const editor = create(text)
    await awaitEqual(() => editor.value().at(-1), 'b')
    editor.select(editor.value().length)
    editor.type('c')
    await awaitEqual(async () => (await text.spans()).map(span => [span.insert, span.attributes]), [['a\r\n', null], ['bc', { bold: true }]])
  },

  async editsOfSurrogates_storeWholeCharacters (create, { texts: [text] }) {
    await text.insert(0, '😀😀')
    const editor = create(text)
    await awaitEqual(editor.value, '😀😀')
    for (const [from, to, insert] of [[1, 2, '\ude01'], [1, 3, ''], [2, 2, '\ud83d'], [3, 3, '\ude02'], [1, 1, 'x']]) {
      editor.select(from, to)
      editor.type(insert)
      await awaitBindings()
      assertEqual(await text.read(), editor.value().toWellFormed())
    }
  },

  async stoppedBeforeFirstRead_storesEdits (create, { texts: [text] }) {
    await text.insert(0, 'c')
    const editor = create(text)
    for (const character of 'ab') editor.type(character)
    editor.stop()
    await awaitEqual(() => text.read(), 'abc')
  },

  async forbiddenEdit_isReverted (create, { texts: [text] }) {
    await text.insert(0, 'abc')
    const kinds = []
    const editor = create(withEdit(text, () => Promise.reject(failure('NotAllowed'))), { failed: e => kinds.push(e.kind) })
    await awaitEqual(editor.value, 'abc')
    editor.select(1, 2)
    editor.type('x')
    await awaitEqual(() => [editor.value(), kinds], ['abc', ['NotAllowed']])
  },

  async failedWrites_areStoredOnce (create, { texts: [text] }) {
    const kinds = []
    const editor = create(withEdit(text, async (version, edits) => {
      if (kinds.length === 0) throw failure('Store')
      const result = await text.editAt(version, edits)
      if (version.number > 0 || edits.length === 0) return result
      await text.insert(0, '!')
      throw failure('Interrupted')
    }), { failed: e => kinds.push(e.kind) })
    for (const character of 'abc') {
      editor.type(character)
      await awaitBindings()
    }
    assertEqual([await text.read(), kinds], ['!abc', ['Store']])
  }
}

export const tests = {
  ...testsOf('bindInput', createInput, commonTests),
  ...testsOf('sharedText', createCodeMirror, commonTests),

  async bindInput_singleLineInput_preservesLineBreaks ({ texts: [text] }) {
    await text.insert(0, 'a\nbc')
    const editor = createInput(text, {}, 'input')
    await awaitEqual(editor.value, 'abc')
    editor.select(2)
    editor.type('!')
    await awaitEqual(() => text.read(), 'a\nb!c')
    editor.select(1, 2)
    editor.type('')
    await awaitEqual(() => text.read(), 'a\n!c')
  },

  async cursors_inStringThatWasNeverEdited_areShared ({ texts: [text], databases: [database], id }) {
    await database.collection('todos').insertOne({ _id: id, text: 'the hedge' })
    const [ann, bob] = ['Ann', 'Bob'].map(name => createInput(text, { cursors: { database, name } }))
    await awaitEqual(ann.value, 'the hedge')
    ann.select(4, 9)
    ann.focus()
    await awaitEqual(bob.highlighted, 'hedge')
  },

  async cursors_malformedOrBeyondLimits_areOmitted ({ databases: [database] }) {
    const id = 'long'.repeat(60)
    const text = database.collection('todos').text(id, 'text')
    await text.insert(0, 'a')
    const end = await text.cursor(0)
    const valid = { name: '', color: '#000000', anchor: end, head: end }
    const editor = createCodeMirror(text, { cursors: { database } })
    const values = { a: null, b: { ...valid, color: 'red; top: 0' }, c: { ...valid, head: '?' }, d: { ...valid, name: 'n'.repeat(41) } }
    const sharing = database.shareValues(JSON.stringify(['cursors', 'todos', 'text', id]).slice(0, 240), values, () => {})
    cleanups.push(sharing.stop)
    await awaitEqual(editor.names, ['n'.repeat(40)])
    await sharing.set({ ...Array(101).fill(valid) })
    await awaitEqual(() => editor.names().length, 100)
  },

  async editors_randomInsertsAndDeletes_converge ({ texts, seed }) {
    const nextCharacter = (step, author, random) => String.fromCodePoint([0x4e00, 0x1f400][random(2)] + step)
    await typeRandomly(createEditors(texts), texts, seed, { nextCharacter, deletes: true })
  },

  async editors_randomEqualCharacters_converge ({ texts, seed }) {
    await typeRandomly(createEditors(texts), texts, seed, { nextCharacter: (step, author, random) => 'aab \n'[random(5)] })
  },

  async editors_randomInsertsThenUndo_keepCharactersOfOthers ({ texts, seed }) {
    const editors = createEditors(texts)
    let expected = await typeRandomly(editors, texts, seed, { nextCharacter: (step, author) => String.fromCodePoint(0x4e00 + 4 * step + author) })
    for (const [author, editor] of editors.entries()) {
      expected.forEach(editor.undo)
      expected = expected.filter(character => character.codePointAt(0) % 4 !== author)
      await awaitConverged(editors, texts, expected)
    }
  }
}
