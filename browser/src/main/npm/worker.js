// The worker behind every tab of a site. Files of the site can be open in one worker alone, so the
// first one runs the engine for all tabs, and when its tab closes the next one goes on.
import { FILES, serve } from './serve.js'
import { connectionsOf } from './webrtc.js'

const BEAT_MILLIS = 250
const ASLEEP_MILLIS = 5000
const RETRY_MILLIS = 50
const TRIES_MAX = 200

/** A worker that has ended may lose its lock a moment before its files. */
async function access (file) {
  for (let tries = 1; ; tries++) {
    try {
      return await file.createSyncAccessHandle()
    } catch (e) {
      if (e.name !== 'NoModificationAllowedError' || tries === TRIES_MAX) throw e
      await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS))
    }
  }
}

async function openFiles (name) {
  const site = await navigator.storage.getDirectory()
  const folder = await (await site.getDirectoryHandle('pleach', { create: true }))
    .getDirectoryHandle(encodeURIComponent(name), { create: true })
  const open = async file => access(await folder.getFileHandle(file, { create: true }))
  return { keys: await open('keys'), data: await Promise.all(FILES.map(open)) }
}

/** Tells the engine when the device is back: connections of before may be dead, and nobody says so. */
function tellOfNetworks (online) {
  let last = Date.now()
  setInterval(() => {
    if (Date.now() - last > ASLEEP_MILLIS) online()
    last = Date.now()
  }, BEAT_MILLIS)
  addEventListener('message', ({ data }) => data.online && online())
}

const connections = connectionsOf(self)

self.addEventListener('message', ({ data }) => {
  const { name, signals } = data.open
  const line = new BroadcastChannel(`pleach:${name}`)
  // Never given back: the browser takes it when the tab has gone.
  navigator.locks.request(`pleach:engine:${name}`, async () => {
    const engine = await serve({
      line,
      name,
      code: new URL('./pleach.wasm', import.meta.url).href,
      openFiles: () => openFiles(name),
      signals,
      connections,
      awaitEnd: (client, ended) => navigator.locks.request(`pleach:tab:${client}`, ended)
    }).catch(e => {
      self.close() // gives the files back, for the next one that tries
      throw e
    })
    tellOfNetworks(() => {
      connections.endAll()
      engine.online()
    })
    await new Promise(() => {})
  })
}, { once: true })
