// Stores the images of a text as attachments, and displays those images.
import { DOMSerializer } from 'prosemirror-model'
import { PleachError, describe, invalid } from './error.js'
import { NODE } from './prosemirror-format.js'
import { ATTRIBUTE_BYTES_MAX, byteLengthOf } from './prosemirror-limits.js'
import { read } from './values.js'

/** Other types, such as SVG, can contain scripts, which would run in the page's origin if a user opened the image. */
const TYPES = ['image/png', 'image/jpeg', 'image/gif', 'image/webp', 'image/avif', 'image/bmp']
const RETRY_MILLIS_MIN = 100
const RETRY_MILLIS_MAX = 5000

/**
 * The references that each peer has displayed, by key, so that an image can be pasted into another document. The value
 * for an embedded image is a file until the attachment is stored.
 */
const references = new WeakMap()

const isImage = file => TYPES.includes(file?.type)
const keyOf = src => typeof src === 'string' ? /^attachment:([\w-]{1,100})$/.exec(src)?.[1] : undefined
const keysOf = ops => ops.map(op => keyOf(op.attributes?.[NODE]?.attrs?.src))

/**
 * The images of one text. A field beside the text references each attachment, so copied HTML never contains the key that
 * decrypts an image. Deleting an image keeps the reference, because any user may undo the deletion.
 */
export class ImageStore {
  #pleach
  #collection
  #filter
  #field
  #known
  #newKeys = new Set() // the keys that `put` has written, until their images are inserted
  #failedKeys = []
  #runningWrites = 0

  constructor (pleach, database, text) {
    const { collection, id, path } = read(String(text))
    this.#pleach = pleach
    this.#collection = database.collection(collection)
    this.#filter = { _id: id }
    this.#field = `${path}Images`
    if (!references.has(pleach)) references.set(pleach, new Map())
    this.#known = references.get(pleach)
  }

  /** Stores a file and its reference, and returns the `src` of the image. */
  async put (file, mayCreateDocument) {
    if (!isImage(file)) throw invalid(`an image must be a file of the type ${TYPES.join(', ')}; got ${describe(file?.type ?? file)}`)
    const key = crypto.randomUUID()
    this.#known.set(key, await this.#pleach.putAttachment(file))
    await this.#writeReference(key, mayCreateDocument)
    this.#newKeys.add(key)
    return `attachment:${key}`
  }

  /** Returns the file in the `data:` URL of an image that is too large for a mark, or undefined for any other node value. */
  embeddedFileOf (value) {
    if (value?.type !== 'image' || typeof value.attrs?.src !== 'string') return undefined
    const [prefix, type] = /^data:([\w/]+);base64,/.exec(value.attrs.src) ?? []
    if (!isImage({ type }) || byteLengthOf(value.attrs) <= ATTRIBUTE_BYTES_MAX) return undefined
    try {
      const binary = atob(value.attrs.src.slice(prefix.length))
      return new Blob([new Uint8Array(binary.length).map((_, i) => binary.charCodeAt(i))], { type })
    } catch {
      return undefined // The URL is malformed, so the image is refused for its size.
    }
  }

  /** Returns a delta in which keys replace the embedded files. `addReferences` then stores the files. */
  extractFiles (delta) {
    return delta.map(op => {
      const value = op.attributes?.[NODE]
      const file = this.embeddedFileOf(value)
      if (!file) return op
      const key = crypto.randomUUID()
      this.#known.set(key, file)
      return { ...op, attributes: { ...op.attributes, [NODE]: { ...value, attrs: { ...value.attrs, src: `attachment:${key}` } } } }
    })
  }

  /** Returns true if a reference is being added, or if adding the reference of an image in the spans has failed. */
  hasUnsavedReferences (spans) { return this.#runningWrites > 0 || this.#failedKeys.some(key => keysOf(spans).includes(key)) }

  /** Makes the document reference the images that a delta pastes or restores. Retries earlier failures. */
  async addReferences (delta, mayCreateDocument) {
    const keys = [...new Set([...this.#failedKeys.splice(0), ...keysOf(delta)])].filter(key => this.#known.has(key) && !this.#newKeys.delete(key))
    const errors = []
    this.#runningWrites += keys.length
    await Promise.all(keys.map(key => this.#writeReference(key, mayCreateDocument).catch(error => {
      if (error.kind !== 'NotAllowed') this.#failedKeys.push(key)
      errors.push(error)
    })))
    this.#runningWrites -= keys.length
    if (errors.length > 0) throw errors[0]
  }

  async #writeReference (key, upsert) {
    if (this.#known.get(key) instanceof Blob) this.#known.set(key, await this.#pleach.putAttachment(this.#known.get(key)))
    const update = { $set: { [`${this.#field}.${key}`]: this.#known.get(key) } }
    const { matchedCount } = await this.#collection.updateOne(this.#filter, update, { upsert })
    if (!matchedCount && !upsert) throw new PleachError('InvalidState', `the image was not stored, because document ${describe(this.#filter._id)} was deleted`)
  }

  async #load (key) {
    if (this.#known.get(key) instanceof Blob) return this.#known.get(key)
    const path = `${this.#field}.${key}`.split('.')
    const document = await this.#collection.findOne(this.#filter, { projection: { [path[0]]: 1 } })
    const attachment = path.reduce((value, name) => value?.[name], document) ?? this.#known.get(key)
    if (!attachment) throw new PleachError('Unavailable', `the document has no field '${path.join('.')}'`)
    if (!isImage(attachment)) throw invalid(`the field '${path.join('.')}' is not an image`)
    this.#known.set(key, attachment)
    return this.#pleach.getAttachment(attachment)
  }

  /** Returns the node view of an attached image, or undefined for any other image. Retries until a peer has the bytes. */
  createView (node, document) {
    const key = keyOf(node.attrs.src)
    if (!key) return undefined
    const { dom } = DOMSerializer.renderSpec(document, node.type.spec.toDOM(node.type.create({ ...node.attrs, src: '' })))
    const image = dom.querySelector('img') ?? dom
    let [url, timer, isDestroyed] = []
    const load = retryMillis => this.#load(key).then(blob => {
      if (isDestroyed) return
      image.src = url = URL.createObjectURL(blob)
      image.dataset.state = 'loaded'
    }, error => {
      image.dataset.state = 'unavailable'
      if (!isDestroyed && error.kind !== 'InvalidArgument') timer = setTimeout(load, retryMillis, Math.min(2 * retryMillis, RETRY_MILLIS_MAX))
    })
    image.removeAttribute('src')
    image.dataset.state = 'loading'
    load(RETRY_MILLIS_MIN)
    return {
      dom,
      destroy () {
        isDestroyed = true
        clearTimeout(timer)
        if (url) URL.revokeObjectURL(url)
      }
    }
  }
}
