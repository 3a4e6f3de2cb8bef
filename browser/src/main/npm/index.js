// The entry point for web pages: a document database that syncs with other devices. See README.md and index.d.ts.
import { Client } from './client.js'
import { PleachError } from './error.js'
import { OPEN, optionsOf } from './options.js'
import { Pleach } from './pleach.js'
import { serveConnections } from './webrtc.js'

export { PleachError }
export { Attachment, Decimal, ObjectId, Uuid } from './values.js'

/** Holds a lock while this tab is open, so that the engine can detect when the tab is closed. */
function holdLock (client) {
  return new Promise((resolve, reject) => {
    navigator.locks.request(`pleach:tab:${client.self}`, () => {
      resolve()
      return new Promise(() => {})
    }).catch(reject)
  })
}

/**
 * Forwards the events that only windows receive, which in Chromium include `online`. Returns a function that stops the
 * forwarding.
 */
function passEvents (worker, client) {
  const end = new AbortController()
  const { signal } = end
  addEventListener('online', () => worker.postMessage({ online: true }), { signal })
  globalThis.document?.addEventListener('visibilitychange', () => document.hidden || client.seen(), { signal })
  return () => end.abort()
}

/** Opens the peer of this site. All tabs of the site share one peer. */
export async function open (options) {
  const { name = 'default', peers = [], signals = [], persist = true } = optionsOf('open', options, OPEN)
  if (!globalThis.navigator?.locks || !navigator.storage?.getDirectory) {
    throw new PleachError('Unsupported', 'a page needs https or localhost, and a browser of 2024 or later')
  }
  const client = new Client(new BroadcastChannel(`pleach:${name}`))
  await holdLock(client)
  const worker = new Worker(new URL('./worker.js', import.meta.url), { type: 'module' })
  serveConnections(worker)
  worker.postMessage({ open: { name, signals } })
  await client.open().catch(e => {
    client.close()
    worker.terminate()
    throw e
  })
  if (persist) navigator.storage.persist()
  const endEvents = passEvents(worker, client)
  const pleach = new Pleach(client, () => {
    endEvents()
    worker.terminate()
  })
  for (const peer of peers) await pleach.addPeer(peer)
  return pleach
}
