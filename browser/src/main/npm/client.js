// Connects a tab to the engine, which may run in the worker of another tab. Tabs of all versions of this package use
// the same channel and the same lock, so that they find each other, and only one of them opens the files.
import { DOWNLOADS, LEVEL, isIdempotent, isReadOnly, needsReceipt } from './calls.js'
import { keyMismatchError } from './encryption.js'
import { PleachError, reportFailure } from './error.js'
import { Locks } from './locks.js'
import { clearedError } from './storage.js'
import { read, write } from './values.js'

const CHECK_OUTCOME = 'check whether the change was made'
const ENGINE_STOPPED = `the tab that ran the engine was closed during this call: ${CHECK_OUTCOME}`
const CLOSED_DURING_WRITE = `close() was called during this call: ${CHECK_OUTCOME}, and await all writes before close()`

/** The delay between two attempts to start an observation. */
const PAUSE_MILLIS_MIN = 50
const PAUSE_MILLIS_MAX = 1000

const OLDER_ENGINE = 'another tab of this site runs an older version of Pleach: reload or close the other tabs, and try again'
export const NEWER_ENGINE = 'this site now runs a newer version of Pleach: reload this tab'

const errorOf = ({ kind, message }) => new PleachError(kind, message)

export class Client {
  #channel
  #monitor
  #keyId
  #locks
  #self = crypto.randomUUID()
  #engine
  #hasReceipts = false
  #storeId
  #last = 0
  #calls = new Map()
  #observations = new Map()
  #opening
  #closeReason

  /**
   * @param {object} channel a BroadcastChannel, or an object with the same methods
   * @param {{ onWaiting: () => void, onMessage: (data: object) => void, onClosed: () => void }} [monitor] is notified
   *   when this client starts to wait for a response, receives any message, or is closed
   * @param {string} [keyId] identifies this tab's encryption key, which must equal the key of the engine
   * @param {Locks} [locks] the locks that this client shares with the other clients of the peer
   */
  constructor (channel, monitor, keyId, locks = new Locks()) {
    this.#channel = channel
    this.#monitor = monitor
    this.#keyId = keyId
    this.#locks = locks
    this.#channel.onmessage = ({ data }) => this.#onMessage(data)
  }

  get self () { return this.#self }
  get isClosed () { return this.#closeReason !== undefined }
  get locks () { return this.#locks }

  /** Returns the id of the current engine. The id changes when another tab takes over. */
  get engine () { return this.#engine }

  get isWaiting () { return this.#calls.size > 0 || this.#opening !== undefined }

  /** Resolves as soon as an engine is running. */
  async open () {
    if (this.#closeReason) throw this.#closeReason
    if (this.#engine) return
    await new Promise((resolve, reject) => {
      this.#opening = { resolve, reject }
      this.#channel.postMessage({ hello: true })
      this.#monitor?.onWaiting()
    })
  }

  /** Resends the calls and restarts the observations, because a page in the back/forward cache misses messages. */
  reconnect () {
    this.#engine = undefined
    for (const call of this.#calls.values()) call.isTaken = call.isSent
    this.#channel.postMessage({ hello: true })
  }

  #onMessage (data) {
    if (this.#closeReason) return
    this.#monitor?.onMessage(data)
    if (data.cleared) {
      if (data.cleared === this.#storeId) this.close(clearedError())
    } else if (data.failedEngine) {
      if (!data.level) this.close(errorOf(data.failedEngine)) // A failure with a level addresses only tabs of level 1.
    } else if (data.engine && data.call === undefined) {
      this.#switchEngine(data)
    } else if (data.to === this.#self) {
      if (data.observation) this.#onEvent(data.observation, read(data.result))
      else if (data.isTaken) this.#onAccepted(data.id)
      else this.#onResult(data)
    }
  }

  #onAccepted (id) {
    const call = this.#calls.get(id)
    if (call) call.isTaken = true
  }

  #onResult ({ id, answer, failure }) {
    if (failure) return this.#reject(id, errorOf(failure))
    this.#calls.get(id)?.resolve(read(answer))
    this.#calls.delete(id)
  }

  #reject (id, error) {
    this.#calls.get(id)?.reject(error)
    this.#calls.delete(id)
  }

  /** Dispatches an event. Events are arrays. An object is a failure, which ends the observation unless it is temporary. */
  #onEvent (name, event) {
    const observation = this.#observations.get(name)
    if (!observation) return
    if (Array.isArray(event)) return observation.listener(event)
    if (!event.isTemporary) this.#observations.delete(name)
    observation.failed(new PleachError(event.kind, event.message))
  }

  /**
   * Switches to another engine, and resends the pending calls in order. An engine without shared files has no
   * receipts. If such an engine is involved, a write that may have started is rejected, because its outcome is unknown.
   */
  #switchEngine ({ engine, level = 1, hasReceipts, storeId = this.#storeId, keyId }) {
    if (level !== LEVEL) return this.close(new PleachError('Unsupported', level < LEVEL ? OLDER_ENGINE : NEWER_ENGINE))
    if (this.#engine === engine) return
    if (this.#storeId && this.#storeId !== storeId) return this.close(clearedError())
    if (this.#keyId !== keyId) return this.close(keyMismatchError(keyId, this.#keyId))
    const hasReceiptsInBoth = this.#hasReceipts && hasReceipts
    this.#engine = engine
    this.#hasReceipts = hasReceipts
    this.#storeId = storeId
    const pending = [...this.#calls]
    for (const observation of this.#observations.values()) observation.begin() // A call may refer to an observation.
    for (const [id, call] of pending) {
      const { message } = call
      if (this.#observations.has(message.observation)) this.#calls.delete(id) // The observation has restarted.
      else if (!call.isTaken || isIdempotent(message) || (hasReceiptsInBoth && needsReceipt(message))) this.#send(call)
      else this.#reject(id, new PleachError('Interrupted', ENGINE_STOPPED))
    }
    this.#opening?.resolve()
    this.#opening = undefined
  }

  #send (call) {
    const { message } = call
    const oldest = needsReceipt(message) ? this.#oldestWrite() : undefined
    call.isSent = true
    if (oldest && this.#hasReceipts) call.isTaken = true // The engine does not acknowledge a call with a receipt.
    this.#channel.postMessage({ ...message, engine: this.#engine, level: LEVEL, oldest, sentAt: Date.now() })
  }

  /** Returns the id of the oldest pending write. The engine removes the receipts of all earlier writes. */
  #oldestWrite () {
    for (const [id, { message }] of this.#calls) if (needsReceipt(message)) return id
  }

  /** Returns a unique name for an operation that runs until it is stopped or this tab is closed. */
  name () { return `${this.#self} ${++this.#last}` }

  /** Runs the function of a transaction. A page cannot tell which calls come from that function, but `NodeClient` can. */
  runTransactionFunction (work) { return work() }

  call (name, args = {}, observation) {
    return new Promise((resolve, reject) => {
      if (this.#closeReason) throw new PleachError(this.#closeReason.kind, this.#closeReason.message)
      const id = ++this.#last
      const call = { message: { from: this.#self, id, call: name, args: write(args), observation }, resolve, reject }
      this.#calls.set(id, call)
      if (this.#engine) this.#send(call)
      this.#monitor?.onWaiting()
    })
  }

  /**
   * Starts an observation, and restarts it on each new engine.
   *
   * @param {(name: string) => (event: any[]) => void} listen creates a listener for each start
   * @param {(error: PleachError) => boolean} isTemporary returns true if the error is temporary, so that the start is
   *   retried
   * @returns {() => void} a function that stops the observation
   */
  observe (call, args, listen, failed, isTemporary = e => e.kind === 'NotAMember') {
    const name = this.name()
    const observation = { failed, isDownload: DOWNLOADS.has(call) }
    let pause = PAUSE_MILLIS_MIN
    observation.begin = () => {
      clearTimeout(observation.timer)
      observation.listener = listen(name)
      this.call(call, { ...args, observation: name }, name).then(() => { observation.hasStarted = true }, e => {
        if (this.#observations.has(name) && isTemporary(e)) {
          observation.timer = setTimeout(observation.begin, pause)
          pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)
        } else if (this.#observations.delete(name)) failed(e)
      })
    }
    this.#observations.set(name, observation)
    observation.begin()
    return () => {
      clearTimeout(observation.timer)
      if (this.#observations.delete(name)) this.call('stopObserving', { observation: name }).catch(() => {})
    }
  }

  /**
   * Rejects the pending calls because no engine responds, and asks the engine to skip the calls if it resumes. Running
   * observations and later calls continue as soon as an engine responds.
   */
  cancelCalls (error) {
    const cancelled = []
    for (const [id, { message, isSent }] of this.#calls) {
      if (message.call === 'stopObserving' || this.#observations.get(message.observation)?.hasStarted) continue
      const isInDoubt = isSent && !isReadOnly(message)
      this.#reject(id, isInDoubt ? new PleachError(error.kind, `${error.message}; then ${CHECK_OUTCOME}`) : error)
      cancelled.push(id)
    }
    if (cancelled.length > 0) this.#channel.postMessage({ from: this.#self, cancelled })
    this.#opening?.reject(error)
    this.#opening = undefined
  }

  /**
   * Rejects all pending and later calls, and ends all observations. Does nothing if this client is already closed.
   *
   * @param {PleachError} [failure] the reason, if the application did not request the closing
   */
  close (failure) {
    if (this.#closeReason) return
    const reason = this.#closeReason = failure ?? new PleachError('Closed', 'this peer was closed: call open() again')
    for (const [id, { message }] of this.#calls) {
      this.#reject(id, failure || isReadOnly(message) ? reason : new PleachError('Interrupted', CLOSED_DURING_WRITE))
    }
    for (const { timer, failed, isDownload } of this.#observations.values()) {
      clearTimeout(timer)
      if (failure || isDownload) Promise.resolve(reason).then(failed).catch(reportFailure)
    }
    this.#observations.clear()
    this.#locks.abortAll(reason)
    this.#opening?.reject(reason)
    this.#channel.close()
    this.#monitor?.onClosed()
  }
}
