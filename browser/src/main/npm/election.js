// Elects the tab whose worker runs the engine. The leading tab holds a Web Lock, and the other tabs wait for the lock.
// The window holds the lock, because only a window is notified before the browser suspends a page.
import { EngineWorker } from './launcher.js'

/** The delay before the next attempt after a failed attempt. */
const RETRY_MILLIS_MIN = 1000
const RETRY_MILLIS_MAX = 30_000

/**
 * Acquires a lock, and holds the lock until the signal is aborted.
 *
 * @returns {Promise<boolean>} false if `ifAvailable` is set and the lock is held by another tab
 */
export function holdLock (name, signal, ifAvailable = false) {
  return new Promise((resolve, reject) => {
    navigator.locks.request(name, ifAvailable ? { ifAvailable } : { signal }, lock => {
      signal.throwIfAborted()
      resolve(lock !== null)
      return lock && new Promise(resolve => signal.addEventListener('abort', () => resolve()))
    }).catch(reject)
  })
}

/** Takes part in the election on behalf of one tab. */
export class Candidate {
  #settings
  #onElected
  #attempt
  #leader
  #standby
  #failure
  #retryTimer
  #retryMillis = RETRY_MILLIS_MIN
  #isLoading = false
  #ready

  /** Resolves when this tab first runs the engine, or has tried to preload the engine. Rejects if the start fails. */
  ready = new Promise((resolve, reject) => { this.#ready = { resolve, reject } })

  /**
   * @param {{ name: string, signals: string[], options: object }} settings the settings for worker.js
   * @param {() => void} onElected is called whenever the engine has started in this tab
   */
  constructor (settings, onElected) {
    this.#settings = settings
    this.#onElected = onElected
  }

  get isLeader () { return this.#leader !== undefined }
  get isLoading () { return this.#isLoading }

  /** Returns the error of the last attempt, or undefined if an attempt is in progress or has succeeded. */
  get failure () { return this.#failure }

  /** Returns true if this tab can probably start another engine after `withdraw`. */
  get canRestart () { return this.#standby ? !this.#standby.hasFailed : navigator.onLine }

  /** Joins the election, unless this tab has already joined. Failed attempts are retried. */
  join () {
    if (this.#attempt) return
    clearTimeout(this.#retryTimer)
    this.#failure = undefined
    const { signal } = this.#attempt = new AbortController()
    this.#lead(signal).catch(e => {
      if (signal.aborted) return
      this.withdraw()
      this.#failure = e
      this.#ready.reject(e)
      this.#retryTimer = setTimeout(() => this.join(), this.#retryMillis)
      this.#retryMillis = Math.min(2 * this.#retryMillis, RETRY_MILLIS_MAX)
    })
  }

  async #lead (signal) {
    const lock = `pleach:engine:${this.#settings.name}`
    const worker = this.#ensureStandby()
    this.#isLoading = true
    if (!await holdLock(lock, signal, true)) {
      await worker.preload().finally(this.#ready.resolve) // After a failure, this tab can still use the leading tab.
      signal.throwIfAborted()
      this.#isLoading = false
      await holdLock(lock, signal)
    }
    this.#isLoading = true
    this.#leader = worker
    this.#standby = undefined
    await worker.open(this.#settings)
    this.#isLoading = false
    this.#retryMillis = RETRY_MILLIS_MIN
    this.#ready.resolve()
    this.#onElected()
  }

  #ensureStandby () {
    if (!this.#standby || this.#standby.hasFailed) {
      this.#standby = new EngineWorker(() => {
        this.withdraw()
        this.join()
      })
    }
    return this.#standby
  }

  /** Loads a second worker in the leading tab, because the device may be offline when the tab needs that worker. */
  prepareRestart () {
    if (this.isLeader) this.#ensureStandby().preload().catch(() => {}) // `canRestart` reports the failure.
  }

  /** Notifies the engine that the device is online again, or retries a failed attempt. */
  online () {
    this.#leader?.online()
    if (this.#failure) this.join()
  }

  /** Leaves the election. A leader terminates its worker, which is the only synchronous way to release the files. */
  withdraw () {
    clearTimeout(this.#retryTimer)
    this.#leader?.terminate()
    this.#attempt?.abort()
    this.#leader = this.#attempt = undefined
    this.#isLoading = false
  }

  close () {
    this.withdraw()
    this.#standby?.terminate()
    this.#ready.resolve()
  }
}
