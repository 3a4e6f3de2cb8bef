// A js-libp2p peer for the interop tests. It listens on the addresses in its arguments, serves echo
// streams, and runs the commands that it reads as JSON lines from stdin.
// The first line of stdout is {"peerId","addrs"}. Each command then produces one line, either
// {"id", ...result} or {"id", "error"}. A line {"event": ...} is printed when a connection opens or
// closes, or when a gossip message arrives.
// An optional last argument enables gossip: 'meshed', or 'unmeshed' to use only offers and requests.
import { createHash } from 'node:crypto'
import { createInterface } from 'node:readline'
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { circuitRelayServer, circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import { dcutr } from '@libp2p/dcutr'
import { gossipsub } from '@libp2p/gossipsub'
import { identify } from '@libp2p/identify'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { webSockets } from '@libp2p/websockets'
import { peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'

const ECHO = '/pleach/test/echo/1'
const SYNC = '/pleach/sync/1'
const options = { runOnLimitedConnection: true, maxInboundStreams: 64, maxOutboundStreams: 64 }
const say = line => process.stdout.write(JSON.stringify(line) + '\n')

const listen = process.argv.slice(2).filter(argument => argument.startsWith('/'))
const gossip = {
  meshed: {},
  unmeshed: { D: 0, Dlo: 0, Dhi: 0, Dout: 0, Dscore: 0, floodPublish: false }
}[process.argv.at(-1)]
// js-libp2p announces a public address only if several peers have confirmed it or if it is configured.
const isPublic = address => !/^\/ip4\/(0|127)\.|p2p-circuit/.test(address)

const node = await createLibp2p({
  addresses: { listen, appendAnnounce: listen.filter(isPublic) },
  transports: [tcp(), webSockets(), circuitRelayTransport()],
  connectionEncrypters: [noise()],
  streamMuxers: [yamux()],
  connectionManager: { inboundConnectionThreshold: 1000 },
  connectionGater: { denyDialMultiaddr: () => false },
  services: {
    identify: identify(),
    ping: ping(),
    relay: circuitRelayServer(),
    dcutr: dcutr(),
    ...(gossip && {
      pubsub: gossipsub({ allowPublishToZeroTopicPeers: true, runOnLimitedConnection: true, ...gossip })
    })
  }
})

async function echo (stream) {
  for await (const chunk of stream) {
    if (!stream.send(chunk)) await stream.onDrain()
  }
  await stream.close()
}

// Echoing the bytes also echoes the frames, so one handler serves both protocols.
await node.handle(ECHO, echo, options)
await node.handle(SYNC, echo, options)

node.addEventListener('connection:open', e => say({ event: 'open', peer: e.detail.remotePeer.toString() }))
node.addEventListener('connection:close', e => say({ event: 'close', peer: e.detail.remotePeer.toString() }))

node.services.pubsub?.addEventListener('message', ({ detail: { from, topic, data } }) =>
  say({ event: 'message', peer: `${from} ${topic} ${data.length} ${sha256(data)}` }))

// Peer scores drop and recover within seconds, so the lowest score is recorded at each heartbeat.
let beats = 0
let lowestScore = 0
node.services.pubsub?.addEventListener('gossipsub:heartbeat', () => {
  beats++
  const scores = node.services.pubsub.getPeers().map(p => node.services.pubsub.getScore(p.toString()))
  lowestScore = Math.min(lowestScore, ...scores)
})

function sha256 (bytes) {
  return createHash('sha256').update(bytes).digest('hex')
}

function pattern (size) {
  const bytes = new Uint8Array(size)
  for (let i = 0; i < size; i++) bytes[i] = (i * 31 + (i >> 8)) & 0xff
  return bytes
}

async function roundTrip (peer, protocol, size, piece) {
  const bytes = pattern(size)
  const stream = await node.dialProtocol(peerIdFromString(peer), protocol, options)
  const hash = createHash('sha256')
  let received = 0
  const reading = (async () => {
    for await (const chunk of stream) {
      const part = chunk.subarray()
      hash.update(part)
      received += part.length
      if (received >= size) return
    }
  })()
  for (let from = 0; from < size; from += piece) {
    if (!stream.send(bytes.subarray(from, Math.min(size, from + piece)))) await stream.onDrain()
  }
  if (protocol === ECHO) await stream.close()
  await reading
  if (protocol === SYNC) stream.abort(new Error('done'))
  return { received, same: hash.digest('hex') === sha256(bytes) }
}

function frames (sizes) {
  const parts = []
  for (const size of sizes) {
    const prefix = []
    let rest = size
    while (rest > 127) { prefix.push((rest & 127) | 128); rest >>>= 7 }
    prefix.push(rest)
    parts.push(Buffer.from(prefix), Buffer.from(pattern(size)))
  }
  return Buffer.concat(parts)
}

async function syncEcho (peer, sizes) {
  const bytes = frames(sizes)
  const stream = await node.dialProtocol(peerIdFromString(peer), SYNC, options)
  const parts = []
  let received = 0
  stream.send(bytes)
  for await (const chunk of stream) {
    parts.push(Buffer.from(chunk.subarray()))
    received += chunk.byteLength
    if (received >= bytes.length) break
  }
  return { received, same: Buffer.concat(parts).equals(bytes) }
}

// Paused streams, which read nothing until they are resumed.
const paused = new Map()
async function openPaused (peer) {
  const stream = await node.dialProtocol(peerIdFromString(peer), ECHO, options)
  stream.pause()
  paused.set(peer, stream)
  return {}
}

const commands = {
  dial: async ({ addr }) => ({ peer: (await node.dial(multiaddr(addr))).remotePeer.toString() }),
  ping: async ({ peer }) => ({ millis: await node.services.ping.ping(peerIdFromString(peer)) }),
  echo: ({ peer, size, piece }) => roundTrip(peer, ECHO, size, piece),
  sync: ({ peer, sizes }) => syncEcho(peer, sizes),
  openClose: async ({ peer, count }) => {
    const start = process.hrtime.bigint()
    for (let i = 0; i < count; i++) await roundTrip(peer, ECHO, 64, 64)
    return { millis: Number(process.hrtime.bigint() - start) / 1e6 }
  },
  pingPong: async ({ peer, count }) => {
    const stream = await node.dialProtocol(peerIdFromString(peer), ECHO, options)
    const message = new Uint8Array(64)
    const start = process.hrtime.bigint()
    stream.send(message)
    let received = 0
    for await (const chunk of stream) {
      received += chunk.byteLength
      if (received === 64 * count) break
      if (received % 64 === 0) stream.send(message)
    }
    await stream.close()
    return { millis: Number(process.hrtime.bigint() - start) / 1e6 }
  },
  known: async ({ peer }) => {
    const known = await node.peerStore.get(peerIdFromString(peer))
    const agent = known.metadata.get('AgentVersion')
    return {
      protocols: known.protocols,
      addrs: known.addresses.map(a => a.multiaddr.toString()),
      agent: agent == null ? '' : new TextDecoder().decode(agent)
    }
  },
  connections: async ({ peer }) => {
    const open = node.getConnections(peerIdFromString(peer))
    return {
      count: open.length,
      addrs: open.map(c => c.remoteAddr.toString()),
      streams: open.flatMap(c => c.streams.map(s => s.protocol))
    }
  },
  openPaused: ({ peer }) => openPaused(peer),
  subscribe: async ({ topic }) => { node.services.pubsub.subscribe(topic); return {} },
  publish: async ({ topic, size }) => {
    await node.services.pubsub.publish(topic, pattern(size))
    return { sha256: sha256(pattern(size)) }
  },
  gossip: async ({ topic }) => ({
    listeners: node.services.pubsub.getSubscribers(topic).map(p => p.toString()),
    mesh: node.services.pubsub.getMeshPeers(topic),
    beats,
    lowestScore
  }),
  hangUp: async ({ peer }) => { await node.hangUp(peerIdFromString(peer)); return {} },
  stop: async () => { await node.stop(); return {} }
}

say({ peerId: node.peerId.toString(), addrs: node.getMultiaddrs().map(a => a.toString()) })
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line)
  // The command is not awaited, so commands run concurrently.
  commands[command.do](command)
    .then(result => say({ id: command.id, ...result }))
    .catch(e => say({ id: command.id, error: `${e.name}: ${e.message}` }))
    .then(() => { if (command.do === 'stop') process.exit(0) })
}
process.exit(0)
