// Provides WebRTC to the engine. Browsers offer WebRTC connections only in windows, and the engine runs in a worker.
// The window therefore creates the connections, and both sides forward calls and events in order.

const LABEL = 'pleach'
const PROTOCOL = 'pleach/1'
const DRAIN_MILLIS = 10

/** The window's side of one connection. */
class Connection {
  #emit
  #pc
  #channel
  #isOpen = false
  #left = 0
  #sent = 0
  #draining = false

  constructor (emit, { configuration, offers }) {
    this.#emit = emit
    this.#pc = new RTCPeerConnection(configuration)
    this.#pc.onicecandidate = ({ candidate }) => {
      if (candidate?.candidate) emit('candidate', candidate.sdpMid ?? '', candidate.sdpMLineIndex ?? 0, candidate.candidate)
    }
    this.#pc.onconnectionstatechange = () => {
      const state = this.#pc.connectionState
      if (state === 'connected') emit('connected')
      else if (state === 'disconnected' || state === 'failed') emit('disconnected')
      else if (state === 'closed') emit('ended', 'the connection has closed')
    }
    if (offers) this.#adopt(this.#pc.createDataChannel(LABEL, { ordered: true, protocol: PROTOCOL }), true)
    else this.#pc.ondatachannel = ({ channel }) => this.#adopt(channel, false)
  }

  #adopt (channel, offers) {
    if (this.#channel || channel.label !== LABEL || channel.protocol !== PROTOCOL) {
      this.#emit('ended', `received an unexpected channel '${channel.label}'`)
      return
    }
    this.#channel = channel
    channel.binaryType = 'arraybuffer'
    channel.onmessage = ({ data }) => {
      this.#reportOpen()
      this.#emit('message', data)
    }
    channel.onclose = () => this.#emit('ended', 'the channel has closed')
    // Chromium announces the other side's channel as open slightly before the channel can send, and
    // drops messages in between. The answering side therefore waits for the first message, which
    // the offering side sends as soon as its own channel is open.
    if (offers) channel.onopen = () => this.#reportOpen()
  }

  #reportOpen () {
    if (this.#isOpen) return
    this.#isOpen = true
    this.#emit('open')
  }

  async offer (restart) {
    await this.#pc.setLocalDescription(await this.#pc.createOffer({ iceRestart: restart }))
    return this.#pc.localDescription.sdp
  }

  async answer (sdp) {
    await this.#pc.setRemoteDescription({ type: 'offer', sdp })
    await this.#pc.setLocalDescription(await this.#pc.createAnswer())
    return this.#pc.localDescription.sdp
  }

  async accept (sdp) { await this.#pc.setRemoteDescription({ type: 'answer', sdp }) }

  async candidate (sdpMid, sdpMLineIndex, candidate) {
    await this.#pc.addIceCandidate({ sdpMid, sdpMLineIndex, candidate }).catch(() => {}) // ignores unsupported kinds
  }

  async send (message) {
    if (this.#channel?.readyState !== 'open') return
    this.#sent += message.byteLength
    this.#channel.send(message)
    this.#drain()
  }

  /** Polls and reports the number of bytes that have been sent, because a channel does not report it. */
  #drain () {
    if (this.#draining) return
    this.#draining = true
    setTimeout(() => {
      this.#draining = false
      const left = this.#sent - this.#channel.bufferedAmount
      if (left !== this.#left) this.#emit('left', this.#left = left)
      if (left < this.#sent && this.#channel.readyState === 'open') this.#drain()
    }, DRAIN_MILLIS)
  }

  async close () {
    this.#emit = () => {}
    this.#pc.close()
  }
}

/** Creates the connections that a worker requests. Returns a function that closes all connections. */
export function serveConnections (worker) {
  const connections = new Map()
  worker.addEventListener('message', async ({ data }) => {
    if (data.webrtc === undefined) return
    const { webrtc: id, call, args, reply } = data
    const emit = (...event) => worker.postMessage({ webrtc: id, event }, event.filter(one => one instanceof ArrayBuffer))
    try {
      if (call === 'connect') {
        connections.set(id, new Connection(emit, ...args))
        return
      }
      const result = await connections.get(id)?.[call](...args)
      if (reply) emit('done', reply, result)
      if (call === 'close') connections.delete(id)
    } catch (e) {
      emit('ended', e.message)
    }
  })
  return () => connections.forEach(connection => connection.close())
}

/** Returns the worker's side of the connections, which the engine uses. */
export function connectionsOf (scope) {
  const connections = new Map()
  let last = 0
  scope.addEventListener('message', ({ data }) => {
    if (data.webrtc !== undefined) connections.get(data.webrtc)?.dispatch(...data.event)
  })
  return {
    /** Ends all connections. The browser would take many seconds to detect that they are dead. */
    endAll () {
      for (const connection of connections.values()) connection.dispatch('ended', 'this device has left the network')
    },
    connect (configuration, offers, onEvent) {
      const id = ++last
      const waiting = new Map()
      let sent = 0
      let left = 0
      let isOpen = false
      const request = (call, ...args) => scope.postMessage({ webrtc: id, call, args })
      const requestWithReply = (done, call, ...args) => {
        waiting.set(++last, done)
        scope.postMessage({ webrtc: id, call, args, reply: last })
      }
      connections.set(id, {
        dispatch (event, first, second, third) {
          if (event === 'done') {
            waiting.get(first)(second ?? '')
            waiting.delete(first)
          } else if (event === 'left') {
            left = first
          } else if (event === 'message') {
            onEvent(event, '', 0, '', first)
          } else {
            isOpen = event === 'open' || (isOpen && event !== 'ended')
            onEvent(event, first ?? '', second ?? 0, third ?? '', null)
          }
        }
      })
      request('connect', { configuration: JSON.parse(configuration), offers })
      return {
        offer: (restart, done) => requestWithReply(done, 'offer', restart),
        answer: (sdp, done) => requestWithReply(done, 'answer', sdp),
        accept: (sdp, done) => requestWithReply(done, 'accept', sdp),
        candidate: (mid, line, text) => request('candidate', mid, line, text),
        isOpen: () => isOpen,
        send (message) {
          sent += message.byteLength
          request('send', message)
        },
        buffered: () => sent - left,
        close () {
          connections.delete(id)
          request('close')
        }
      }
    }
  }
}
