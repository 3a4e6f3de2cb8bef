// A tab's line to the engine, which may run in the worker of another tab.
import { PleachError } from './error.js'
import { read, write } from './values.js'

/** Calls that may be made again: by the next engine, if the last one has gone without an answer. */
const REPEATABLE = new Set([
  'find', 'explain', 'count', 'distinct', 'indexes', 'schema', 'misfits', 'spans', 'cursor', 'indexOf',
  'conflicts', 'history', 'at', 'databases', 'collections', 'status', 'members', 'trouble', 'ownUncounted', 'share',
  'join', 'addPeer', 'createCollection', 'awaitCollection', 'awaitInSync', 'createIndex', 'setSchema', 'stopObserving',
  'compact'
])

const GONE = 'the tab that kept the data was closed at this moment: look whether the change is there'

/** Between two tries to begin an observation. */
const PAUSE_MILLIS_MIN = 50
const PAUSE_MILLIS_MAX = 1000

export class Client {
  #line
  #self = crypto.randomUUID()
  #engine
  #last = 0
  #calls = new Map()
  #observations = new Map()
  #opened
  #open

  constructor (line) {
    this.#line = line
    this.#opened = new Promise((resolve, reject) => { this.#open = { resolve, reject } })
    this.#line.onmessage = ({ data }) => this.#heard(data)
  }

  get self () { return this.#self }

  /** Completes once there is an engine. */
  async open () {
    this.#line.postMessage({ hello: true })
    await this.#opened
  }

  /** Tells the engine that somebody looks at this tab again. */
  seen () { this.#line.postMessage({ seen: true }) }

  #heard (data) {
    if (data.failed) {
      this.#open.reject(new PleachError(data.failed.kind, data.failed.message))
    } else if (data.engine && data.call === undefined) {
      this.#serveBy(data.engine)
    } else if (data.to === this.#self) {
      if (data.observation) this.#told(data.observation, read(data.result))
      else if (data.isTaken) this.#taken(data.id)
      else this.#answered(data)
    }
  }

  #taken (id) {
    const call = this.#calls.get(id)
    if (call) call.isTaken = true
  }

  #answered ({ id, answer, failure }) {
    const call = this.#calls.get(id)
    this.#calls.delete(id)
    if (!call) return
    if (failure) call.reject(new PleachError(failure.kind, failure.message))
    else call.resolve(read(answer))
  }

  /** Events are arrays; an object says why there are no more. */
  #told (name, event) {
    const observation = this.#observations.get(name)
    if (!observation) return
    if (Array.isArray(event)) return observation.heard(event)
    this.#observations.delete(name)
    observation.failed(new PleachError(event.kind, event.message))
  }

  /**
   * Another engine goes on. It is asked again what the last one had not begun, and what may be done twice;
   * nobody knows of the rest whether it is done.
   */
  #serveBy (engine) {
    if (this.#engine === engine) return
    const isFirst = this.#engine === undefined
    this.#engine = engine
    for (const [id, call] of this.#calls) {
      if (!call.isTaken || REPEATABLE.has(call.message.call)) this.#send(call.message)
      else {
        this.#calls.delete(id)
        if (!this.#observations.has(call.message.observation)) call.reject(new PleachError('Interrupted', GONE))
      }
    }
    if (!isFirst) for (const observation of this.#observations.values()) observation.begin()
    this.#open.resolve()
  }

  #send (message) {
    this.#line.postMessage({ ...message, engine: this.#engine })
  }

  /** Returns a name for something that goes on until it is stopped, or this tab has gone. */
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
   * Begins something that tells events, and again with each new engine.
   *
   * @param {(name: string) => (event: any[]) => void} listen makes a listener for each beginning
   * @param {(error: PleachError) => boolean} isEarly true if it may begin later, so that it is tried again
   * @returns {() => void} ends it
   */
  observe (call, args, listen, failed, isEarly = e => e.kind === 'NotAMember') {
    const name = this.name()
    const observation = { failed }
    let pause = PAUSE_MILLIS_MIN
    observation.begin = () => {
      clearTimeout(observation.timer)
      observation.heard = listen(name)
      this.call(call, { ...args, observation: name }, name).catch(e => {
        if (this.#observations.has(name) && isEarly(e)) {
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
    this.#line.close()
  }
}
