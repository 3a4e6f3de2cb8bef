// Connects a client to an engine in the same Node process.
import { AsyncLocalStorage } from 'node:async_hooks'
import { DOCUMENT_WRITES } from './calls.js'
import { Client } from './client.js'
import { PleachError } from './error.js'

/** The transaction functions from which the current code was started, each as `{ client, isRunning }`. */
const transactions = new AsyncLocalStorage({ defaultValue: [] })

/**
 * Returns the two ends of an in-process message channel. A message is delivered outside all transactions, because the
 * engine and the callbacks of observations do not belong to the function that has sent the message.
 */
export function channelPair () {
  const end = () => ({ onmessage: null, close () { this.onmessage = null } })
  const deliverTo = target => data => transactions.run([], () => setImmediate(() => target.onmessage?.({ data })))
  const [one, other] = [end(), end()]
  one.postMessage = deliverTo(other)
  other.postMessage = deliverTo(one)
  return [one, other]
}

/** Refuses a write that bypasses a transaction. Such a write would stay after a failure, and would be repeated at each attempt. */
export class NodeClient extends Client {
  async runTransactionFunction (work) {
    const transaction = { client: this, isRunning: true }
    try {
      return await transactions.run([...transactions.getStore().filter(outer => outer.isRunning), transaction], work)
    } finally {
      transaction.isRunning = false // A timer of the function may write after the function has ended.
    }
  }

  call (name, args, observation) {
    if (DOCUMENT_WRITES.has(name) && transactions.getStore().some(({ client, isRunning }) => client === this && isRunning)) {
      return Promise.reject(new PleachError('InvalidState',
        'inside a transaction, write only through tx.collection(name), and do not start another transaction'))
    }
    return super.call(name, args, observation)
  }
}
