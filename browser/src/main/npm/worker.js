// The worker that each tab of a site starts. Only one worker can open the site's files, so the worker of the leading
// tab runs the engine for all tabs. See election.js.
import { FILES, serve } from './serve.js'
import { openFiles } from './storage.js'
import { connectionsOf } from './webrtc.js'

const BEAT_MILLIS = 250
const ASLEEP_MILLIS = 5000

/** The first four bytes of a WebAssembly module. */
const MAGIC = 0x0061736d

/**
 * Notifies the engine when the device is online again or wakes up. Existing connections may then be dead without any
 * event.
 */
function watchNetwork (online) {
  let last = Date.now()
  setInterval(() => {
    if (Date.now() - last > ASLEEP_MILLIS) online()
    last = Date.now()
  }, BEAT_MILLIS)
  addEventListener('message', ({ data }) => data.online && online())
}

const connections = connectionsOf(self)

const url = new URL('./pleach.wasm', import.meta.url).href

/** The URL or the preloaded bytes of the engine. The first tab uses the URL, and compiles during the download. */
let code = url

/** Downloads the engine, so that this worker can take over without a network. */
async function preload () {
  const response = await fetch(url)
  if (!response.ok) throw new Error(`HTTP status ${response.status}`)
  code = await response.arrayBuffer()
  if (code.byteLength < 4 || new DataView(code).getUint32(0) !== MAGIC) throw new Error('the file is not WebAssembly')
}

async function open ({ name, signals, options }) {
  const engine = await serve({
    channel: new BroadcastChannel(`pleach:${name}`),
    name,
    code,
    openFiles: () => openFiles(name, FILES),
    signals,
    connections,
    awaitEnd: (client, ended) => navigator.locks.request(`pleach:tab:${client}`, ended),
    options,
    onStopped: () => self.postMessage({ stopped: true })
  })
  code = url // frees the bytes
  watchNetwork(() => {
    connections.endAll()
    engine.online()
  })
}

/** Describes a failure for the window. A failed download throws a TypeError, and a wrong file a CompileError. */
function describeFailure ({ kind, message }) {
  if (![undefined, 'TypeError', 'CompileError'].includes(kind)) return { kind, message }
  return {
    kind: 'LoadFailed',
    message: `cannot load ${url} (${message}): check the network, serve the file as application/wasm, and use a current browser`
  }
}

self.addEventListener('message', ({ data }) => {
  if (!data.preload && !data.open) return
  const work = data.preload ? preload() : open(data.open)
  work.then(() => self.postMessage({ done: true }), e => self.postMessage({ failed: describeFailure(e) }))
})
