// Connects a tab to the engine, which may run in the worker of another tab.
import { PleachError } from './error.js'
import { read, write } from './values.js'

/** The idempotent calls. They are sent to the next engine if the previous engine closed without responding. */
const REPEATABLE = new Set([
  'find', 'explain', 'count', 'distinct', 'indexes', 'schema', 'misfits', 'spans', 'cursor', 'indexOf',
  'conflicts', 'history', 'at', 'databases', 'collections', 'status', 'members', 'trouble', 'ownUncounted', 'share',
  'join', 'addPeer', 'createCollection', 'awaitCollection', 'awaitInSync', 'createIndex', 'setSchema', 'stopObserving',
  'compact', 'retention', 'setRetention', 'removeRetention'
])

const INTERRUPTED = 'the tab that ran the engine was closed during this call: check whether the change was made'

/** The delay between two attempts to start an observation. */
const PAUSE_MILLIS_MIN = 50
const PAUSE_MILLIS_MAX = 1000

export class Client {
  #channel
  #self = crypto.randomUUID()
  #engine
  #last = 0
  #calls = new Map()
  #observations = new Map()
  #opened
  #open

  constructor (channel) {
    this.#channel = channel
    this.#opened = new Promise((resolve, reject) => { this.#open = { resolve, reject } })
    this.#channel.onmessage = ({ data }) => this.#onMessage(data)
  }

  get self () { return this.#self }

  /** Resolves as soon as an engine is running. */
  async open () {
    this.#channel.postMessage({ hello: true })
    await this.#opened
  }

  /** Notifies the engine that this tab has become visible again. */
  seen () { this.#channel.postMessage({ seen: true }) }

  #onMessage (data) {
    if (data.failed) {
      this.#open.reject(new PleachError(data.failed.kind, data.failed.message))
    } else if (data.engine && data.call === undefined) {
      this.#switchEngine(data.engine)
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
    const call = this.#calls.get(id)
    this.#calls.delete(id)
    if (!call) return
    if (failure) call.reject(new PleachError(failure.kind, failure.message))
    else call.resolve(read(answer))
  }

  /** Dispatches an event. Events are arrays. An object is the failure that ends the observation. */
  #onEvent (name, event) {
    const observation = this.#observations.get(name)
    if (!observation) return
    if (Array.isArray(event)) return observation.listener(event)
    this.#observations.delete(name)
    observation.failed(new PleachError(event.kind, event.message))
  }

  /**
   * Switches to another engine. Resends the calls that the previous engine had not started, and the idempotent calls.
   * All other calls are rejected, because their outcome is unknown.
   */
  #switchEngine (engine) {
    if (this.#engine === engine) return
    const isFirst = this.#engine === undefined
    this.#engine = engine
    for (const [id, call] of this.#calls) {
      if (!call.isTaken || REPEATABLE.has(call.message.call)) this.#send(call.message)
      else {
        this.#calls.delete(id)
        if (!this.#observations.has(call.message.observation)) call.reject(new PleachError('Interrupted', INTERRUPTED))
      }
    }
    if (!isFirst) for (const observation of this.#observations.values()) observation.begin()
    this.#open.resolve()
  }

  #send (message) {
    this.#channel.postMessage({ ...message, engine: this.#engine })
  }

  /** Returns a unique name for an operation that runs until it is stopped or this tab is closed. */
  name () { return `${this.#self} ${++this.#last}` }

  call (name, args = {}, observation) {
    return new Promise((resolve, reject) => {
      const id = ++this.#last
      const message = { from: this.#self, id, call: name, args: write(args), observation }
      this.#calls.set(id, { message, resolve, reject })
      if (this.#engine) this.#send(message)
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
    const observation = { failed }
    let pause = PAUSE_MILLIS_MIN
    observation.begin = () => {
      clearTimeout(observation.timer)
      observation.listener = listen(name)
      this.call(call, { ...args, observation: name }, name).catch(e => {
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

  close () {
    for (const { timer } of this.#observations.values()) clearTimeout(timer)
    this.#channel.close()
  }
}
