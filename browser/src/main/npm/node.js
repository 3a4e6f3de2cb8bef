// The entry point for Node, which stores the peer's files in a folder. See README.md and index.d.ts.
import fs from 'node:fs'
import path from 'node:path'
import { Client } from './client.js'
import { PleachError } from './error.js'
import { OPEN, optionsOf } from './options.js'
import { Pleach } from './pleach.js'
import { FILES, serve } from './serve.js'

export { PleachError }
export { Attachment, Decimal, ObjectId, Uuid } from './values.js'

/** A file with the methods of a FileSystemSyncAccessHandle. */
class OpenFile {
  #fd
  constructor (place) { this.#fd = fs.openSync(place, fs.constants.O_RDWR | fs.constants.O_CREAT) }
  getSize () { return fs.fstatSync(this.#fd).size }
  read (into, { at }) { return fs.readSync(this.#fd, into, 0, into.length, at) }
  write (from, { at }) { return fs.writeSync(this.#fd, from, 0, from.length, at) }
  truncate (size) { fs.ftruncateSync(this.#fd, size) }
  flush () { fs.fsyncSync(this.#fd) }
  close () { fs.closeSync(this.#fd) }
}

function isAlive (pid) {
  try {
    process.kill(pid, 0)
    return true
  } catch (e) {
    return e.code === 'EPERM'
  }
}

/** The folders that this process has open. */
const folders = new Set()

/**
 * Locks a folder, because two writers would corrupt it. In a container, each process gets the same id as the previous
 * process. If the lock file contains this process's id, it was therefore left by a process that crashed.
 */
function lock (folder) {
  const place = fs.realpathSync(folder)
  const file = path.join(place, 'pid')
  const noted = fs.existsSync(file) ? Number(fs.readFileSync(file, 'utf8')) : 0
  if (folders.has(place)) throw new PleachError('InUse', `this process has ${folder} open already`)
  if (noted && noted !== process.pid && isAlive(noted)) {
    throw new PleachError('InUse', `process ${noted} has ${folder} open; if that process is not a Pleach peer, delete ${file}`)
  }
  fs.writeFileSync(file, String(process.pid))
  folders.add(place)
  return () => {
    folders.delete(place)
    fs.rmSync(file, { force: true })
  }
}

/** Returns the two ends of an in-process message channel. */
function channelPair () {
  const end = () => ({ onmessage: null, close () { this.onmessage = null } })
  const [one, other] = [end(), end()]
  one.postMessage = data => setImmediate(() => other.onmessage?.({ data }))
  other.postMessage = data => setImmediate(() => one.onmessage?.({ data }))
  return [one, other]
}

/** Opens the peer of a folder. The peer runs until it is closed. */
export async function open (options) {
  const { name = 'default', folder = path.resolve('pleach', name), peers = [] } = optionsOf('open', options, OPEN)
  fs.mkdirSync(folder, { recursive: true })
  const unlock = lock(folder)
  const [near, far] = channelPair()
  const client = new Client(near)
  const at = file => new OpenFile(path.join(folder, file))
  let engine
  try {
    engine = await serve({
      channel: far,
      name: folder,
      code: fs.readFileSync(new URL('./pleach.wasm', import.meta.url)),
      openFiles: async () => ({ keys: at('keys'), data: FILES.map(at) }),
      signals: [],
      connections: {},
      awaitEnd () {}
    })
  } catch (e) {
    unlock()
    throw e
  }
  await client.open()
  const pleach = new Pleach(client, () => {
    engine.close()
    unlock()
  })
  for (const peer of peers) await pleach.addPeer(peer)
  return pleach
}
