// Keeps the client of a tab connected to an engine while tabs are hidden, frozen, cached or closed, and rejects the
// client's calls if no engine responds.
import { Client } from './client.js'
import { Candidate, holdLock } from './election.js'
import { PleachError } from './error.js'
import { Locks } from './locks.js'
import { unavailableError } from './storage.js'

/** The seconds without a message from the leading tab after which calls fail. */
const SILENT_SECONDS_MAX = 15

/** The seconds after which a tab that has left the election, or that waits to retry, tries to take over. */
const SILENT_SECONDS_BEFORE_JOINING = 2

/** The seconds after which calls fail if this tab has also failed to take over. */
const SILENT_SECONDS_AFTER_FAILURE = 3

const UNRESPONSIVE = `another tab of this site runs the engine, and has not responded for ${SILENT_SECONDS_MAX} seconds, ` +
  'probably because the browser has suspended that tab: switch to that tab once, or close that tab'

/** Returns true on phones and tablets whose browser suspends a hidden page without a `freeze` event. */
const suspendsWithoutEvent = () => !('onfreeze' in document) && matchMedia('(pointer: coarse)').matches

export class Tab {
  #channel
  #client
  #candidate
  #isInMemory
  #lifetime = new AbortController()
  #watchdog
  #heartbeat
  #silentSeconds = 0
  #isSuspended = false

  /** @param {{ name: string, signals: string[], options: object }} settings the settings for worker.js */
  constructor (settings) {
    this.#isInMemory = settings.options.memory === true
    this.#channel = new BroadcastChannel(`pleach:${settings.name}`)
    this.#candidate = new Candidate(settings, () => globalThis.document?.hidden && this.#prepareRestart())
    const locks = new Locks((name, signal) => holdLock(`pleach:lock:${JSON.stringify([settings.name, name])}`, signal))
    this.#client = new Client(this.#channel, {
      onWaiting: () => this.#startWatchdog(),
      onMessage: data => this.#onMessage(data),
      onClosed: () => this.#onClosed()
    }, settings.options.keyId, locks)
  }

  /** Returns the client when an engine is running. Closing the client releases all resources of this object. */
  async open () {
    try {
      // The engine keeps the observations and receipts of a client as long as this lock is held.
      await holdLock(`pleach:tab:${this.#client.self}`, this.#lifetime.signal).catch(e => { throw unavailableError(e) })
      this.#listen()
      this.#candidate.join()
      await Promise.all([this.#candidate.ready, this.#client.open()])
      return this.#client
    } catch (e) {
      this.#client.close()
      throw e
    }
  }

  #listen () {
    const on = (target, type, listener) => target.addEventListener(type, listener, { signal: this.#lifetime.signal })
    on(globalThis, 'online', () => this.#candidate.online()) // Chromium sends this event only to windows.
    if (!globalThis.document) return
    const announceVisible = () => this.#channel.postMessage({ seen: true })
    if (!document.hidden) announceVisible()
    on(document, 'visibilitychange', () => {
      if (document.hidden) return this.#prepareRestart()
      this.#resume()
      announceVisible()
    })
    on(document, 'freeze', () => {
      this.#isSuspended = true
      this.#handOver()
    })
    on(document, 'resume', () => this.#resume())
    on(globalThis, 'pagehide', () => { // WebKit keeps the locks and the files of a page in the back/forward cache.
      this.#isSuspended = true
      this.#channel.postMessage({ cached: this.#client.self })
      this.#client.locks.abortAll(new PleachError('Interrupted', 'the user left the page during this call: repeat the call'))
      if (!this.#isInMemory) this.#candidate.withdraw()
    })
    on(globalThis, 'pageshow', ({ persisted }) => {
      if (!persisted) return
      this.#resume()
      this.#client.reconnect()
    })
  }

  #prepareRestart () {
    if (!this.#isSuspended && !this.#isInMemory) this.#candidate.prepareRestart()
  }

  /** Lets another tab lead, unless this tab would then lose its data or be unable to continue alone. */
  #handOver () {
    if (!this.#candidate.isLeader || (this.#candidate.canRestart && !this.#isInMemory)) this.#candidate.withdraw()
  }

  #resume () {
    this.#isSuspended = false
    this.#silentSeconds = 0
    this.#candidate.join()
  }

  #onMessage (data) {
    if (data.to || data.alive || (data.engine && data.call === undefined)) this.#silentSeconds = 0
    if (data.hello && this.#candidate.isLeader) this.#scheduleHeartbeat()
    if (data.loading && !this.#candidate.failure) this.#silentSeconds = 0
    if (data.seen && globalThis.document?.hidden && suspendsWithoutEvent()) this.#handOver()
  }

  /**
   * Responds on behalf of the worker, so that a long call is not mistaken for a suspended tab. A timer is needed because
   * Chromium delivers messages to a frozen window, but runs neither the timers nor the worker of that window.
   */
  #scheduleHeartbeat () {
    if (this.#heartbeat !== undefined) return
    this.#heartbeat = setTimeout(() => {
      this.#heartbeat = undefined
      const { isLeader, isLoading } = this.#candidate
      if (isLeader) this.#channel.postMessage(isLoading ? { loading: true } : { alive: true })
    })
  }

  #startWatchdog () {
    if (this.#watchdog !== undefined) return
    this.#silentSeconds = 0
    this.#watchdog = setInterval(() => this.#checkProgress(), 1000)
  }

  #stopWatchdog () {
    clearInterval(this.#watchdog)
    this.#watchdog = undefined
  }

  /** Runs once a second while calls are pending. Counting ticks excludes the time during which this page is suspended. */
  #checkProgress () {
    if (!this.#client.isWaiting) return this.#stopWatchdog()
    if (this.#isSuspended) return
    this.#channel.postMessage({ hello: true })
    if (this.#candidate.isLeader && !this.#candidate.isLoading) this.#silentSeconds = 0
    if (++this.#silentSeconds === SILENT_SECONDS_BEFORE_JOINING) this.#candidate.join()
    const { failure, isLoading } = this.#candidate
    if (isLoading || this.#silentSeconds <= (failure ? SILENT_SECONDS_AFTER_FAILURE : SILENT_SECONDS_MAX)) return
    this.#stopWatchdog()
    this.#client.cancelCalls(failure ?? new PleachError('Unresponsive', UNRESPONSIVE))
  }

  #onClosed () {
    this.#stopWatchdog()
    this.#candidate.close()
    this.#lifetime.abort()
  }
}
