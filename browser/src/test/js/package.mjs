// Tests the built package under Node: node package.mjs FOLDER. FOLDER is an empty folder for the data.
import assert from 'node:assert/strict'
import fs from 'node:fs'
import path from 'node:path'
import { after, test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { Decimal, ObjectId, Uuid, open } from '../../../target/npm/node.js'
import { write } from '../../../target/npm/values.js'

const folder = process.argv[2]
const pleach = await open({ folder })
const database = await pleach.publicDatabase(crypto.randomUUID())
after(() => pleach.close())

const assertRejected = (call, message) => assert.rejects(async () => call(), { kind: 'InvalidArgument', message })

test('objects whose contents are not in their fields are rejected', async () => {
  const todos = database.collection('opaque')
  class Todo { who = 'a' }
  class Hidden { get who () { return 'b' } }
  await todos.insertOne(new Todo())
  await assertRejected(() => todos.deleteMany(new URLSearchParams('who=b')), /URLSearchParams.*Object.fromEntries/)
  await assertRejected(() => todos.erase(new FormData()), /FormData/)
  await assertRejected(() => todos.deleteMany(new Hidden()), /Hidden/)
  await assertRejected(() => todos.deleteMany({ $or: [new Headers()] }), /Headers/)
  await assertRejected(() => todos.deleteMany(Object.assign(new Todo(), { who: undefined })), /'who' is undefined/)
  await assertRejected(() => todos.deleteMany(new Map([['who', undefined]])), /'who' is undefined/)
  await assertRejected(() => todos.insertOne(new FormData()), /FormData/)
  await assertRejected(() => todos.insertOne({ x: Object.assign(new Event('input'), { own: 1 }) }), /'x' is an object of Event/)
  await assertRejected(() => pleach.putAttachment({}), /takes a file/)
  await todos.updateOne(new Todo(), { $set: { link: new URL('https://example.org/'), none: {}, bare: Object.create(null) } })
  assert.deepEqual(await todos.find().project({ _id: 0 }), [{ who: 'a', link: 'https://example.org/', none: {}, bare: {} }])
})

test('mistyped options are rejected', async () => {
  const todos = database.collection('options')
  await assertRejected(() => pleach.privateDatabase('a', { member: 'A' }), /no option 'member'; valid options: memberName, keyPerCollection/)
  await assertRejected(() => pleach.privateDatabase('a', { keyPerCollection: 'true' }), /'keyPerCollection' of privateDatabase must be true or false, got 'true'/)
  await assertRejected(() => todos.updateOne({}, { $set: { a: 1 } }, { upsrt: true }), /'upsrt'; valid options: upsert/)
  await assertRejected(() => todos.bulkWrite([{ updateOne: { filter: {}, update: {}, upsrt: true } }]), /'upsrt'/)
  await assertRejected(() => todos.find({}, { limt: 1 }), /'limt'/)
  await assertRejected(() => todos.find().sort((a, b) => a.n - b.n), /got a function/)
  await assertRejected(() => todos.createIndex({ a: 1 }, { unique: true }), /unique indexes are not supported/)
  await assertRejected(() => open('name'), /options of open must be an object, got 'name'/)
  assert.equal((await pleach.databases()).length, 1)
  await todos.updateOne({}, { $set: { a: 1 } }, { upsert: true, writeConcern: { w: 1 }, arrayFilters: undefined })
  assert.equal((await todos.find({}, { limit: 1, maxTimeMS: 5, sort: null })).length, 1)
})

test('a write that bypasses a transaction is refused', async () => {
  const stock = database.collection('stock')
  await stock.insertOne({ _id: 1, left: 3 })
  for (const bypass of [
    () => stock.updateOne({}, { $inc: { left: -1 } }),
    () => stock.insertOne({ _id: 2 }),
    () => stock.bulkWrite([{ deleteMany: { filter: {} } }]),
    () => stock.text(1, 'note').insert(0, 'a'),
    () => database.transaction(tx => tx.collection('stock').deleteMany({}))
  ]) {
    await assert.rejects(database.transaction(async tx => {
      await stock.findOne()
      await tx.collection('stock').insertOne({ _id: 3 })
      await bypass()
    }), { kind: 'InvalidState', message: /write only through tx.collection/ })
  }
  assert.deepEqual(await stock.find(), [{ _id: 1, left: 3 }])
})

test('other code can write while the function of a transaction runs, and the function can write later', async t => {
  const log = database.collection('log')
  const other = await open({ memory: true })
  t.after(() => other.close())
  const [started, observed, ended] = Array.from({ length: 3 }, () => Promise.withResolvers())
  let late
  const transaction = database.transaction(async () => {
    t.after(database.collection('watched').find().observe(() => observed.resolve(log.insertOne({ _id: 'observer' }))))
    late = ended.promise.then(() => log.insertOne({ _id: 'late' }))
    started.resolve()
    await observed.promise
    await (await other.publicDatabase('other')).collection('log').insertOne({ _id: 1 })
  })
  await started.promise
  await log.insertOne({ _id: 'concurrent' })
  await transaction
  ended.resolve()
  await late
  assert.deepEqual(await log.distinct('_id'), ['concurrent', 'late', 'observer'])
})

test('a failing expression is reported, and observations continue after the repair', { timeout: 30_000 }, async t => {
  const bills = database.collection('bills')
  await bills.insertOne({ _id: 'a', cents: 1 })
  const filter = { $expr: { $gt: [{ $add: ['$cents', 1] }, 0] } }
  const events = { observe: [], watch: [], subscribe: [], skipping: [] }
  const onResult = name => documents => events[name].push(documents.map(({ _id }) => _id).join())
  const onError = name => error => events[name].push(error.kind)
  const awaitCounts = async counts => {
    while (Object.entries(counts).some(([name, count]) => events[name].length < count)) await setImmediate(undefined, { signal: t.signal })
  }
  t.after(bills.find(filter).observe(onResult('observe'), onError('observe')))
  t.after(bills.find(filter).skipUnreadable().observe(onResult('skipping'), onError('skipping')))
  t.after(bills.watch(filter, ({ type, _id }) => events.watch.push(`${type} ${_id}`), onError('watch')))
  bills.find(filter).subscribe({ next: onResult('subscribe'), error: onError('subscribe') })
  await awaitCounts({ observe: 1, subscribe: 1, skipping: 1 })

  await bills.insertOne({ _id: 'b', cents: 'two' })
  await assert.rejects(bills.find(filter).toArray(), { kind: 'InvalidQuery', message: /"b"/ })
  assert.deepEqual(await bills.find(filter).skipUnreadable(), [{ _id: 'a', cents: 1 }])
  await awaitCounts({ observe: 2, watch: 1, subscribe: 2 })

  await bills.updateOne({ _id: 'b' }, { $set: { cents: 2 } })
  await awaitCounts({ observe: 3, watch: 2, skipping: 2 })
  assert.deepEqual(events, {
    observe: ['a', 'InvalidQuery', 'a,b'], watch: ['InvalidQuery', 'added b'], subscribe: ['a', 'InvalidQuery'], skipping: ['a', 'a,b']
  })
})

test('invites expire at the requested time', async () => {
  const closed = await pleach.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })
  await assertRejected(() => closed.invite({ role: 'write', collection: ['todos'] }), /'collection'/)
  await closed.invite({ role: 'read', name: 'always', expires: null })
  await closed.invite({ role: 'read', name: 'dated', expires: new Date('2200-01-02') })
  const members = await closed.members()
  const expires = name => members.find(one => one.name === name).expires
  assert.equal(expires('always'), undefined)
  assert.equal(expires('dated').getUTCFullYear(), 2200)
})

test('values are the same after structuredClone', async () => {
  const todos = database.collection('clones')
  const photo = await pleach.putAttachment('bytes')
  const document = { _id: 1, photo, price: new Decimal('1.50'), id: new Uuid(crypto.randomUUID()), old: new ObjectId('ab'.repeat(12)) }
  await todos.insertOne(document)
  const copy = structuredClone(await todos.findOne())
  await todos.replaceOne({ _id: 1 }, { ...copy, n: 1 })
  assert.deepEqual(await todos.findOne(), { ...document, n: 1 })
  assert.equal(await (await pleach.getAttachment(copy.photo)).text(), 'bytes')
})

test('compaction removes erased data from the files', async () => {
  const files = () => fs.readdirSync(folder).map(name => fs.readFileSync(path.join(folder, name), 'latin1')).join('')
  const people = database.collection('people')
  assert.equal(await people.createIndex({ name: 1 }), 'name_1')
  await people.insertMany([{ _id: 1, name: 'Rumpelstiltskin' }, { _id: 2, name: 'Rumpelstiltskin II' }])
  await people.updateOne({ _id: 2 }, { $set: { name: 'Bob' } })
  assert.ok(files().includes('Rumpelstiltskin'))
  await assertRejected(() => people.erase(), /a filter must be an object/)
  assert.deepEqual(await people.erase({ _id: 1 }), { erasedCount: 1 })
  assert.deepEqual(await people.purgeHistory({}), { purgedCount: 1 })
  await pleach.compact()
  assert.ok(!files().includes('Rumpelstiltskin'))
  assert.deepEqual(await people.find(), [{ _id: 2, name: 'Bob' }])
  const [first, second] = await people.history(2)
  assert.deepEqual([first.isPurged, second.isPurged], [true, false])
  assert.deepEqual(await people.at(2, first.commit), { _id: 2, name: { $purged: true } })
  await assertRejected(() => people.restore(2, first.commit), /were purged/)
  assert.deepEqual((await pleach.status()).purgeProblems, [])
})

test('a new private database has no failed join and no revoked writes, and lists its schema violations', async () => {
  const diary = await pleach.privateDatabase('diary')
  assert.deepEqual([diary.isPrivate, database.isPrivate], [true, false])
  assert.equal(await diary.joinFailure(), null)
  assert.deepEqual(await diary.revokedLocalWrites(), {})
  const days = diary.collection('days')
  await days.insertOne({ _id: 1 })
  await days.setSchema({ required: ['title'] })
  assert.deepEqual((await days.schemaViolations()).map(({ _id }) => _id), [1])
})

test('publicDatabase opens one public database for a name, and refuses a private database', async () => {
  const board = await pleach.publicDatabase('board')
  assert.deepEqual([board.isPrivate, await board.name()], [false, 'board'])
  assert.equal((await pleach.publicDatabase('board')).address, board.address)
  const secrets = await pleach.privateDatabase('secrets')
  await assert.rejects(pleach.publicDatabase('secrets'), { kind: 'InvalidState', message: /is private/ })
  assert.equal((await pleach.findDatabase('secrets')).address, secrets.address)
})

test('declareComplete ends the initial sync when the only complete copy is lost', async () => {
  const lost = await open({ folder: path.join(folder, 'lost') })
  const link = await (await lost.publicDatabase('lost')).invite()
  await lost.close()
  const copy = await pleach.join(link)
  await copy.collection('todos').insertOne({ _id: 1 })
  const isLoading = async () => (await copy.syncState()).isLoading

  await assertRejected(() => copy.declareComplete(undefined), /needs a name/)
  await assert.rejects(copy.declareComplete('absent'), { kind: 'UnknownCollection' })
  assert.notEqual(await copy.subscriptions('todos').coverage(), 'complete')
  await copy.declareComplete('todos')
  assert.equal(await copy.subscriptions('todos').coverage(), 'complete')
  assert.equal(await isLoading(), true)
  await copy.declareComplete()
  assert.equal(await isLoading(), false)
  assert.deepEqual((await copy.collections()).map(one => one.collectionName), ['todos'])
})

test('a collection can be evicted, or dropped everywhere', async () => {
  const own = await pleach.publicDatabase(crypto.randomUUID())
  for (const name of ['evicted', 'dropped']) await own.collection(name).insertOne({ _id: 1 })
  assert.equal(await own.evictCollection('evicted'), false)
  assert.equal(await own.evictCollection('evicted', { discardUnsent: true }), true)
  await own.dropCollectionEverywhere('dropped')
  await assert.rejects(own.evictCollection('absent'), { kind: 'UnknownCollection' })
  await assert.rejects(own.dropCollectionEverywhere('absent'), { kind: 'UnknownCollection' })
  const dropped = await own.createCollection('dropped')
  await assert.rejects(dropped.insertOne({ _id: 2 }), { kind: 'UnknownCollection', message: /restoreCollection/ })
  assert.deepEqual(await own.collections(), [])
  assert.equal(await (await own.restoreCollection('dropped')).countDocuments(), 1)
})

test('a history names the writing member and the purging admin', async () => {
  const days = (await pleach.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })).collection('days')
  await days.insertOne({ _id: 1, title: 'first' })
  await days.updateOne({ _id: 1 }, { $set: { title: 'second' } })
  assert.deepEqual(await days.purgeHistory({}), { purgedCount: 1 })
  assert.deepEqual((await days.history(1)).map(({ member, purgedBy }) => [member, purgedBy]), [['Alice', 'Alice'], ['Alice', '']])
})

test('the id of an attachment is unique and stable, and is not stored', async () => {
  const photos = await Promise.all(['', '', 'a', 'a'].map(data => pleach.putAttachment(data)))
  const ids = photos.map(({ id }) => id)
  assert.equal(new Set(ids).size, 4)
  const albums = database.collection('albums')
  await albums.insertOne({ photos: structuredClone(photos) })
  await albums.updateOne({}, { $set: { title: 'garden' } })
  assert.deepEqual((await albums.findOne()).photos.map(({ id }) => id), ids)
  assert.deepEqual(Object.keys(JSON.parse(write(photos[0])).$attachment), ['chunk', 'key', 'length', 'type'])
})

test('a retention can be set, read and removed', async () => {
  const drafts = database.collection('drafts')
  await drafts.setRetention({ seconds: 30 * 86400 })
  assert.deepEqual(await drafts.retention(), { seconds: 30 * 86400, smallValues: true })
  await drafts.setRetention({ seconds: 30 * 86400, smallValues: false })
  assert.deepEqual(await drafts.retention(), { seconds: 30 * 86400, smallValues: false })
  await assertRejected(() => drafts.setRetention({ days: 30 }), /no option 'days'/)
  await assertRejected(() => drafts.setRetention({}), /whole number of seconds/)
  await drafts.removeRetention()
  assert.equal(await drafts.retention(), null)
})

test('the published module has no exports for tests', () => {
  const module = new WebAssembly.Module(fs.readFileSync(new URL('../../../target/npm/pleach.wasm', import.meta.url)))
  const names = WebAssembly.Module.exports(module).map(one => one.name)
  assert.ok(names.includes('call'))
  assert.deepEqual(names.filter(name => name.startsWith('random')), [])
})
