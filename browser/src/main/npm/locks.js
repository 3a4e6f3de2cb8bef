// Provides named locks that all clients of one peer share.

const whenAborted = signal => new Promise(resolve => signal.aborted ? resolve() : signal.addEventListener('abort', () => resolve()))

/** Returns the result of a function, or rejects as soon as the signal is aborted. */
export async function unlessAborted (signal, work) {
  signal.throwIfAborted()
  const result = await Promise.race([work(), whenAborted(signal)])
  signal.throwIfAborted()
  return result
}

/** Returns a function that acquires locks within one process. The locks of two such functions are independent. */
export function inProcessLocks () {
  const lastReleases = new Map()
  return async (name, signal) => {
    const previous = lastReleases.get(name)
    const release = Promise.all([previous, whenAborted(signal)]).then(() => lastReleases.get(name) === release && lastReleases.delete(name))
    lastReleases.set(name, release)
    await previous
  }
}

/** Tracks the locks that one client holds or waits for. */
export class Locks {
  #acquire
  #requests = new Set()

  /** @param {(name: string, signal: AbortSignal) => Promise} acquire acquires a lock until the signal is aborted */
  constructor (acquire = inProcessLocks()) { this.#acquire = acquire }

  /** Runs a function under a lock. The function receives a signal, which is aborted when the lock is released. */
  async run (name, work) {
    const request = new AbortController()
    const { signal } = request
    this.#requests.add(request)
    try {
      await unlessAborted(signal, () => this.#acquire(name, signal))
      return await work(signal)
    } finally {
      this.#requests.delete(request)
      request.abort()
    }
  }

  /** Releases the held locks, and rejects the waiting requests. */
  abortAll (reason) {
    for (const request of this.#requests) request.abort(reason)
  }
}
