// Random histories of three editors. Each typed character and image is unique, so the expected content is what the users
// have inserted and not deleted. A seed determines the commands, but not the device keys or the timing of messages.
import { setImmediate as nextTurn } from 'node:timers/promises'
import { createRandom } from '../editing/support.js'
import { extensionsWith, htmlOf } from './devices.js'

const OFFLINE_BY_ROUND = [[2], [], [0, 1]]
const COMMANDS_PER_ROUND = 14

/** The histories of a group run at once on the same devices, which shares the waits for connections. */
const HISTORIES_PER_GROUP = 25

const press = (editor, key) => editor.view.someProp('handleKeyDown', handle => handle(editor.view, new KeyboardEvent('keydown', { key })))

const COMMANDS = {
  type: (editor, fresh) => editor.view.dispatch(editor.state.tr.insertText(fresh())),
  split: editor => press(editor, 'Enter'),
  join: editor => editor.commands.joinBackward(),
  delete: editor => editor.commands.deleteSelection(),
  replace: (editor, fresh) => COMMANDS.type(editor, fresh),
  paste: (editor, fresh) => editor.view.pasteHTML(`<p>${fresh()}</p><ul><li><b>${fresh()}</b></li></ul>`),
  image: (editor, fresh) => editor.commands.setImage({ src: `${fresh()}.png` }),
  rule: editor => editor.commands.setHorizontalRule(),
  break: editor => editor.commands.setHardBreak(),
  heading: editor => editor.commands.toggleHeading({ level: 2 }),
  code: editor => editor.commands.toggleCodeBlock(),
  bullets: editor => editor.commands.toggleBulletList(),
  numbers: editor => editor.commands.toggleOrderedList(),
  tasks: editor => editor.commands.toggleTaskList(),
  check: editor => editor.commands.updateAttributes('taskItem', { checked: true }),
  indent: editor => press(editor, 'Tab'),
  outdent: editor => editor.commands.liftListItem('listItem'),
  quote: editor => editor.commands.toggleBlockquote(),
  bold: editor => editor.commands.toggleBold(),
  link: editor => editor.commands.toggleLink({ href: '/page' })
}
const WITH_RANGE = ['delete', 'replace', 'bullets', 'tasks', 'quote', 'bold', 'link']

export const TYPING = ['type', 'type', 'type', 'split', 'split', 'join']
export const ALL = [...TYPING, 'indent', 'image', ...Object.keys(COMMANDS)]

function itemsOf (doc) {
  const items = []
  doc.descendants(node => { items.push(...node.text?.replace(/\s/g, '') ?? (node.attrs.src ? [node.attrs.src] : [])) })
  return items
}

function caretPositions (doc, onlyStarts) {
  const positions = []
  doc.descendants((node, pos) => {
    if (!node.isTextblock) return
    const text = onlyStarts ? '' : node.textBetween(0, node.content.size, '', '.')
    for (let i = 0; i <= text.length; i++) if (!(text.codePointAt(i - 1) > 0xffff)) positions.push(pos + 1 + i)
  })
  return positions
}

class History {
  #count = 0
  #inserted = new Set()
  #deleted = new Set()
  #orders = []
  failures = {}

  constructor (seed) {
    this.seed = seed
    this.random = createRandom(Math.imul(seed, 2654435761))
  }

  get editCount () { return this.#orders.length }

  #fresh = () => Array.from({ length: 1 + this.random(4) }, () => String.fromCodePoint((this.random(6) ? 0x4e00 : 0x20000) + this.#count++)).join('')

  run (editor, name) {
    const positions = caretPositions(editor.state.doc, name === 'join')
    const at = this.random(positions.length)
    const end = WITH_RANGE.includes(name) ? Math.min(positions.length - 1, at + 1 + this.random(8)) : at
    if (positions.length > 0) editor.commands.setTextSelection({ from: positions[at], to: positions[end] })
    // The expectation comes from the command's transaction, before the binding has seen the transaction.
    const record = ({ transaction }) => {
      if (transaction.docChanged && transaction.getMeta('addToHistory') !== false) this.#record(transaction)
    }
    editor.on('beforeTransaction', record)
    try {
      COMMANDS[name](editor, this.#fresh)
    } catch (e) {
      if (/dispatchTransaction|target.npm/.test(e.stack)) throw e // Tiptap's commands throw for some selections without any binding.
    } finally {
      editor.off('beforeTransaction', record)
    }
  }

  #record (transaction) {
    const [before, after] = [itemsOf(transaction.before), itemsOf(transaction.doc)]
    for (const item of after) if (!before.includes(item)) this.#inserted.add(item)
    for (const item of before) if (!after.includes(item)) this.#deleted.add(item)
    this.#orders.push(after)
  }

  checkConvergence (editors) {
    for (const editor of editors) editor.state.doc.check()
    if (new Set(editors.map(htmlOf)).size > 1) this.failures.diverged = editors.map(htmlOf)
  }

  checkContent (editor) {
    const items = itemsOf(editor.state.doc)
    const isReordered = order => order.map(item => items.indexOf(item)).filter(at => at >= 0).some((at, i, all) => at < all[i - 1])
    const found = {
      lost: [...this.#inserted].filter(item => !this.#deleted.has(item) && !items.includes(item)),
      doubled: items.filter((item, i) => items.indexOf(item) < i),
      restored: items.filter(item => this.#deleted.has(item) || !this.#inserted.has(item)),
      reordered: this.#orders.find(isReordered) ?? []
    }
    for (const [kind, list] of Object.entries(found)) if (list.length > 0) this.failures[kind] = `${list.join('')} in ${items.join('')}`
  }
}

/** Runs one history, and yields whenever the devices must sync. */
async function * play (devices, history, names) {
  const { seed, random, failures } = history
  const failed = error => { failures.error = error.stack }
  const open = device => devices.editor(device, `history ${seed}`, { extensions: extensionsWith({}, { inline: seed % 2 === 0 }), failed })
  try {
    const editors = await Promise.all([0, 1, 2].map(open))
    if (seed % 10 > 0) for (let i = 0; i < 8; i++) history.run(editors[0], i % 3 === 2 ? 'split' : 'type')
    yield
    for (let round = 0; round < OFFLINE_BY_ROUND.length; round++) {
      for (let i = 0; i < COMMANDS_PER_ROUND; i++) {
        history.run(editors[random(3)], names[random(names.length)])
        for (let turns = random(2) * random(12); turns > 0; turns--) await nextTurn()
      }
      yield
      history.checkConvergence(editors)
    }
    history.checkConvergence([editors[0], await open(1)])
    history.checkContent(editors[0])
    if (history.editCount === 0) throw new Error('no command has changed a document')
  } catch (e) {
    failed(e)
  }
}

/** Yields `{ seed, editCount, failures }` of each history. `failures` maps each kind of failure to its details. */
export async function * runHistories (Devices, first, count, names = ALL) {
  Error.stackTraceLimit = 50
  for (let start = first; start < first + count; start += HISTORIES_PER_GROUP) {
    const devices = await Devices.open(3)
    const histories = Array.from({ length: Math.min(HISTORIES_PER_GROUP, first + count - start) }, (_, i) => new History(start + i))
    const runs = histories.map(history => play(devices, history, names))
    const advance = () => Promise.all(runs.map(run => run.next()))
    try {
      for (const offline of [[], ...OFFLINE_BY_ROUND]) {
        await Promise.all(offline.map(device => devices.disconnect(device)))
        await advance()
        await devices.settle()
      }
      await advance()
    } finally {
      devices.closeEditors()
      await devices.close()
    }
    yield * histories
  }
}
