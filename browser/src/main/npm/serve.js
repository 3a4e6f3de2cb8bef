// Answers clients by an engine, wherever that runs.
import { openEngine } from './engine.js'

/** Those of PageStore.FILES. */
export const FILES = ['manifest-0', 'manifest-1', 'log', 'segments']

/** As OpfsFile says it. */
const FULL = 'the browser gives this site no more room'

/**
 * Opens an engine and serves it on a line.
 *
 * @param {object} line a BroadcastChannel, or what has its functions
 * @param {string} name what an error calls the data
 * @param {string | BufferSource} code the address or the bytes of pleach.wasm
 * @param {() => Promise<{ keys: object, data: object[] }>} openFiles
 * @param {(client: string, ended: () => void) => void} awaitEnd tells when a client has gone
 * @returns {Promise<{ online: () => void, seen: () => void, close: () => void }>}
 */
export async function serve ({ line, name, code, openFiles, signals, connections, awaitEnd }) {
  const engine = crypto.randomUUID()
  const clients = new Map()
  const tell = (observation, result) => {
    line.postMessage({ to: observation.slice(0, observation.indexOf(' ')), observation, result })
  }
  let java
  try {
    java = await openEngine(code, await openFiles(), signals, connections, tell)
  } catch (e) {
    const isFull = e.name === 'QuotaExceededError' || e.message.endsWith(FULL)
    const why = isFull ? `${FULL}: make room on this device and try again` : e.message
    line.postMessage({ failed: { kind: isFull ? 'Store' : e.kind ?? e.name, message: `cannot open '${name}': ${why}` } })
    throw e
  }

  /** What a client observed ends with it. */
  const welcome = client => {
    if (clients.has(client)) return
    clients.set(client, new Set())
    awaitEnd(client, () => {
      for (const observation of clients.get(client)) {
        java.call('stopObserving', JSON.stringify({ observation })).catch(e => console.error(e))
      }
      clients.delete(client)
    })
  }

  line.onmessage = ({ data }) => {
    if (data.hello) line.postMessage({ engine })
    if (data.seen) java.seen()
    if (data.call === undefined || data.engine !== engine) return
    welcome(data.from)
    if (data.observation) clients.get(data.from).add(data.observation)
    line.postMessage({ to: data.from, id: data.id, isTaken: true }) // before anything is done
    java.call(data.call, data.args).then(
      answer => ({ answer }),
      e => ({ failure: { kind: e.kind ?? e.name, message: e.message } })
    ).then(result => line.postMessage({ to: data.from, id: data.id, ...result }))
  }
  line.postMessage({ engine })
  return java
}
