// Groups of devices with Tiptap editors, for Pleach and for y-prosemirror.
import './environment.js'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Editor, Extension } from '@tiptap/core'
import Image from '@tiptap/extension-image'
import { TaskItem, TaskList } from '@tiptap/extension-list'
import { TableKit } from '@tiptap/extension-table'
import StarterKit from '@tiptap/starter-kit'
import { ContentMatch } from 'prosemirror-model'
import { Comment } from './comments.js'

const { awaitBindings } = await import('pleach/binding')
const { TestNetwork } = await import('pleach/testing')
const { sharedText } = await import('pleach/tiptap')

export const extensionsWith = (kit = {}, image = {}) => [StarterKit.configure(kit), TaskList, TaskItem.configure({ nested: true }), Image.configure(image)]
export const withTablesAndComments = (kit, image) => [...extensionsWith(kit, image), TableKit, Comment]

export const createEditor = extensions => new Editor({ extensions, injectCSS: false, editorProps: { handleScrollToSelection: () => true } })

/** Also removes two global references that ProseMirror keeps to a destroyed editor, and thereby to the editor's peer. */
export function destroyEditor (editor) {
  if (!editor.isDestroyed) document.removeEventListener('selectionchange', editor.view.input.hideSelectionGuard)
  editor.destroy()
  ContentMatch.empty.wrapCache.length = 0
}

/** Returns the HTML of an editor, without the empty paragraph that StarterKit adds after another kind of node. */
export const htmlOf = editor => editor.getHTML().replace(/(?<=.)(?<!<\/p>)<p><\/p>$/, '')

export class PleachDevices {
  network = new TestNetwork()
  peers = []
  databases = []
  editors = []
  errors = []

  static async open (count) {
    const devices = new PleachDevices()
    const { network, peers, databases } = devices
    for (let i = 0; i < count; i++) peers.push(await network.open())
    databases.push(await peers[0].publicDatabase(crypto.randomUUID()))
    await devices.notes(0).insertOne({ _id: 'first' })
    for (const peer of peers.slice(1)) databases.push(await peer.join(await databases[0].invite()))
    await network.awaitInSync()
    return devices
  }

  notes (device) { return this.databases[device].collection('notes') }
  text (device, id) { return this.notes(device).text(id, 'body') }

  async editor (device, id, { extensions = extensionsWith(), text = this.text(device, id), ...options } = {}) {
    const { promise, resolve: onLoaded } = Promise.withResolvers()
    const defaults = { pleach: this.peers[device], database: this.databases[device], failed: error => this.errors.push(error) }
    const editor = createEditor([...extensions, sharedText(text, { ...defaults, onLoaded, ...options })])
    this.editors.push(editor)
    await promise
    return editor
  }

  disconnect (device) { return this.network.disconnect(this.peers[device]) }

  /** Connects all devices, and waits until all editors display all edits. */
  async settle () {
    await awaitBindings()
    for (const peer of this.peers) await this.network.reconnect(peer)
    await this.network.awaitInSync()
    await awaitBindings()
  }

  closeEditors () { this.editors.splice(0).forEach(destroyEditor) }
  close () { return this.network.close() }
}

export class YjsDevices {
  #library
  #offline = new Set()
  #messages = []
  #docs
  editors = []

  static async open (count) { return new YjsDevices({ ...await import('yjs'), ...await import('y-prosemirror') }, count) }

  constructor (library, count) {
    this.#library = library
    this.#docs = Array.from({ length: count }, (_, i) => Object.assign(new library.Doc(), { clientID: i + 1 }))
    this.#docs.forEach((doc, from) => doc.on('update', (update, origin) => {
      if (origin === this) return
      for (const to of this.#docs.keys()) if (to !== from) this.#messages.push({ from, to, update })
      setImmediate(() => this.#deliver())
    }))
  }

  #deliver () {
    for (const message of this.#messages.splice(0)) {
      if (this.#offline.has(message.from) || this.#offline.has(message.to)) this.#messages.push(message)
      else {
        try {
          this.#library.applyUpdate(this.#docs[message.to], message.update, this)
        } catch (e) {
          console.log(`applying an update has failed: ${e.message}`)
        }
      }
    }
  }

  async editor (device, id, { extensions = extensionsWith() } = {}) {
    const plugin = this.#library.ySyncPlugin(this.#docs[device].getXmlFragment(id))
    // The documented setup for Yjs has no undo of StarterKit. Each editor would also store its own trailing paragraph.
    const adapted = extensions.map(one => one.name === 'starterKit' ? one.configure({ undoRedo: false, trailingNode: false }) : one)
    const editor = createEditor([...adapted, Extension.create({ name: 'yjs', addProseMirrorPlugins: () => [plugin] })])
    this.editors.push(editor)
    await nextTurn()
    return editor
  }

  disconnect (device) { this.#offline.add(device) }

  async settle () {
    this.#offline.clear()
    while (this.#messages.length > 0) this.#deliver()
    await nextTurn()
  }

  closeEditors () { this.editors.splice(0).forEach(destroyEditor) }
  close () {}
}
