// WebRTC for the engine. Browsers give its connections to windows alone, and the engine runs in a
// worker: the window makes them, and both sides pass on in order what happens.

const LABEL = 'pleach'
const PROTOCOL = 'pleach/1'
const DRAIN_MILLIS = 10

/** One connection, in the window. */
class Connection {
  #tell
  #pc
  #channel
  #isOpen = false
  #left = 0
  #sent = 0
  #draining = false

  constructor (tell, { configuration, offers }) {
    this.#tell = tell
    this.#pc = new RTCPeerConnection(configuration)
    this.#pc.onicecandidate = ({ candidate }) => {
      if (candidate?.candidate) tell('candidate', candidate.sdpMid ?? '', candidate.sdpMLineIndex ?? 0, candidate.candidate)
    }
    this.#pc.onconnectionstatechange = () => {
      const state = this.#pc.connectionState
      if (state === 'connected') tell('connected')
      else if (state === 'disconnected' || state === 'failed') tell('disconnected')
      else if (state === 'closed') tell('ended', 'the connection has closed')
    }
    if (offers) this.#take(this.#pc.createDataChannel(LABEL, { ordered: true, protocol: PROTOCOL }), true)
    else this.#pc.ondatachannel = ({ channel }) => this.#take(channel, false)
  }

  #take (channel, offers) {
    if (this.#channel || channel.label !== LABEL || channel.protocol !== PROTOCOL) {
      this.#tell('ended', `a channel '${channel.label}' came that is none of ours`)
      return
    }
    this.#channel = channel
    channel.binaryType = 'arraybuffer'
    channel.onmessage = ({ data }) => {
      this.#reportOpen()
      this.#tell('message', data)
    }
    channel.onclose = () => this.#tell('ended', 'the channel has closed')
    // Chromium announces the other side's channel as open slightly before the channel can send, and
    // drops messages in between. The answering side therefore waits for the first message, which
    // the offering side sends as soon as its own channel is open.
    if (offers) channel.onopen = () => this.#reportOpen()
  }

  #reportOpen () {
    if (this.#isOpen) return
    this.#isOpen = true
    this.#tell('open')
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
    await this.#pc.addIceCandidate({ sdpMid, sdpMLineIndex, candidate }).catch(() => {}) // of a kind that this browser lacks
  }

  async send (message) {
    if (this.#channel?.readyState !== 'open') return
    this.#sent += message.byteLength
    this.#channel.send(message)
    this.#drain()
  }

  /** Says how many bytes have left; a channel does not say so by itself. */
  #drain () {
    if (this.#draining) return
    this.#draining = true
    setTimeout(() => {
      this.#draining = false
      const left = this.#sent - this.#channel.bufferedAmount
      if (left !== this.#left) this.#tell('left', this.#left = left)
      if (left < this.#sent && this.#channel.readyState === 'open') this.#drain()
    }, DRAIN_MILLIS)
  }

  async close () {
    this.#tell = () => {}
    this.#pc.close()
  }
}

/** Makes the connections that a worker asks for. */
export function serveConnections (worker) {
  const connections = new Map()
  worker.addEventListener('message', async ({ data }) => {
    if (data.webrtc === undefined) return
    const { webrtc: id, call, args, reply } = data
    const tell = (...event) => worker.postMessage({ webrtc: id, event }, event.filter(one => one instanceof ArrayBuffer))
    try {
      if (call === 'connect') {
        connections.set(id, new Connection(tell, ...args))
        return
      }
      const result = await connections.get(id)?.[call](...args)
      if (reply) tell('done', reply, result)
      if (call === 'close') connections.delete(id)
    } catch (e) {
      tell('ended', e.message)
    }
  })
}

/** The same connections as the engine sees them, in the worker. */
export function connectionsOf (scope) {
  const connections = new Map()
  let last = 0
  scope.addEventListener('message', ({ data }) => {
    if (data.webrtc !== undefined) connections.get(data.webrtc)?.heard(...data.event)
  })
  return {
    /** The browser would take many seconds to find that they are dead. */
    endAll () {
      for (const connection of connections.values()) connection.heard('ended', 'this device has left the network')
    },
    connect (configuration, offers, told) {
      const id = ++last
      const waiting = new Map()
      let sent = 0
      let left = 0
      let isOpen = false
      const ask = (call, ...args) => scope.postMessage({ webrtc: id, call, args })
      const askBack = (done, call, ...args) => {
        waiting.set(++last, done)
        scope.postMessage({ webrtc: id, call, args, reply: last })
      }
      connections.set(id, {
        heard (event, first, second, third) {
          if (event === 'done') {
            waiting.get(first)(second ?? '')
            waiting.delete(first)
          } else if (event === 'left') {
            left = first
          } else if (event === 'message') {
            told(event, '', 0, '', first)
          } else {
            isOpen = event === 'open' || (isOpen && event !== 'ended')
            told(event, first ?? '', second ?? 0, third ?? '', null)
          }
        }
      })
      ask('connect', { configuration: JSON.parse(configuration), offers })
      return {
        offer: (restart, done) => askBack(done, 'offer', restart),
        answer: (sdp, done) => askBack(done, 'answer', sdp),
        accept: (sdp, done) => askBack(done, 'accept', sdp),
        candidate: (mid, line, text) => ask('candidate', mid, line, text),
        send (message) {
          if (!isOpen) return false
          sent += message.byteLength
          ask('send', message)
          return true
        },
        buffered: () => sent - left,
        close () {
          connections.delete(id)
          ask('close')
        }
      }
    }
  }
}
