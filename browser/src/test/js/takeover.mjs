// Runs an engine on files in memory, and simulates the takeover by another tab.
import fs from 'node:fs'
import { Client } from '../../../target/npm/client.js'
import { Locks, inProcessLocks } from '../../../target/npm/locks.js'
import { Pleach } from '../../../target/npm/pleach.js'
import { FILES, serve } from '../../../target/npm/serve.js'

const code = fs.readFileSync(new URL('../../../target/npm/pleach.wasm', import.meta.url))

/** A file in memory with the methods of a FileSystemSyncAccessHandle. */
export class TestFile {
  constructor (bytes = []) { this.bytes = Buffer.from(bytes) }
  getSize () { return this.bytes.length }
  truncate (size) { this.bytes = Buffer.concat([this.bytes], size) }
  flush () {}
  close () {}

  read (into, { at }) {
    const part = this.bytes.subarray(at, at + into.length)
    into.set(part)
    return part.length
  }

  write (from, { at }) {
    if (at + from.length > this.bytes.length) this.truncate(at + from.length)
    this.bytes.set(from, at)
    return from.length
  }
}

/**
 * Connects a client to an engine. `restart` replaces the engine as if its tab had been closed, `addTab` connects
 * another client, and `newChannel` returns the channel for such a client.
 */
export async function connect (t) {
  let far
  const nearEnds = []
  const acquireLock = inProcessLocks()
  const newChannel = () => {
    nearEnds.push({ postMessage: data => setImmediate(() => far.onmessage?.({ data })), close () {} })
    return nearEnds.at(-1)
  }
  const newClient = () => new Client(newChannel(), undefined, undefined, new Locks(acquireLock))
  const site = { files: ['keys', ...FILES].map(() => new TestFile()), client: newClient(), newChannel }
  site.addTab = async () => {
    const client = newClient()
    await client.open()
    return new Pleach(client, () => {})
  }
  // Closing an engine accesses its files. An engine that started after such a failure would keep the process alive.
  let hasEnded = false
  t.after(() => { hasEnded = true })
  const onStopped = () => hasEnded || site.restart()
  site.restart = async () => {
    site.drops = () => false
    const [keys, ...data] = site.files = site.files.map(file => new TestFile(file.bytes))
    const channel = far = {
      postMessage: data => channel !== far || site.drops(data) || setImmediate(() => nearEnds.forEach(near => near.onmessage({ data })))
    }
    const openFiles = async () => ({ keys, data, storeId: 'id', exists: async () => true })
    const engine = await serve({ channel, name: 'test', code, openFiles, signals: [], connections: {}, awaitEnd () {}, onStopped })
    t.after(() => engine.close())
  }
  site.loseResults = count => new Promise(resolve => {
    site.drops = data => {
      if ((data.answer || data.failure) && --count === 0) resolve()
      return !data.isTaken
    }
  })
  await site.restart()
  await site.client.open()
  site.pleach = new Pleach(site.client, () => {})
  site.todos = (await site.pleach.publicDatabase(crypto.randomUUID())).collection('todos')
  await site.todos.insertOne({ _id: 1, n: 0 })
  return site
}
