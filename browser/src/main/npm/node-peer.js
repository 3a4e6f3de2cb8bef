// Runs a peer in a Node process.
import fs from 'node:fs'
import path from 'node:path'
import { PleachError } from './error.js'
import { NodeClient, channelPair } from './node-client.js'
import { Pleach } from './pleach.js'
import { FILES, serve } from './serve.js'

/** The first version of Node that has WebAssembly with garbage collection. */
const NODE_VERSION_MIN = 26

/** A file with the methods of a FileSystemSyncAccessHandle. */
class OpenFile {
  #fd
  constructor (place) { this.#fd = fs.openSync(place, fs.constants.O_RDWR | fs.constants.O_CREAT) }
  getSize () { return fs.fstatSync(this.#fd).size }
  read (into, { at }) { return fs.readSync(this.#fd, into, 0, into.length, at) }
  write (from, { at }) { return fs.writeSync(this.#fd, from, 0, from.length, at) }
  truncate (size) { fs.ftruncateSync(this.#fd, size) }
  flush () { fs.fsyncSync(this.#fd) }

  close () {
    if (this.#fd !== undefined) fs.closeSync(this.#fd)
    this.#fd = undefined
  }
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
  fs.mkdirSync(folder, { recursive: true })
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

function requireSupportedVersion () {
  if (parseInt(process.versions.node) < NODE_VERSION_MIN) {
    throw new PleachError('Unsupported',
      `Node ${process.versions.node} is not supported: use Node ${NODE_VERSION_MIN} or later`)
  }
}

/**
 * Opens a peer.
 *
 * @param {object} options the result of `openOptionsOf`, and optionally the `network` of `openEngine`
 * @param {() => void} [onClosed] is called after the peer was closed
 */
export async function openPeer (options, onClosed) {
  requireSupportedVersion()
  const { name = 'default', folder = path.resolve('pleach', name), peers = [], memory } = options
  const unlock = memory ? undefined : lock(folder)
  const [near, far] = channelPair()
  const client = new NodeClient(near)
  const files = []
  const openFile = file => {
    files.push(new OpenFile(path.join(folder, file)))
    return files.at(-1)
  }
  let engine
  const release = () => {
    engine?.close()
    for (const file of files) file.close()
    unlock?.()
    onClosed?.()
  }
  const pleach = new Pleach(client, release, async () => !memory)
  try {
    engine = await serve({
      channel: far,
      name: memory ? name : folder,
      code: fs.readFileSync(new URL('./pleach.wasm', import.meta.url)),
      openFiles: async () => ({ keys: openFile('keys'), data: FILES.map(openFile) }),
      signals: [],
      connections: {},
      awaitEnd () {},
      options
    })
    await client.open()
    for (const peer of peers) await pleach.addPeer(peer)
  } catch (e) {
    pleach.close()
    throw e
  }
  return pleach
}
