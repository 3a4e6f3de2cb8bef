// The public API of a peer. See README.md and index.d.ts.
import { Database } from './database.js'
import { describe, invalid } from './error.js'
import { FLAG, NUMBER, TEXT, optionsOf } from './options.js'
import { Attachment, original } from './values.js'

/** The number of attachment bytes that are passed to the engine in one call. */
const PART_BYTES = 1 << 20

/**
 * The default time to wait for an attachment. A document often arrives before an intermediate node has fetched the
 * bytes of its attachment.
 */
const ATTACHMENT_MILLIS = 10_000

/**
 * Returns true for valid attachment data. A Blob would convert any other value to a string such as '[object FileList]'.
 */
const isData = data => typeof data === 'string' || data instanceof Blob || ArrayBuffer.isView(data) ||
  Object.prototype.toString.call(data) === '[object ArrayBuffer]'

export class Pleach {
  #client
  #end

  /** @param {() => void} end stops the engine, if this instance runs it */
  constructor (client, end) {
    this.#client = client
    this.#end = end
  }

  async databases () {
    return (await this.#client.call('databases')).map(one => new Database(this.#client, one))
  }

  async createDatabase (given) {
    const options = optionsOf('createDatabase', given, { closed: FLAG, owner: TEXT })
    if (options.owner !== undefined && !options.closed) throw invalid('only a private database has an owner: add closed: true')
    return new Database(this.#client, await this.#client.call('createDatabase', options))
  }

  async join (invite, given) {
    const options = optionsOf('join', given, { device: TEXT })
    return new Database(this.#client, await this.#client.call('join', { ...options, invite }))
  }

  addPeer (address) { return this.#client.call('addPeer', { address }) }
  removePeer (address) { return this.#client.call('removePeer', { address }) }
  status () { return this.#client.call('status') }
  compact () { return this.#client.call('compact') }

  async awaitInSync (options) {
    return this.#client.call('awaitInSync', { timeoutMillis: optionsOf('awaitInSync', options, { timeout: NUMBER }).timeout })
  }

  /** Stores a file, and returns the reference to put into a document. */
  async putAttachment (data, options) {
    const { type } = optionsOf('putAttachment', options, { type: TEXT })
    if (!isData(data)) throw invalid(`putAttachment takes a file, bytes or a string, got ${describe(data)}`)
    const blob = data instanceof Blob ? data : new Blob([data])
    const observation = this.#client.name()
    const call = (name, args, begun) => this.#client.call(name, { ...args, observation }, begun)
    await call('beginAttachment', { type: type ?? (blob.type || 'application/octet-stream') }, observation)
    try {
      for (let at = 0; at < blob.size; at += PART_BYTES) {
        await call('writeAttachment', { bytes: await blob.slice(at, at + PART_BYTES).arrayBuffer() })
      }
      return await call('finishAttachment')
    } catch (e) {
      call('stopObserving').catch(() => {})
      throw e
    }
  }

  /** Returns the bytes as a Blob. Bytes that are not stored locally are fetched from peers. */
  async getAttachment (given, options) {
    const { timeout = ATTACHMENT_MILLIS } = optionsOf('getAttachment', options, { timeout: NUMBER })
    const end = performance.now() + timeout
    const attachment = original(given)
    if (!(attachment instanceof Attachment)) throw invalid(`getAttachment takes an attachment of a document, got ${describe(attachment)}`)
    return new Promise((resolve, reject) => {
      const stop = this.#client.observe('readAttachment', { attachment }, () => {
        const parts = []
        return ([bytes]) => {
          if (bytes) return parts.push(bytes)
          stop()
          resolve(new Blob(parts, { type: attachment.type }))
        }
      }, reject, e => e.kind === 'Unavailable' && performance.now() < end)
    })
  }

  close () {
    this.#client.close()
    this.#end()
  }
}
