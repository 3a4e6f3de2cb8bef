// The queues for the messages that an engine receives and sends.

/** The age at which the client of a call may have cancelled the call. This age is below the timeout in tab.js. */
const STALE_MILLIS = 10_000

/** The time without further old messages after which the browser is assumed to have delivered all old messages. */
const QUIET_MILLIS = 250

/**
 * Returns a function that passes messages to `deliver` in order. A suspended worker receives old calls when it resumes.
 * The function delays such calls briefly, and drops the calls whose cancellation follows.
 */
export function skippingCancelled (deliver) {
  let delayed = []
  let timer
  const flush = () => delayed.splice(0).forEach(message => deliver(message))
  return message => {
    if (message.cancelled) {
      const ids = new Set(message.cancelled)
      delayed = delayed.filter(({ from, id }) => from !== message.from || !ids.has(id))
    } else if (Date.now() - message.sentAt > STALE_MILLIS) {
      delayed.push(message)
      clearTimeout(timer)
      timer = setTimeout(flush, QUIET_MILLIS)
    } else if (delayed.length > 0) {
      delayed.push(message)
    } else {
      deliver(message)
    }
  }
}

/**
 * Returns a function that starts an asynchronous check. All requests that are made during a check share the next check,
 * so a result is never older than its request.
 */
export function coalescing (check) {
  let running
  let next
  const start = () => {
    next = undefined
    running = check().finally(() => { running = undefined })
    return running
  }
  return () => next ?? (running ? (next = running.then(start, start)) : start())
}

/** Sends messages in order. A message may have to wait for a check, and later messages then wait too. */
export class SendQueue {
  #channel
  #last = Promise.resolve()
  #isClosed = false

  constructor (channel) { this.#channel = channel }

  get isClosed () { return this.#isClosed }

  /** @param {Promise<void>} [check] a check that closes this queue if the message must not be sent */
  send (message, check) {
    this.#last = this.#last.then(() => check).then(() => this.#isClosed || this.#channel.postMessage(message))
  }

  /** Drops all queued and later messages. */
  close () { this.#isClosed = true }
}
