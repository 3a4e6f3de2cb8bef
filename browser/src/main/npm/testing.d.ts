import type { Pleach, open } from './index.js'

/**
 * Connects peers inside one Node process, for tests. The peers use the real engine and the real protocol, but open no
 * sockets, and cannot reach any peer outside this network.
 */
export class TestNetwork {
  /** Opens a peer, and connects the peer to all other peers. The data is in memory, unless `folder` is set. */
  open (options?: Parameters<typeof open>[0]): Promise<Pleach>
  /** Takes a peer offline. Messages that are in transit are lost. */
  disconnect (pleach: Pleach): Promise<void>
  /** Brings a peer online again. Resolves when the peer is connected to all other peers that are online. */
  reconnect (pleach: Pleach): Promise<void>
  /** Resolves when the peers that are online have exchanged their documents. Does not wait for attachments. */
  awaitInSync (): Promise<void>
  /** Closes all peers. */
  close (): Promise<void>
}
