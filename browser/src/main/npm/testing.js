// Connects peers inside one Node process, for the tests of an application. See README.md and testing.d.ts.
import { setImmediate } from 'node:timers'
import { setTimeout as delay } from 'node:timers/promises'
import { PleachError, describe, invalid } from './error.js'
import { openPeer } from './node-peer.js'
import { openOptionsOf } from './options.js'

const [CONNECTING, OPEN, CLOSED] = [0, 1, 3]

const POLL_MILLIS = 5
const WAIT_MILLIS_MAX = 60_000

/** One end of a connection, with the members of a WebSocket that the engine uses. */
class MemorySocket {
  readyState = CONNECTING
  bufferedAmount = 0
  #other
  #endpoint

  /** @param {Endpoint} endpoint the owner of this socket */
  constructor (endpoint) {
    this.#endpoint = endpoint
    endpoint.sockets.add(this)
  }

  connect (other) {
    this.#other = other
    setImmediate(() => {
      if (this.readyState !== CONNECTING) return
      this.readyState = OPEN
      this.onopen()
    })
  }

  send (bytes) {
    this.#endpoint.sentCount++
    const data = bytes.slice().buffer
    setImmediate(() => this.#other.readyState === OPEN && this.#other.onmessage({ data }))
  }

  /** Closes both ends after the sent messages have been delivered. */
  close () {
    setImmediate(() => this.abort())
  }

  /** Closes both ends immediately, and discards the undelivered messages. */
  abort () {
    if (this.readyState === CLOSED) return
    this.readyState = CLOSED
    this.#endpoint.sockets.delete(this)
    setImmediate(() => this.onclose())
    this.#other?.abort()
  }
}

/** The connections of one peer. The engine calls `listen` and `connect`, as declared in Network.java. */
class Endpoint {
  /** The top-level domain "invalid" never resolves (RFC 6761), so the address is harmless outside this process. */
  host = `${crypto.randomUUID()}.invalid`
  address = `/dns4/${this.host}/tcp/80/ws`
  isOnline = false
  sentCount = 0
  sockets = new Set()
  #find
  #accept

  /** @param {(host: string) => Endpoint | undefined} find */
  constructor (find) {
    this.#find = find
  }

  listen (accept) {
    this.#accept = accept
    return this.address
  }

  connect (url) {
    const target = this.#find(new URL(url).hostname)
    const outbound = new MemorySocket(this)
    if (this.isOnline && target?.isOnline) {
      const inbound = new MemorySocket(target)
      target.#accept(inbound)
      inbound.connect(outbound)
      outbound.connect(inbound)
    } else {
      outbound.abort()
    }
    return outbound
  }

  disconnect () {
    this.isOnline = false
    for (const socket of this.sockets) socket.abort()
  }
}

async function areConnected (one, other) {
  const [first, second] = await Promise.all([one.status(), other.status()])
  return first.peers.some(({ peer }) => peer === second.peer) && second.peers.some(({ peer }) => peer === first.peer)
}

async function poll (timeoutMessage, condition) {
  const end = performance.now() + WAIT_MILLIS_MAX
  while (!await condition()) {
    if (performance.now() > end) throw new PleachError('Timeout', timeoutMessage)
    await delay(POLL_MILLIS)
  }
}

export class TestNetwork {
  /** The endpoint of each open peer. */
  #endpoints = new Map()

  async open (given) {
    const options = openOptionsOf(given)
    const endpoint = new Endpoint(host => [...this.#endpoints.values()].find(one => one.host === host))
    const pleach = await openPeer({ memory: options.folder === undefined, ...options, network: endpoint }, () => this.#remove(endpoint))
    this.#endpoints.set(pleach, endpoint)
    await this.reconnect(pleach)
    return pleach
  }

  async disconnect (pleach) {
    this.#endpointOf(pleach).disconnect()
    await poll('the peer is still connected: await disconnect before reconnect', async () => (await pleach.status()).peers.length === 0)
  }

  async reconnect (pleach) {
    const endpoint = this.#endpointOf(pleach)
    if (endpoint.isOnline) return
    const others = this.#onlinePeers()
    endpoint.isOnline = true
    for (const other of others) {
      const { address } = this.#endpointOf(other)
      await pleach.removePeer(address) // ends the retry delay of the address
      await pleach.addPeer(address)
      await poll('two peers of the test network did not connect: check that both are online', () => areConnected(pleach, other))
    }
  }

  /**
   * A peer can receive data after its own wait has ended. The waits therefore repeat until they change no status, and no
   * peer sends afterwards. The messages during the waits do not count, because each wait asks the other peers.
   */
  async awaitInSync () {
    const sentCount = () => [...this.#endpoints.values()].reduce((sum, one) => sum + one.sentCount, 0)
    const statuses = async () => JSON.stringify(await Promise.all(this.#onlinePeers().map(pleach => pleach.status())))
    await poll('the peers of the test network keep sending: stop all writes first', async () => {
      const before = await statuses()
      await this.#awaitEachInSync()
      const sent = sentCount()
      await new Promise(resolve => setImmediate(resolve)) // delivers the messages in transit
      return await statuses() === before && sentCount() === sent
    })
  }

  async #awaitEachInSync () {
    const peers = this.#onlinePeers()
    const addresses = await Promise.all(peers.map(async pleach => (await pleach.databases()).map(one => one.address)))
    const isShared = address => addresses.filter(list => list.includes(address)).length > 1
    // A peer that shares no database with another peer is never in sync.
    await Promise.all(peers.filter((_, index) => addresses[index].some(isShared)).map(pleach => pleach.awaitInSync()))
  }

  async close () {
    for (const pleach of this.#endpoints.keys()) await pleach.close()
  }

  #onlinePeers () {
    return [...this.#endpoints.keys()].filter(pleach => this.#endpoints.get(pleach).isOnline)
  }

  #endpointOf (pleach) {
    if (!this.#endpoints.has(pleach)) throw invalid(`expected an open peer from network.open(), got ${describe(pleach)}`)
    return this.#endpoints.get(pleach)
  }

  #remove (endpoint) {
    endpoint.disconnect()
    for (const [pleach, one] of this.#endpoints) if (one === endpoint) this.#endpoints.delete(pleach)
  }
}
