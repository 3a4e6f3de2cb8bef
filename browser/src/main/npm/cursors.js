// Shares the selection of an editor, and tracks the selections of the other editors of the same text.
import { mapSelection } from './delta.js'
import { describe, invalid } from './error.js'
import { TEXT, optionsOf } from './options.js'

const COLORS = ['#c2410c', '#1d6fd8', '#a21caf', '#0f766e', '#be123c', '#6d4ad9', '#4d7c0f', '#a16207']

/** The number of characters of a name, and the number of cursors, that are displayed. */
const NAME_LENGTH_MAX = 40
const CURSORS_MAX = 100

/** The engine adds a prefix to the name of a topic, and allows 256 characters in total. */
const TOPIC_LENGTH_MAX = 240

/** The cursor for position 0. The engine has no cursors for a text that does not exist yet. */
const START = ''

const isColor = value => typeof value === 'string' && /^#[\da-f]{6}$/i.test(value)
const shorten = name => [...name].slice(0, NAME_LENGTH_MAX).join('')
const colorOf = name => COLORS[[...name].reduce((sum, character) => sum + character.codePointAt(0), 0) % COLORS.length]

/** Validates the option `cursors` of a binding. Returns undefined if the option is absent. */
export function cursorOptionsOf (given) {
  if (given === undefined) return undefined
  const { database, name = 'Anonymous', color = colorOf(name) } = optionsOf('cursors', given, {
    database: { what: 'the database of the text', fits: value => typeof value.shareValues === 'function' },
    name: TEXT,
    color: { what: "six hexadecimal digits, as in '#1d6fd8'", fits: isColor }
  })
  if (!database) throw invalid(`cursors needs the database of the text, as in { database, name: 'Alice' }; got ${describe(database)}`)
  return { database, name: shorten(name), color }
}

/** Returns the topic for the cursors of a text. Texts with very long ids may have the same topic. */
function topicOf (text) {
  const { collection, id, path } = JSON.parse(String(text))
  return JSON.stringify(['cursors', collection, path, id]).slice(0, TOPIC_LENGTH_MAX).toWellFormed()
}

const isValid = cursor => isColor(cursor?.color) && [cursor.name, cursor.anchor, cursor.head].every(TEXT.fits)

/** Converts both ends of a selection. A caret needs only one conversion. */
async function convertSelection ({ anchor, head }, convert) {
  const ends = await Promise.all([...new Set([anchor, head])].map(convert))
  return { anchor: ends[0], head: ends.at(-1) }
}

/** Ignores a position that a concurrent edit has removed, and a malformed cursor of a peer. */
function ignoreInvalid (error) {
  if (error.kind !== 'InvalidQuery' && error.kind !== 'InvalidArgument') throw error
  return null
}

export class CursorTracker {
  #id = crypto.randomUUID() // peers merge the values of all tabs of a browser, so each editor needs its own key
  #text
  #user
  #editor
  #sharing
  #published
  #received = []
  #version = 0
  #isStale = false
  #isBusy = false
  #isStopped = false

  /** The selections of the other editors, as `{ id, name, color, anchor, head }` with positions in this editor. */
  cursors = []

  /**
   * @param {object} editor
   * @param {() => boolean} editor.isSynced returns true if the editor displays the stored text
   * @param {() => { anchor: number, head: number } | undefined} editor.selection returns undefined before the first focus
   * @param {() => void} editor.render is called when `cursors` has changed, except by `map`
   * @param {(error: Error) => void} editor.failed
   */
  constructor (text, { database, ...user }, editor) {
    this.#text = text
    this.#user = user
    this.#editor = editor
    this.#sharing = database.shareValues(topicOf(text), {}, others => {
      const received = others.flatMap(({ values }) => Object.entries(values))
        .filter(([key, cursor]) => key !== this.#id && isValid(cursor)).slice(0, CURSORS_MAX)
      if (JSON.stringify(received) === JSON.stringify(this.#received)) return
      this.#received = received
      this.refresh()
    }, editor.failed)
  }

  /** Moves the cursors after a change of the editor's contents. */
  map (delta) {
    this.#version++
    this.cursors = this.cursors.map(cursor => ({ ...cursor, ...mapSelection(cursor, delta) }))
  }

  /** Publishes the local selection, and resolves the remote cursors. Does nothing while the editor is not in sync. */
  async refresh () {
    this.#isStale = true
    if (this.#isBusy) return
    this.#isBusy = true
    try {
      while (this.#isStale && !this.#isStopped && this.#editor.isSynced()) {
        this.#isStale = false
        await this.#exchange()
      }
    } catch (e) {
      if (!this.#isStopped) this.#editor.failed(e)
    } finally {
      this.#isBusy = false
    }
  }

  async #exchange () {
    const version = this.#version
    const selection = this.#editor.selection()
    const [own, ...others] = await Promise.all([
      selection && convertSelection(selection, at => at === 0 ? START : this.#text.cursor(at)).catch(ignoreInvalid),
      ...this.#received.map(entry => this.#resolve(...entry))
    ])
    if (this.#isStopped) return
    const cursors = others.filter(Boolean)
    if (version === this.#version && this.#editor.isSynced() && JSON.stringify(cursors) !== JSON.stringify(this.cursors)) {
      this.cursors = cursors
      this.#editor.render()
    }
    if (own && !this.#isStopped && JSON.stringify(own) !== this.#published) {
      await this.#sharing.set({ [this.#id]: { ...this.#user, ...own } })
      this.#published = JSON.stringify(own)
    }
  }

  /** Returns the positions of a cursor. A cursor that arrives before its character keeps its previous position. */
  async #resolve (id, cursor) {
    const { anchor, head } = await convertSelection(cursor, end => end === START ? 0 : this.#text.indexOf(end).catch(ignoreInvalid))
    if (anchor === null || head === null) return this.cursors.find(previous => previous.id === id)
    return { id, name: shorten(cursor.name), color: cursor.color, anchor, head }
  }

  stop () {
    this.#isStopped = true
    this.#sharing.stop()
  }
}
