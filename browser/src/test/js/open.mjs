// Tests the options of open and the test network: node open.mjs FOLDER. FOLDER is an empty folder for the data.
import assert from 'node:assert/strict'
import fs from 'node:fs'
import path from 'node:path'
import { test } from 'node:test'
import { open } from '../../../target/npm/node.js'
import { TestNetwork } from '../../../target/npm/testing.js'

process.chdir(process.argv[2])

const randomKey = () => crypto.getRandomValues(new Uint8Array(32))
const contents = folder => fs.readdirSync(folder).map(name => fs.readFileSync(path.join(folder, name), 'latin1')).join('')

function createNetwork (context) {
  const network = new TestNetwork()
  context.after(() => network.close())
  return network
}

test('peers in memory are separate, and create no files', async context => {
  const before = fs.readdirSync('.')
  const peers = [await open({ memory: true }), await open({ memory: true })]
  context.after(() => peers.forEach(peer => peer.close()))
  const todos = (await peers[0].publicDatabase(crypto.randomUUID())).collection('todos')
  const documents = Array.from({ length: 12 }, (_, _id) => ({ _id, bytes: crypto.getRandomValues(new Uint8Array(60_000)) }))
  await todos.insertMany(documents)
  await peers[0].compact()
  assert.deepEqual(await todos.find().sort({ _id: 1 }), documents)
  assert.deepEqual(await peers[1].databases(), [])
  assert.equal(await peers[0].isPersistent(), false)
  assert.deepEqual(fs.readdirSync('.'), before)
  await assert.rejects(open({ memory: true, folder: 'data' }), { kind: 'InvalidArgument', message: /has no folder/ })
})

test('an old version of Node is rejected with the required version', async context => {
  const original = Object.getOwnPropertyDescriptor(process.versions, 'node')
  context.after(() => Object.defineProperty(process.versions, 'node', original))
  Object.defineProperty(process.versions, 'node', { value: '24.1.0' })
  await assert.rejects(open(), { kind: 'Unsupported', message: /Node 24\.1\.0 .* use Node 26 or later/ })
})

test('a test network merges the edits of a disconnected peer', async context => {
  const network = createNetwork(context)
  const [alice, bob, stranger] = await Promise.all([network.open(), network.open(), network.open()])
  const database = await alice.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })
  const atAlice = database.collection('todos')
  await atAlice.insertOne({ _id: 1, times: 0 })
  const atBob = await (await bob.join(await database.invite({ role: 'write' }))).awaitCollection('todos')
  const times = () => Promise.all([atAlice, atBob].map(async todos => (await todos.findOne()).times))
  await network.awaitInSync()
  for (const [peer, base] of [[bob, 0], [alice, 3], [bob, 6]]) {
    await network.disconnect(peer)
    await atAlice.updateOne({}, { $inc: { times: 1 } })
    await atBob.updateOne({}, { $inc: { times: 2 } })
    await network.awaitInSync()
    assert.deepEqual(await times(), [base + 1, base + 2])
    await network.reconnect(peer)
    await network.awaitInSync()
    assert.deepEqual(await times(), [base + 3, base + 3])
  }
  assert.deepEqual(await stranger.databases(), [])
  bob.close()
  await assert.rejects(network.disconnect(bob), { kind: 'InvalidArgument', message: /an open peer/ })
})

test('an encrypted peer hides its data, and needs the same key to reopen and sync', async context => {
  const network = createNetwork(context)
  const [folder, encryptionKey] = ['encrypted', randomKey()]
  const first = await network.open({ folder, encryptionKey })
  const { peer } = await first.status()
  const people = (await first.publicDatabase(crypto.randomUUID())).collection('people')
  await people.createIndex({ name: 1 })
  await people.insertOne({ name: 'Rumpelstiltskin' })
  await first.compact()
  await people.insertOne({ name: 'Rumpelstiltskin II' })
  first.close()

  const before = contents(folder)
  assert.ok(!/Rumpelstiltskin|people/.test(before))
  await assert.rejects(open({ folder }), { kind: 'WrongKey', message: /is encrypted: pass the original key/ })
  await assert.rejects(open({ folder, encryptionKey: randomKey() }), { kind: 'WrongKey', message: /another key: pass/ })
  assert.ok(contents(folder) === before)

  const second = await network.open({ folder, encryptionKey: Buffer.from([0, ...encryptionKey]).subarray(1) })
  assert.equal((await second.status()).peer, peer)
  const [database] = await second.databases()
  const copy = await (await network.open()).join(database.address)
  await network.awaitInSync()
  assert.equal(await copy.collection('people').countDocuments({ name: /^Rumpel/ }), 2)
})

test('a key is rejected for unencrypted data', async () => {
  (await open({ folder: 'plain' })).close()
  await assert.rejects(open({ folder: 'plain', encryptionKey: randomKey().buffer }), { kind: 'WrongKey', message: /not encrypted: omit/ })
})

test('an invalid key is rejected without being shown', async () => {
  await assert.rejects(open({ encryptionKey: new Uint8Array(16) }), { kind: 'InvalidArgument', message: /32 bytes, got 16 bytes/ })
  await assert.rejects(open({ encryptionKey: 'swordfish' }), e => e.kind === 'InvalidArgument' && !e.message.includes('swordfish'))
  await assert.rejects(open({ encryptionKey: '' }), { kind: 'InvalidArgument' })
})

/** Resolves to the first observed sync state that satisfies a condition. */
const awaitSyncState = (database, condition) => new Promise((resolve, reject) => {
  const stop = database.observeSyncState(state => {
    if (!condition(state)) return
    stop()
    resolve(state)
  }, reject)
})

test('an upsert revives no deleted document that its peer never saw', { timeout: 120_000 }, async context => {
  const network = createNetwork(context)
  const [alice, bob] = await Promise.all([network.open(), network.open()])
  const database = await alice.publicDatabase(crypto.randomUUID())
  const own = database.collection('counters')
  await own.insertOne({ _id: 'other' })
  const copy = await (await bob.join(await database.invite())).awaitCollection('counters')
  const add = (counters, n) => counters.updateOne({ _id: 1 }, { $inc: { n } }, { upsert: true })

  await network.disconnect(bob)
  await add(own, 100)
  await own.deleteOne({ _id: 1 })
  await add(own, 5)
  await add(copy, 1)
  await network.reconnect(bob)
  await network.awaitInSync()
  await add(copy, 10)
  await network.awaitInSync()

  for (const counters of [own, copy]) assert.deepEqual(await counters.findOne({ _id: 1 }), { _id: 1, n: 16 })
})

test('a peer that is far behind lists its documents in several parts, and catches up', { timeout: 120_000 }, async context => {
  const network = createNetwork(context)
  const [alice, bob] = await Promise.all([network.open(), network.open()])
  const items = (from, length) => Array.from({ length }, (_, index) => ({ _id: from + index }))
  const database = await alice.publicDatabase(crypto.randomUUID())
  await database.collection('items').insertMany(items(0, 140))
  const copy = await (await bob.join(await database.invite())).awaitCollection('items')
  await network.awaitInSync()
  await bob.setOnline(false)
  await database.collection('items').insertMany(items(140, 300))

  await bob.setOnline(true)
  await network.awaitInSync()
  assert.equal(await copy.countDocuments(), 440)
})

test('the sync state reports unsent documents and attachments, and a removal', { timeout: 120_000 }, async context => {
  const network = createNetwork(context)
  const [alice, bob] = await Promise.all([network.open(), network.open()])
  const owned = await alice.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })
  await owned.collection('todos').insertOne({ _id: 1 })
  const { remedy, ...alone } = await owned.syncState()
  assert.match(remedy, /Check the network/)
  assert.deepEqual(alone, {
    isSaved: false, isComplete: true, unsentDocuments: 1, unsentAttachments: 0, missingAttachments: 0, incompleteCollections: [], lastSync: null, reason: 'no_route',
    isLoading: false, isCurrent: false
  })

  const joined = await bob.join(await owned.invite({ role: 'write', name: 'Bob' }))
  const synced = await awaitSyncState(joined, state => state.isSaved && state.isComplete && state.reason === null)
  await awaitSyncState(joined, state => state.isCurrent && !state.isLoading)
  assert.ok(synced.lastSync instanceof Date)
  assert.equal(synced.remedy, null)
  const todos = await joined.awaitCollection('todos')

  await todos.insertOne({ _id: 2, photo: await bob.putAttachment('a photo') })
  const withPhoto = await awaitSyncState(joined, state => state.unsentDocuments === 0)
  assert.deepEqual([withPhoto.isSaved, withPhoto.unsentAttachments], [false, 1])
  assert.deepEqual((await bob.unsavedDatabases()).map(one => one.address), [joined.address])
  await alice.getAttachment((await owned.collection('todos').findOne({ _id: 2 })).photo)
  await awaitSyncState(joined, state => state.isSaved)
  assert.deepEqual(await bob.unsavedDatabases(), [])

  await network.disconnect(bob)
  await todos.insertOne({ _id: 3 })
  await owned.revoke('Bob')
  await network.reconnect(bob)
  const removed = await awaitSyncState(joined, state => state.reason === 'removed')
  assert.deepEqual([removed.isSaved, removed.unsentDocuments], [false, 1])
})

test('diagnose names an unsent write until a peer has the write', async context => {
  const network = createNetwork(context)
  const [alice, bob] = await Promise.all([network.open(), network.open()])
  const owned = await alice.privateDatabase('club')
  const link = await owned.invite({ name: 'Bob', role: 'write' })
  const joined = await bob.join(link)
  await owned.collection('notes').insertOne({ _id: 'first' })
  await joined.awaitCollection('notes')
  await awaitSyncState(joined, state => state.isSaved && state.isComplete)
  await bob.setOnline(false)
  await joined.collection('notes').insertOne({ _id: 'minutes', text: 'confidential words' })

  const { text, json, report } = await bob.diagnose()
  assert.deepEqual(report.writes.map(({ state, reason, collection, id }) => [state, reason, collection, id]),
    [['unsent', 'offline', 'notes', 'minutes']])
  assert.match(report.writes[0].device, /Bob/)
  assert.deepEqual(JSON.parse(json), report)
  assert.match(text, /minutes/)
  for (const secret of ['confidential', link, owned.address]) assert.ok(!(text + json).includes(secret))

  await bob.setOnline(true)
  await awaitSyncState(joined, state => state.isSaved)
  assert.deepEqual((await bob.diagnose()).report.writes, [])
})

test('the storage peers are validated, stored and reset', async context => {
  const network = createNetwork(context)
  const [pleach, server] = await Promise.all([network.open(), network.open()])
  const { peer } = await server.status()
  await pleach.setStoragePeers([peer, peer])
  for (const peers of [undefined, peer, [1], ['not a peer id']]) await assert.rejects(pleach.setStoragePeers(peers), { kind: 'InvalidArgument' })
  assert.deepEqual(await pleach.storagePeers(), [peer])
  await pleach.setStoragePeers([])
  assert.deepEqual(await pleach.storagePeers(), [])
})

test('the setting for scans of hosts is validated and stored', async context => {
  const pleach = await createNetwork(context).open()
  assert.equal(await pleach.scansHosts(), true)
  for (const value of [undefined, 0, 'false']) await assert.rejects(pleach.setScansHosts(value), { kind: 'InvalidArgument' })
  assert.equal(await pleach.scansHosts(), true)
  await pleach.setScansHosts(false)
  assert.equal(await pleach.scansHosts(), false)
  await pleach.setScansHosts(true)
  assert.equal(await pleach.scansHosts(), true)
})
