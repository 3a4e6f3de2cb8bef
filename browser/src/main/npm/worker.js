// The worker that each tab of a site starts. Only one worker can open the site's files, so the first worker runs the
// engine for all tabs. When its tab is closed, the next worker takes over.
import { FILES, serve } from './serve.js'
import { connectionsOf } from './webrtc.js'

const BEAT_MILLIS = 250
const ASLEEP_MILLIS = 5000
const RETRY_MILLIS = 50
const TRIES_MAX = 200

/** Opens a file, with retries. A terminated worker may release its lock slightly before it releases its files. */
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

self.addEventListener('message', ({ data }) => {
  const { name, signals } = data.open
  const channel = new BroadcastChannel(`pleach:${name}`)
  // The lock is never released explicitly. The browser releases it when the tab is closed.
  navigator.locks.request(`pleach:engine:${name}`, async () => {
    const engine = await serve({
      channel,
      name,
      code: new URL('./pleach.wasm', import.meta.url).href,
      openFiles: () => openFiles(name),
      signals,
      connections,
      awaitEnd: (client, ended) => navigator.locks.request(`pleach:tab:${client}`, ended)
    }).catch(e => {
      self.close() // releases the files for the next worker
      throw e
    })
    watchNetwork(() => {
      connections.endAll()
      engine.online()
    })
    await new Promise(() => {})
  })
}, { once: true })
