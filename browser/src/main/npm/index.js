// The entry point for web pages: a document database that syncs with other devices. See README.md and index.d.ts.
import { keyIdOf } from './encryption.js'
import { PleachError } from './error.js'
import { openOptionsOf } from './options.js'
import { Pleach } from './pleach.js'
import { Tab } from './tab.js'

export { PleachError }
export { Attachment, Decimal, ObjectId, Uuid } from './values.js'

/** The time to wait for the answer to a request for persistent storage. Firefox waits for the user without a limit. */
const PERMISSION_MILLIS = 1000

/** Returns true if the browser has granted persistent storage. */
async function isPersistent (request) {
  await Promise.race([request, new Promise(resolve => setTimeout(resolve, PERMISSION_MILLIS))])
  return await navigator.storage?.persisted?.().catch(() => false) ?? false
}

/** Opens the peer of this site. All tabs of the site share one peer. */
export async function open (given) {
  const options = openOptionsOf(given)
  if (options.memory) options.name = `memory-${Math.random()}` // No other tab shares a peer in memory.
  const { name = 'default', peers = [], signals = [], persist = !options.memory } = options
  if (!globalThis.navigator?.locks) {
    throw new PleachError('Unsupported', 'a page needs https or localhost, and a browser of 2024 or later')
  }
  options.keyId = await keyIdOf(options.encryptionKey)
  // The arrays are copied, because the reactive proxies of frameworks cannot be sent to a worker.
  const lists = { peers: [...peers], signals: [...signals] }
  const client = await new Tab({ name, signals: lists.signals, options: { ...options, ...lists } }).open()
  const request = persist && navigator.storage?.persist?.().catch(() => false) // A worker has no `persist`.
  const pleach = new Pleach(client, () => {}, async () => !options.memory && isPersistent(request))
  try {
    for (const peer of peers) await pleach.addPeer(peer)
  } catch (e) {
    pleach.close()
    throw e
  }
  return pleach
}
