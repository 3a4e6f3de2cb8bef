// Tests `Text.watch`, `Text.editAt` and the binding loop, without an editor library.
import { TextBinding, awaitBindings } from 'pleach/binding.js'
import { assertEqual, awaitEqual, cleanups, createRandom, failure, withEdit } from './support.js'

const sortedMarks = marks => Object.fromEntries(Object.entries(marks).filter(([, value]) => value !== null).sort())

/** Applies a delta to an array with one span per UTF-16 code unit, independently of the package's functions. */
function applyToCharacters (characters, delta) {
  const rest = [...characters]
  return delta.flatMap(op => {
    const spans = op.insert ? op.insert.split('').map(insert => ({ insert })) : rest.splice(0, op.retain ?? op.delete)
    return op.delete ? [] : spans.map(({ insert, attributes }) => ({ insert, attributes: sortedMarks({ ...attributes, ...op.attributes }) }))
  }).concat(rest)
}

class ModelEditor {
  characters = []
  received = []
  failures = []
  savedStates = []
  isComposing = false

  constructor (text) {
    this.text = text
    this.bind()
    cleanups.push(() => this.binding.stop())
  }

  get value () { return this.characters.map(span => span.insert).join('') }

  bind () {
    this.binding?.stop()
    this.binding = TextBinding.bind(this, this.text, {
      value: this.characters,
      applyRemote: delta => {
        this.received.push(delta)
        this.characters = applyToCharacters(this.characters, delta)
      },
      isComposing: () => this.isComposing,
      savedChanged: isSaved => this.savedStates.push(isSaved),
      failed: e => this.failures.push(e.kind ?? e.stack)
    })
  }

  edit (...delta) {
    this.characters = applyToCharacters(this.characters, delta)
    this.binding.edit(delta)
  }
}

async function openEditor (text) {
  const editor = new ModelEditor(text)
  await awaitEqual(() => editor.binding.isLoaded, true)
  return editor
}

/** Returns a text whose writes fail before or after the commit, and whose results and events arrive in any order. */
function withFaults (text, random) {
  let delivery = Promise.resolve()
  const delay = () => random(2) === 0 && text.read()
  const editAt = async (version, edits) => {
    const fault = random(10)
    if (fault === 0) throw failure('Store')
    const result = await text.editAt(version, edits)
    await delay()
    if (fault <= 2) throw failure(fault === 1 ? 'Store' : 'Interrupted')
    return result
  }
  const watch = (next, failed) => text.watch(event => { delivery = delivery.then(delay).then(() => next(event)) }, failed)
  return { ...withEdit(text, editAt), watch }
}

/** Makes random edits with unique characters. Only the author formats a character, so the expected marks are known. */
async function editRandomly (editors, text, random) {
  const expected = new Map()
  for (let step = 0; step < 100; step++) {
    const author = random(editors.length)
    const editor = editors[author]
    const retain = random(editor.characters.length + 1)
    const character = editor.value[retain]
    const attributes = { [['bold', 'link'][random(2)]]: [null, true, { step }][random(3)] }
    const action = random(10)
    editor.isComposing = random(4) === 0
    if (action === 0) editor.bind()
    else if (action === 1 && character) {
      expected.delete(character)
      editor.edit({ retain }, { delete: 1 })
    } else if (action < 6 && expected.has(character) && character.charCodeAt(0) % 4 === author) {
      expected.set(character, sortedMarks({ ...expected.get(character), ...attributes }))
      editor.edit({ retain }, { retain: 1, attributes })
    } else {
      const insert = String.fromCharCode(0x4e00 + 4 * step + author)
      expected.set(insert, sortedMarks(attributes))
      editor.edit({ retain }, { insert, attributes })
    }
    for (let trips = random(4); trips > 0; trips--) await text.read()
  }
  for (const editor of editors) editor.isComposing = false
  do {
    for (const editor of editors) editor.edit()
    await awaitBindings()
    assertEqual(editors.flatMap(editor => editor.failures).filter(kind => kind !== 'Store'), [])
  } while (!editors.every(editor => editor.binding.isSaved))
  return expected
}

/** Returns a test in which another engine takes over after the event of a write, and `outcome` is the write's result. */
const takeoverTest = (isStored, outcome) => async ({ texts: [text] }) => {
  let listener, stop
  let isFirst = true
  const watch = next => {
    stop = text.watch(listener = next)
    return () => stop()
  }
  const editAt = async (version, edits) => {
    if (!isFirst) return text.editAt(version, edits)
    isFirst = false
    stop()
    const next = { ...version, number: 1 }
    listener({ version: next, isOwnEdit: true, patches: [{ index: 0, deleted: 0, inserted: 'a' }] })
    await text.insert(0, isStored ? 'a!' : '!')
    watch(listener)
    return outcome(next)
  }
  const editor = await openEditor({ ...withEdit(text, editAt), watch })
  editor.edit({ insert: 'a' })
  editor.edit({ retain: 1 }, { insert: 'b' })
  await awaitBindings()
  assertEqual([await text.read(), editor.value, editor.failures], ['ab!', 'ab!', []])
}

const interrupt = () => Promise.reject(failure('Interrupted'))

export const tests = {
  async editAt_watchedText_writesOnlyAtLatestVersion ({ texts: [text] }) {
    const events = []
    const stop = text.watch(event => events.push(event))
    await awaitEqual(() => events.map(({ exists, spans }) => [exists, spans]), [[false, []]])
    const version = await text.editAt(events[0].version, [{ insert: '😀aaa' }])
    assertEqual(await text.editAt(events[0].version, [{ insert: 'late' }]), null)
    assertEqual(await text.editAt(version, []), version)
    assertEqual(await text.editAt(version, [{ retain: 1 }, { delete: 1 }]).catch(e => e.kind), 'InvalidQuery')
    await text.delete(3, 1)
    await text.mark(2, 1, { bold: true })
    await awaitEqual(() => events.slice(1).map(({ isOwnEdit, patches }) => [isOwnEdit, ...patches.map(sortedMarks)]), [
      [true, { deleted: 0, index: 0, inserted: '😀aaa' }],
      [false, { deleted: 1, index: 3, inserted: '' }],
      [false, { index: 2, length: 1, marks: { bold: true } }]
    ])
    assertEqual(events[1].version, version)
    stop()
    assertEqual(await text.editAt(events[3].version, [{ insert: 'stopped' }]), null)
  },

  async binding_randomEditsAndFaults_storesEachEditOnce ({ texts: [text], seed }) {
    const random = createRandom(Math.imul(seed, 0x9e3779b9))
    const editors = [text, text, ...[1, 2].map(i => withFaults(text, createRandom(seed + i)))].map(one => new ModelEditor(one))
    try {
      const expected = await editRandomly(editors, text, random)
      const stored = applyToCharacters([], await text.spans())
      assertEqual(stored.map(Object.values).sort(), [...expected].sort())
      for (const editor of editors) await awaitEqual(() => editor.characters, stored)
    } catch (e) {
      throw new Error(`${e.stack}\nRepeat with ./mvnw -pl testing/verification -am test -Dtest=EditingTest -Dpleach.editing.seeds=${seed}`)
    }
  },

  binding_takeoverWithReceipt_storesEditOnce: takeoverTest(true, version => version),
  binding_takeoverBeforeCommit_storesEditOnce: takeoverTest(false, () => null),
  binding_interruptedAfterCommit_storesEditOnce: takeoverTest(true, interrupt),
  binding_interruptedBeforeCommit_storesEditOnce: takeoverTest(false, interrupt),

  async binding_engineClosedDuringTyping_continuesOnNextEngine ({ open, id }) {
    const first = await open('takeover')
    const second = await open('takeover')
    const text = (await second.publicDatabase('notes')).collection('notes').text(id, 'text')
    const editor = await openEditor(text)
    let closing
    for (let retain = 0; retain < 10; retain++) {
      editor.edit({ retain }, { insert: 'a' })
      if (retain === 4) closing = first.close()
      else await text.read()
    }
    await Promise.all([closing, awaitBindings()])
    await text.insert(0, '!')
    await awaitEqual(async () => [await text.read(), editor.value, editor.failures], ['!aaaaaaaaaa', '!aaaaaaaaaa', []])
    await second.close()
  },

  async binding_refusedWatch_reportsFailureAndKeepsEdit ({ databases: [database], id }) {
    const editor = new ModelEditor(database.collection('todos').text(id, '_id'))
    editor.edit({ insert: 'a' })
    await awaitBindings()
    assertEqual([editor.value, editor.binding.isSaved, editor.failures], ['a', false, ['InvalidQuery']])
  },

  async binding_twoEditorsDeleteSameOfEqualCharacters_deletesOne ({ texts: [text] }) {
    await text.insert(0, 'aa')
    for (const editor of [await openEditor(text), await openEditor(text)]) editor.edit({ delete: 1 })
    await awaitBindings()
    assertEqual(await text.read(), 'a')
  },

  async binding_composition_defersChangesButStoresEdits ({ texts: [text] }) {
    const editor = await openEditor(text)
    editor.isComposing = true
    await text.insert(0, '!')
    editor.edit({ insert: 'a' })
    await awaitBindings()
    assertEqual([await text.read(), editor.received, editor.savedStates], ['a!', [], [false, true]])
    editor.isComposing = false
    editor.edit()
    await awaitEqual(() => editor.received, [[{ retain: 1 }, { insert: '!' }]])
  },

  async binding_forbiddenEdit_restoresMarks ({ texts: [text] }) {
    await text.edit([{ insert: 'ab', attributes: { bold: true } }])
    const editor = await openEditor(withEdit(text, () => Promise.reject(failure('NotAllowed'))))
    const before = editor.characters
    editor.edit({ delete: 1 }, { retain: 1, attributes: { bold: null, italic: true } }, { insert: 'c' })
    await awaitBindings()
    assertEqual([editor.characters, editor.failures], [before, ['NotAllowed']])
  },

  async binding_editLargerThanCommit_storesEditInParts ({ texts: [text] }) {
    const editor = await openEditor(text)
    const spans = [...'abcdefg'].map(insert => ({ insert, attributes: { link: insert.repeat(100_000) } }))
    editor.edit(...spans)
    editor.edit({ retain: 7 }, { insert: '!' })
    await awaitBindings()
    assertEqual([editor.failures, editor.savedStates], [[], [false, true]])
    assertEqual(applyToCharacters([], await text.spans()), applyToCharacters([], [...spans, { insert: '!' }]))
  },

  async binding_longPasteAndDeletion_storesBoth ({ texts: [text] }) {
    const editor = await openEditor(text)
    editor.edit({ insert: `a${'垣'.repeat(100_000)}b` })
    await awaitBindings()
    assertEqual((await text.read()).length, 100_002)
    editor.edit({ retain: 1 }, { delete: 100_000 })
    await awaitBindings()
    assertEqual([await text.read(), editor.failures], ['ab', []])
  },

  async binding_unstorableMarks_revertsOnlyThoseMarks ({ texts: [text] }) {
    const stored = { insert: 'a', attributes: { link: '/a' } }
    await text.edit([stored])
    const editor = await openEditor(text)
    const links = ['x'.repeat(300_000), '\ud800', JSON.parse('['.repeat(70) + ']'.repeat(70))]
    editor.edit({ retain: 1, attributes: { link: links[0] } }, ...links.map(link => ({ insert: 'b', attributes: { bold: true, link } })))
    editor.edit({ retain: 4 }, { insert: '\ud800!' })
    await awaitBindings()
    const expected = applyToCharacters([], [stored, { insert: 'bbb', attributes: { bold: true } }, { insert: '\ufffd!' }])
    assertEqual(editor.failures, Array(4).fill('InvalidArgument'))
    assertEqual([editor.characters, applyToCharacters([], await text.spans())], [expected, expected])
  },

  async binding_keystrokeInLongText_exchangesOnlyTheChange ({ texts: [text] }) {
    await text.insert(0, 'a'.repeat(10_000))
    const messages = []
    const recording = target => (...args) => {
      messages.push(args)
      return target(...args)
    }
    const editor = await openEditor({ ...withEdit(text, recording(text.editAt.bind(text))), watch: next => text.watch(recording(next)) })
    messages.length = 0
    editor.edit({ retain: 5000 }, { insert: 'b' })
    await awaitBindings()
    assertEqual([messages.length, JSON.stringify(messages).length < 500, (await text.read()).indexOf('b')], [2, true, 5000])
  }
}
