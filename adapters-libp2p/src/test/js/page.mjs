// A js-libp2p peer in a web page, for the interop tests. It dials the address after '#', sends one
// mebibyte to the echo protocol, and posts the result to /tell. This file is bundled by esbuild.
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { identify } from '@libp2p/identify'
import { ping } from '@libp2p/ping'
import { webSockets } from '@libp2p/websockets'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'

const SIZE = 1 << 20

async function echo (address) {
  const node = await createLibp2p({
    transports: [webSockets()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionGater: { denyDialMultiaddr: () => false },
    services: { identify: identify(), ping: ping() }
  })
  const connection = await node.dial(multiaddr(address))
  await node.services.ping.ping(connection.remotePeer)
  const stream = await connection.newStream('/pleach/test/echo/1')
  let received = 0
  const reading = (async () => {
    for await (const chunk of stream) {
      for (const byte of chunk.subarray()) {
        if (byte !== (received++ & 0xff)) throw new Error(`byte ${received - 1} is ${byte}`)
      }
      if (received === SIZE) return
    }
  })()
  for (let from = 0; from < SIZE; from += 65536) {
    if (!stream.send(Uint8Array.from({ length: 65536 }, (_, i) => i & 0xff))) await stream.onDrain()
  }
  await reading
  await stream.close()
  return `echoed ${received} by ${connection.remotePeer}`
}

const said = await echo(location.hash.slice(1)).catch(e => `${e.name}: ${e.message}`)
await fetch('/tell', { method: 'POST', body: said })
