// The same peer in a process of Node, with its files in a folder. See README.md and index.d.ts.
import fs from 'node:fs'
import path from 'node:path'
import { Client } from './client.js'
import { PleachError } from './error.js'
import { OPEN, optionsOf } from './options.js'
import { Pleach } from './pleach.js'
import { FILES, serve } from './serve.js'

export { PleachError }
export { Attachment, Decimal, ObjectId, Uuid } from './values.js'

/** A file with the functions of a FileSystemSyncAccessHandle. */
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

/** What this process has open. */
const folders = new Set()

/**
 * Two that write one folder would destroy it. In a container each process has the number of the last one, so
 * our own number in the file is that of one that crashed.
 */
function lock (folder) {
  const place = fs.realpathSync(folder)
  const file = path.join(place, 'pid')
  const noted = fs.existsSync(file) ? Number(fs.readFileSync(file, 'utf8')) : 0
  if (folders.has(place)) throw new PleachError('InUse', `this process has ${folder} open already`)
  if (noted && noted !== process.pid && isAlive(noted)) {
    throw new PleachError('InUse', `process ${noted} has ${folder} open; if it is no peer of Pleach, delete ${file}`)
  }
  fs.writeFileSync(file, String(process.pid))
  folders.add(place)
  return () => {
    folders.delete(place)
    fs.rmSync(file, { force: true })
  }
}

/** Two ends of a line within this process. */
function line () {
  const end = () => ({ onmessage: null, close () { this.onmessage = null } })
  const [one, other] = [end(), end()]
  one.postMessage = data => setImmediate(() => other.onmessage?.({ data }))
  other.postMessage = data => setImmediate(() => one.onmessage?.({ data }))
  return [one, other]
}

/** Opens the peer of a folder; it lives until it is closed. */
export async function open (options) {
  const { name = 'default', folder = path.resolve('pleach', name), peers = [] } = optionsOf('open', options, OPEN)
  fs.mkdirSync(folder, { recursive: true })
  const unlock = lock(folder)
  const [near, far] = line()
  const client = new Client(near)
  const at = file => new OpenFile(path.join(folder, file))
  let engine
  try {
    engine = await serve({
      line: far,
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
