// Serves the calls of clients with an engine, in a web worker or in Node.
import { openEngine } from './engine.js'

/** The file names, as in PageStore.FILES. */
export const FILES = ['manifest-0', 'manifest-1', 'log', 'segments']

/** The message for an exhausted quota, which must equal the one in OpfsFile. */
const QUOTA_EXCEEDED = 'this site has used up its browser storage quota'

/**
 * Opens an engine, and serves calls that arrive on a message channel.
 *
 * @param {object} channel a BroadcastChannel, or an object with the same methods
 * @param {string} name the name of the data, for error messages
 * @param {string | BufferSource} code the URL or the bytes of pleach.wasm
 * @param {() => Promise<{ keys: object, data: object[] }>} openFiles
 * @param {(client: string, ended: () => void) => void} awaitEnd calls `ended` when the client is closed
 * @returns {Promise<{ online: () => void, seen: () => void, close: () => void }>}
 */
export async function serve ({ channel, name, code, openFiles, signals, connections, awaitEnd }) {
  const engine = crypto.randomUUID()
  const clients = new Map()
  const sendEvent = (observation, result) => {
    channel.postMessage({ to: observation.slice(0, observation.indexOf(' ')), observation, result })
  }
  let java
  try {
    java = await openEngine(code, await openFiles(), signals, connections, sendEvent)
  } catch (e) {
    const isFull = e.name === 'QuotaExceededError' || e.message.endsWith(QUOTA_EXCEEDED)
    const reason = isFull ? `${QUOTA_EXCEEDED}: free up space on this device and try again` : e.message
    channel.postMessage({ failed: { kind: isFull ? 'Store' : e.kind ?? e.name, message: `cannot open '${name}': ${reason}` } })
    throw e
  }

  /** Registers a client, so that its observations are stopped when the client is closed. */
  const register = client => {
    if (clients.has(client)) return
    clients.set(client, new Set())
    awaitEnd(client, () => {
      for (const observation of clients.get(client)) {
        java.call('stopObserving', JSON.stringify({ observation })).catch(e => console.error(e))
      }
      clients.delete(client)
    })
  }

  channel.onmessage = ({ data }) => {
    if (data.hello) channel.postMessage({ engine })
    if (data.seen) java.seen()
    if (data.call === undefined || data.engine !== engine) return
    register(data.from)
    if (data.observation) clients.get(data.from).add(data.observation)
    channel.postMessage({ to: data.from, id: data.id, isTaken: true }) // acknowledges the call before it runs
    java.call(data.call, data.args).then(
      answer => ({ answer }),
      e => ({ failure: { kind: e.kind ?? e.name, message: e.message } })
    ).then(result => channel.postMessage({ to: data.from, id: data.id, ...result }))
  }
  channel.postMessage({ engine })
  return java
}
