// Tests when webrtc.js reports a data channel as open, with a fake RTCPeerConnection: node webrtc.mjs
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { serveConnections } from '../../main/npm/webrtc.js'

/** Creates one connection. Returns its fake peer connection and the names of the reported events. */
function connect (offers, channel) {
  let peerConnection
  globalThis.RTCPeerConnection = class {
    constructor () { peerConnection = this }
    createDataChannel () { return channel }
  }
  const events = []
  let request
  serveConnections({
    addEventListener: (type, listener) => { request = listener },
    postMessage: ({ event }) => events.push(event[0])
  })
  request({ data: { webrtc: 1, call: 'connect', args: [{ configuration: {}, offers }] } })
  return { peerConnection, events }
}

const channelIn = readyState => ({ label: 'pleach', protocol: 'pleach/1', readyState })
const receive = channel => channel.onmessage({ data: new ArrayBuffer(1) })

test('the answering side reports its channel as open once, right before the first message', () => {
  const channel = channelIn('open')
  const { peerConnection, events } = connect(false)
  peerConnection.ondatachannel({ channel })
  channel.onopen?.()
  assert.deepEqual(events, [])

  receive(channel)
  receive(channel)
  assert.deepEqual(events, ['open', 'message', 'message'])
})

test('the offering side reports its channel as open without waiting for a message', () => {
  const channel = channelIn('connecting')
  const { events } = connect(true, channel)
  assert.deepEqual(events, [])

  channel.readyState = 'open'
  channel.onopen()
  assert.deepEqual(events, ['open'])

  receive(channel)
  assert.deepEqual(events, ['open', 'message'])
})
