// Tests close() and the change of the engine under Node: node lifecycle.mjs FOLDER. FOLDER is an empty folder.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test } from 'node:test'
import { LEVEL } from '../../../target/npm/calls.js'
import { Client } from '../../../target/npm/client.js'
import { open } from '../../../target/npm/node.js'
import { coalescing, skippingCancelled } from '../../../target/npm/queues.js'
import { FILES } from '../../../target/npm/serve.js'
import { TestFile, connect } from './takeover.mjs'

test('writes whose results were lost are applied once, and return their original results', async t => {
  const { pleach, todos, loseResults, restart } = await connect(t)
  const lost = loseResults(6)
  const results = Promise.all([
    todos.deleteMany({ _id: 2 }).then(result => result.deletedCount),
    todos.insertOne({ _id: 1 }).catch(e => e.kind),
    todos.insertOne({ _id: 2, n: 0 }).then(result => result.insertedId),
    todos.updateOne({ _id: 2 }, { $inc: { n: 1 } }).then(result => result.modifiedCount),
    todos.findOneAndDelete({ _id: 1 }),
    pleach.publicDatabase('second').then(database => database.isPrivate)
  ])
  await lost
  await restart()
  assert.deepEqual(await results, [0, 'DuplicateId', 2, 1, { _id: 1, n: 0 }, false])
  assert.deepEqual(await todos.find(), [{ _id: 2, n: 1 }])
  assert.equal((await pleach.databases()).length, 2)
})

test('a transaction and an undo whose results were lost are applied once', async t => {
  const { pleach, todos, loseResults, restart } = await connect(t)
  const [database] = await pleach.databases()
  const manager = database.undoManager()
  await todos.updateOne({}, { $inc: { n: 10 } })
  loseResults(3).then(restart)
  const [, canUndo] = await Promise.all([
    manager.undo(),
    manager.canUndo(),
    database.transaction(tx => tx.collection('todos').updateOne({}, { $inc: { n: 1 } }))
  ])
  assert.equal(canUndo, false)
  assert.deepEqual(await todos.find(), [{ _id: 1, n: 1 }])
})

test('a write and an undo of a subscriber whose results were lost are applied once', async t => {
  const { pleach, todos, loseResults, restart } = await connect(t)
  const [database] = await pleach.databases()
  await database.subscriptions('todos').subscribe('small', { n: { $lt: 100 } })
  const manager = database.undoManager()
  await todos.updateOne({ _id: 1 }, { $inc: { n: 10 } })
  loseResults(2).then(restart)
  const [undone] = await Promise.all([manager.undo(), todos.updateOne({ _id: 1 }, { $inc: { n: 1 } })])
  assert.equal(undone, 'reverted')
  assert.deepEqual(await todos.find(), [{ _id: 1, n: 1 }])
})

test('a page that has missed a result receives the result from the same engine', async t => {
  const site = await connect(t)
  const lost = site.loseResults(1)
  const merged = site.todos.text(1, 'title').mergeChanges('', '🌱')
  await lost
  site.drops = () => false
  site.client.reconnect()
  assert.equal((await merged).text, '🌱')
  assert.equal((await site.todos.findOne({})).title, '🌱')
})

test('an upload starts again on the next engine', async t => {
  const { pleach, loseResults, restart } = await connect(t)
  const upload = pleach.putAttachment(Object.assign(new Blob(['egg']), {
    slice () {
      delete this.slice
      loseResults(1).then(restart)
      return this
    }
  }))
  assert.equal(await (await pleach.getAttachment(await upload)).text(), 'egg')
})

test('a failed flush rejects the write, and the next engine runs the later writes', async t => {
  const { todos, files } = await connect(t)
  files[1 + FILES.indexOf('log')].flush = () => { throw new Error('the disk fails') }
  const [failed, later] = [todos.insertOne({ _id: 2 }), todos.insertOne({ _id: 3 })]
  await assert.rejects(failed, { kind: 'Store', message: /was not saved.*the disk fails/ })
  await later
  assert.deepEqual(await todos.distinct('_id'), [1, 3])
})

/** Makes the files fail like closed handles after a number of further accesses. Returns a test for that state. */
function closeAfter (accesses, files) {
  for (const file of files) {
    for (const method of ['getSize', 'read', 'write', 'truncate', 'flush']) {
      file[method] = (...args) => {
        if (--accesses < 0) throw new DOMException('the handle is closed', 'InvalidStateError')
        return TestFile.prototype[method].apply(file, args)
      }
    }
  }
  return () => accesses < 0
}

/** Adds documents that the engine has not cached, and returns the file that stores the documents. */
async function addUncached (site) {
  await site.todos.insertMany(Array.from({ length: 50 }, (_, i) => ({ _id: 2 + i, n: 0, title: randomBytes(4000).toString('hex') })))
  await site.pleach.compact()
  await site.restart()
  await site.todos.findOne({ _id: 1 })
  return site.files[1 + FILES.indexOf('segments')]
}

test('writes are applied once, whichever access finds the handles closed', async t => {
  const site = await connect(t)
  const increment = async () => (await site.todos.updateOne({ _id: 1 }, { $inc: { n: 1 } })).modifiedCount
  for (let accesses = 0; ; accesses++) {
    const wereClosed = closeAfter(accesses, site.files)
    assert.deepEqual(await Promise.all([increment(), increment()]), [1, 1])
    assert.deepEqual(await site.todos.find(), [{ _id: 1, n: 2 * (accesses + 1) }])
    if (!wereClosed()) return assert.ok(accesses >= 4, 'each increment writes and flushes')
  }
})

for (const [name, call, expected] of [
  ['a read', todos => todos.find({ n: 0 }).then(found => found.length), 51],
  ['a write', todos => todos.updateMany({}, { $inc: { n: 1 } }).then(() => todos.distinct('n')), [1]]
]) {
  test(`${name} succeeds if only the handle with its documents is closed`, async t => {
    const site = await connect(t)
    const wasClosed = closeAfter(0, [await addUncached(site)])
    assert.deepEqual(await call(site.todos), expected)
    assert.ok(wasClosed())
  })
}

test('a failed read from an open handle rejects the call with the kind Store', async t => {
  const site = await connect(t)
  const segments = await addUncached(site)
  segments.read = () => { throw new Error('the disk fails') }
  await assert.rejects(async () => site.todos.find(), { kind: 'Store', message: /the disk fails/ })
  delete segments.read
  assert.equal((await site.todos.find()).length, 51)
})

test('no receipt contains an erased document after a compaction', async t => {
  const { pleach, todos, files } = await connect(t)
  await todos.insertOne({ _id: 2, title: 'SECRET' })
  await Promise.all([todos.findOneAndUpdate({ _id: 2 }, { $set: { n: 1 } }), todos.erase({ _id: 2 })])
  assert.ok(files.some(file => file.bytes.includes('"SECRET"')))
  await pleach.compact()
  assert.ok(!files.some(file => file.bytes.includes('SECRET')))
})

for (const [first, second] of [[undefined, true], [true, undefined]]) {
  test(`a started write is not retried if the ${first ? 'next' : 'previous'} engine has no receipts`, async () => {
    const sent = []
    const channel = { postMessage: message => sent.push(message) }
    const client = new Client(channel)
    channel.onmessage({ data: { engine: 'first', level: LEVEL, hasReceipts: first } })
    const [started] = [client.call('insert'), client.call('find'), client.call('publish')]
    for (const { id } of sent.splice(0).slice(first ? 1 : 0, 2)) channel.onmessage({ data: { to: client.self, id, isTaken: true } })
    channel.onmessage({ data: { engine: 'second', level: LEVEL, hasReceipts: second } })
    await assert.rejects(started, { kind: 'Interrupted' })
    assert.deepEqual(sent.map(message => message.call), ['find', 'publish'])
  })
}

test('a client is closed if the next engine has another store', async () => {
  const channel = { postMessage () {}, close () {} }
  const client = new Client(channel)
  channel.onmessage({ data: { engine: 'first', level: LEVEL, storeId: 'deleted' } })
  const write = client.call('publicDatabase', { name: 'todos' })
  channel.onmessage({ data: { engine: 'second', level: LEVEL, storeId: 'new' } })
  await assert.rejects(write, { kind: 'Cleared' })
})

test('an engine that resumes skips cancelled calls, and keeps the order of the other calls', t => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const delivered = []
  const receive = skippingCancelled(({ from, id }) => delivered.push(from + id))
  receive({ from: 'a', id: 1, sentAt: 0 })
  receive({ from: 'b', id: 1, sentAt: 0 })
  receive({ from: 'a', cancelled: [1] })
  receive({ from: 'b', id: 2, sentAt: Date.now() })
  t.mock.timers.runAll()
  assert.deepEqual(delivered, ['b1', 'b2'])
})

test('requests during a check share the next check', async () => {
  let checks = 0
  const check = coalescing(async () => ++checks)
  assert.deepEqual(await Promise.all([check(), check(), check()]), [1, 2, 2])
})

test('close() ends pending and later calls, and stops observations without an error', async () => {
  const pleach = await open({ folder: process.argv[2] })
  const todos = (await pleach.publicDatabase(crypto.randomUUID())).collection('todos')
  const photo = await pleach.putAttachment('egg')
  assert.equal(await pleach.isPersistent(), true)
  const failures = []
  todos.find().observe(() => {}, e => failures.push(e))
  const pending = [todos.insertOne({}), todos.countDocuments(), pleach.getAttachment(photo)]
  pleach.close()
  pleach.close()
  const later = [todos.insertOne({}), new Promise((resolve, reject) => todos.find().observe(resolve, reject))]
  const kinds = await Promise.all([...pending, ...later].map(call => call.catch(e => e.kind)))
  assert.deepEqual(kinds, ['Interrupted', 'Closed', 'Closed', 'Closed', 'Closed'])
  assert.deepEqual(failures, [])
})

test('a tab is notified once of each newer schema version that another tab sets', { timeout: 120_000 }, async t => {
  const { client, pleach, todos, restart } = await connect(t)
  const [{ address }] = await pleach.databases()
  const setInOtherTab = version => client.call('setSchema', { database: address, collection: 'todos', schema: { version } })
  const versions = []
  let notified = Promise.withResolvers()
  assert.equal(await todos.newestSchemaVersion(), 0)
  t.after(todos.watchNewerSchema(version => notified.resolve(versions.push(version))))
  await todos.setSchema({ version: 1 })
  await assert.rejects(todos.setSchema({ version: 9, unknown: true }), /unknown/)
  await Promise.all([setInOtherTab(2), notified.promise])
  notified = Promise.withResolvers()
  await restart()
  await Promise.all([setInOtherTab(3), notified.promise])
  assert.deepEqual([versions, await todos.newestSchemaVersion()], [[2, 3], 3])
})
