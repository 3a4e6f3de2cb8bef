// Serves the calls of clients with an engine, in a web worker or in Node.
import { LEVEL, isReadOnly } from './calls.js'
import { NEWER_ENGINE } from './client.js'
import { openEngine } from './engine.js'
import { PleachError } from './error.js'
import { watchHandles } from './handles.js'
import { memoryFiles } from './memory.js'
import { SendQueue, coalescing, skippingCancelled } from './queues.js'

/** The file names, as in PageStore.FILES. */
export const FILES = ['manifest-0', 'manifest-1', 'log', 'segments']

/** The message for an exhausted quota, which must equal the one in OpfsFile. */
const QUOTA_EXCEEDED = 'this site has used up its browser storage quota'

function openingError (name, e) {
  const isFull = e.name === 'QuotaExceededError' || e.message.endsWith(QUOTA_EXCEEDED)
  const reason = isFull ? `${QUOTA_EXCEEDED}: free up space on this device and try again` : e.message
  const error = new PleachError(isFull ? 'Store' : e.kind ?? e.name, `cannot open '${name}': ${reason}`)
  return Object.assign(error, { cause: e })
}

/** Adds the argument that CallDeduplicator reads to the JSON arguments of a call. */
function withReceipt ({ from, id, oldest, args }) {
  const receipt = JSON.stringify({ client: from, number: id, oldest })
  return `{"receipt":${receipt}${args === '{}' ? '' : ','}${args.slice(1)}`
}

/**
 * Opens an engine, and serves calls that arrive on a message channel.
 *
 * @param {object} channel a BroadcastChannel, or an object with the same methods
 * @param {string} name the name of the data, for error messages
 * @param {string | BufferSource} code the URL or the bytes of pleach.wasm
 * @param {() => Promise<{ keys: object, data: object[], storeId?: string, exists?: () => Promise<boolean> }>} openFiles
 *   opens the files. Only the files that tabs share have `exists`, and only these files store receipts.
 * @param {(client: string, ended: () => void) => void} awaitEnd calls `ended` when the client is closed
 * @param {object} [options] the validated options of `open`
 * @param {() => void} [onStopped] is called if the files become unusable. The caller must replace the engine.
 * @returns {Promise<{ online: () => void, seen: () => void, close: () => void }>}
 */
export async function serve ({ channel, name, code, openFiles, signals, connections, awaitEnd, options = {}, onStopped }) {
  const output = new SendQueue(channel)
  const sendEvent = (observation, result) => {
    output.send({ to: observation.slice(0, observation.indexOf(' ')), observation, result })
  }
  // Another engine would receive the same calls, and might fail again, so the clients close instead.
  const onFailed = ({ kind, message }) => output.send({ failedEngine: { kind, message } })
  try {
    let server
    const opened = options.memory ? memoryFiles(FILES) : await openFiles()
    const files = onStopped ? watchHandles(opened, () => server?.stop()) : opened
    const java = await openEngine(code, files, signals, connections, sendEvent, { ...options, onFailed })
    server = new Server({ channel, output, java, files, awaitEnd, onStopped, keyId: options.keyId })
    await server.start()
    return java
  } catch (e) {
    throw openingError(name, e)
  }
}

/** Passes the calls of clients to an open engine, and sends the responses. */
class Server {
  #channel
  #output
  #java
  #files
  #awaitEnd
  #onStopped
  #keyId
  #engine = crypto.randomUUID()
  #hasReceipts = false
  #hasFailed = false
  #clients = new Map()

  constructor ({ channel, output, java, files, awaitEnd, onStopped, keyId }) {
    this.#channel = channel
    this.#output = output
    this.#java = java
    this.#files = files
    this.#awaitEnd = awaitEnd
    this.#onStopped = onStopped
    this.#keyId = keyId
  }

  async start () {
    const earlierClients = this.#files.exists ? JSON.parse(await this.#java.call('receiptClients', '{}')) : null
    this.#hasReceipts = earlierClients !== null
    for (const client of earlierClients ?? []) this.#register(client)
    const receive = skippingCancelled(message => this.#onMessage(message))
    this.#channel.onmessage = ({ data }) => receive(data)
    this.#announce()
  }

  /** A tab of level 1 ignores the level of an announcement, but closes after a failure, and shows its message. */
  #announce (check) {
    this.#output.send({ failedEngine: { kind: 'Unsupported', message: NEWER_ENGINE }, level: LEVEL })
    this.#output.send({ engine: this.#engine, level: LEVEL, hasReceipts: this.#hasReceipts, storeId: this.#files.storeId, keyId: this.#keyId }, check)
  }

  /** Stops this server if the browser has deleted the files. */
  #checkFiles = coalescing(async () => {
    try {
      if (await this.#files.exists?.() === false) this.stop({ cleared: this.#files.storeId })
    } catch (e) {
      console.error(e)
      this.stop() // The next engine either opens the files or reports the reason.
    }
  })

  /** Stops responding, and requests another engine. The clients resend their unanswered calls to that engine. */
  stop (lastMessage) {
    if (this.#output.isClosed) return
    this.#output.close()
    if (lastMessage) this.#channel.postMessage(lastMessage)
    this.#onStopped()
  }

  #onMessage (message) {
    if (this.#output.isClosed || this.#hasFailed) return
    if (message.hello) this.#announce(this.#checkFiles())
    if (message.seen) {
      this.#checkFiles()
      this.#java.seen()
    }
    if (message.cached) this.#stopObservations(message.cached)
    if (message.call !== undefined && message.engine === this.#engine && message.level === LEVEL) this.#run(message)
  }

  async #run (message) {
    const { from: to, id, call, observation } = message
    const { observations, running } = this.#register(to)
    if (running.has(id)) return // A page resends its calls when it returns from the back/forward cache.
    running.add(id)
    if (observation) observations.add(observation)
    if (call === 'stopObserving') observations.delete(JSON.parse(message.args).observation)
    const hasReceipt = this.#hasReceipts && message.oldest !== undefined
    if (!hasReceipt) this.#channel.postMessage({ to, id, isTaken: true }) // acknowledges the call before it runs
    const check = isReadOnly(message) ? undefined : this.#checkFiles() // The browser checks while the call runs.
    try {
      const answer = await this.#java.call(call, hasReceipt ? withReceipt(message) : message.args)
      this.#output.send({ to, id, answer }, check)
    } catch (e) {
      this.#reportFailure(to, id, e)
    } finally {
      running.delete(id)
    }
  }

  /** Reports a failed call, unless the deletion of the files has caused the failure. */
  #reportFailure (to, id, { name, kind = name, message }) {
    let check = this.#checkFiles()
    if (kind === 'RestartRequired') {
      this.#hasFailed = true
      check = check.then(() => this.stop({ to, id, failure: { kind: 'Store', message } }))
    }
    this.#output.send({ to, id, failure: { kind, message } }, check)
  }

  /** Registers a client, so that its observations and receipts are removed when the client is closed. */
  #register (client) {
    if (!this.#clients.has(client)) {
      this.#clients.set(client, { observations: new Set(), running: new Set() })
      this.#awaitEnd(client, () => {
        this.#stopObservations(client)
        this.#clients.delete(client)
        if (this.#hasReceipts) this.#cleanUp('removeReceipts', { client })
      })
    }
    return this.#clients.get(client)
  }

  #stopObservations (client) {
    const observations = this.#clients.get(client)?.observations ?? new Set()
    for (const observation of observations) this.#cleanUp('stopObserving', { observation })
    observations.clear()
  }

  #cleanUp (call, args) {
    this.#java.call(call, JSON.stringify(args)).catch(e => console.error(e))
  }
}
