// A js-libp2p peer that listens on the address in its argument and discovers peers by mDNS, until its
// input ends. It prints its peer id, and then one line for each discovered peer with its addresses.
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { mdns } from '@libp2p/mdns'
import { tcp } from '@libp2p/tcp'
import { createLibp2p } from 'libp2p'

const node = await createLibp2p({
  addresses: { listen: [process.argv[2]] },
  transports: [tcp()],
  connectionEncrypters: [noise()],
  streamMuxers: [yamux()],
  peerDiscovery: [mdns({ interval: 1000 })]
})
console.log(node.peerId.toString())
node.addEventListener('peer:discovery', ({ detail }) =>
  console.log(`found ${detail.id} ${detail.multiaddrs.join(' ')}`))
process.stdin.on('end', () => process.exit(0)).resume()
