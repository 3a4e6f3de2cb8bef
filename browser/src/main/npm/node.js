// The entry point for Node, which stores the peer's files in a folder or in memory. See README.md and index.d.ts.
import { openPeer } from './node-peer.js'
import { openOptionsOf } from './options.js'

export { PleachError } from './error.js'
export { Attachment, Decimal, ObjectId, Uuid } from './values.js'

/** Opens a peer. The peer runs until it is closed. */
export async function open (options) {
  return openPeer(openOptionsOf(options))
}
