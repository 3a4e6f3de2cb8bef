// Tests the features that the package shares with Java: node features.mjs FOLDER URL TOKEN HTTP. The last three
// arguments belong to a node that hosts databases.
import assert from 'node:assert/strict'
import fs from 'node:fs'
import path from 'node:path'
import { after, test } from 'node:test'
import { TextBinding } from '../../../target/npm/binding.js'
import { Decimal, open } from '../../../target/npm/node.js'
import { TestNetwork } from '../../../target/npm/testing.js'
import { read, write } from '../../../target/npm/values.js'

const [folder, url, token, http, httpToken] = process.argv.slice(2)
const [alice, bob] = await Promise.all(['alice', 'bob'].map(name => open({ folder: path.join(folder, name) })))
after(() => [alice, bob].forEach(peer => peer.close()))
const database = await alice.publicDatabase('features')
const ids = documents => documents.map(document => document._id)

/** Starts an observation, and returns a function that waits until the latest event satisfies a condition. */
function observer (start) {
  let latest
  let check = () => {}
  start(event => {
    latest = event
    check()
  })
  return condition => new Promise(resolve => {
    check = () => latest !== undefined && condition(latest) && resolve(latest)
    check()
  })
}

test('a name and a room always give the same database', async () => {
  assert.equal((await alice.publicDatabase('features')).address, database.address)
  const secret = 'café with a long random secret'
  assert.equal((await alice.room(secret)).address, (await bob.room(secret.normalize('NFD'))).address)
})

test('a restored database can take the name of a new database', async t => {
  const [lost, fresh] = [await open({ memory: true }), await open({ memory: true })]
  t.after(() => Promise.all([lost.close(), fresh.close()]))
  await (await lost.publicDatabase('todos')).collection('todos').insertOne({ _id: 1 })
  const current = await fresh.publicDatabase('todos')
  const { databases: [restored], warnings } = await fresh.restore((await lost.backup()).archive)
  assert.match(warnings.join(), /without its name/)
  await current.setName('former')
  await restored.setName('todos')
  assert.deepEqual(ids(await (await fresh.publicDatabase('todos')).collection('todos').find()), [1])
})

test('awaitInSync after a join waits for the documents of new collections', async t => {
  const network = new TestNetwork()
  t.after(() => network.close())
  const [owner, guest] = [await network.open(), await network.open()]
  const original = await owner.publicDatabase(crypto.randomUUID())
  await original.collection('todos').insertOne({ _id: 1 })
  const copy = await guest.join(await original.invite())
  await guest.awaitInSync()
  assert.deepEqual(ids(await copy.collection('todos').find()), [1])
})

test('a subscriber writes as a full device does', { timeout: 120_000 }, async t => {
  const network = new TestNetwork()
  t.after(() => network.close())
  const [office, phone] = [await network.open(), await network.open()]
  const original = await office.publicDatabase(crypto.randomUUID())
  const all = original.collection('orders')
  await all.insertMany(Array.from({ length: 12 }, (_, _id) => ({ _id, n: 1, note: 'key', isMine: _id >= 10 })))
  const partial = await phone.join(await original.invite(), { collections: [] })
  await partial.subscriptions('orders').subscribe('mine', { isMine: true })
  await partial.subscriptions('orders').awaitComplete()
  const orders = partial.collection('orders')
  const until = observer(next => orders.find().observe(next))
  const evicted = id => until(list => !ids(list).includes(id))
  const increment = { $inc: { n: 1 } }

  await t.test('writes fetch their documents, and calls keep their order', async () => {
    await assert.rejects(orders.insertOne({ _id: 0 }), { kind: 'DuplicateId' })
    const [, , found] = await Promise.all([
      orders.updateOne({ _id: 1 }, increment, { upsert: true }),
      orders.updateMany({ n: 2 }, { $set: { n: 7 } }),
      orders.findOne({ _id: 1 })
    ])
    assert.equal(found.n, 7)
    const bulk = await orders.bulkWrite([
      { insertOne: { document: { _id: 'new' } } },
      { updateOne: { filter: { _id: 2 }, update: increment } },
      { deleteMany: { filter: { _id: { $in: [3, 4] } } } }
    ])
    assert.deepEqual([bulk.insertedCount, bulk.modifiedCount, bulk.deletedCount], [1, 1, 2])
    await partial.transaction(tx => tx.collection('orders').updateOne({ _id: 5 }, { $set: { isMine: true } }))
    assert.equal((await orders.findOne({ _id: 5 })).note, 'key')
    assert.equal(await orders.text(6, 'note').merge('key', 'key!'), 'key!')
  })

  await t.test('an observed text prevents an eviction, and an undo reverts an eviction', async () => {
    const stop = orders.text(10, 'note').observe(() => {})
    await orders.updateOne({ _id: 10 }, { $set: { isMine: false } })
    const manager = partial.undoManager()
    await orders.updateOne({ _id: 11 }, { $set: { isMine: false } })
    assert.ok(ids(await evicted(11)).includes(10))
    stop()
    assert.equal(await manager.undo(), 'reverted')
    assert.equal((await orders.findOne({ _id: 11 })).isMine, true)
    assert.equal(await manager.redo(), 'reverted')
    await evicted(10)
  })

  await t.test('an offline insert succeeds, and an offline edit of an absent text is refused', async () => {
    await network.disconnect(phone)
    await orders.insertOne({ _id: 'offline' })
    await assert.rejects(orders.text(7, 'note').merge('key', 'key!'), { kind: 'Timeout' })
  })
})

test('an editor does not create a deleted document again', { timeout: 120_000 }, async () => {
  const notes = database.collection('deleted')
  await notes.insertOne({ _id: 1 })
  const [synced, failed] = [Promise.withResolvers(), Promise.withResolvers()]
  const binding = new TextBinding(notes.text(1, 'note'), { value: '', applyRemote () {}, synced: synced.resolve, failed: failed.resolve })
  await synced.promise
  await notes.deleteOne({ _id: 1 })
  binding.edit([{ insert: '!' }])
  assert.match((await failed.promise).message, /was deleted/)
  binding.stop()
  assert.equal(await notes.countDocuments(), 0)
  assert.equal(await notes.text(2, 'note').merge('', 'new'), 'new')
})

test('a live list equals its query, and reuses unchanged documents', { timeout: 120_000 }, async () => {
  const items = database.collection('live')
  await items.insertMany(Array.from({ length: 60 }, (_, i) => ({ _id: i, n: i })))
  const query = items.find({ n: { $lt: 50 } }).sort({ n: -1 }).skip(2).limit(20)
  const until = observer(next => query.observe(next))
  let previous = await until(() => true)
  for (let step = 1; step <= 40; step++) {
    await items.updateMany({ _id: { $mod: [7, step % 7] } }, [{ $set: { n: { $mod: [{ $multiply: ['$_id', step] }, 61] } } }])
    const expected = write(await query)
    const list = await until(documents => write(documents) === expected)
    for (const document of list) assert.equal(previous.find(old => write(old) === write(document)) ?? document, document)
    previous = list
  }
})

test('watch reports the states before and after a change', async () => {
  const items = database.collection('watched')
  const until = observer(next => items.watch({ n: 1 }, next))
  await items.insertOne({ _id: 1, n: 1 })
  await items.updateOne({}, { $inc: { n: 1 } })
  assert.deepEqual(await until(change => change.type === 'removed'),
    { type: 'removed', _id: 1, before: { _id: 1, n: 1 }, after: null, isLocal: true })
})

test('concurrent transactions are serialized, and a failed transaction writes nothing', async () => {
  const [stock, sales] = ['stock', 'sales'].map(name => database.collection(name))
  await stock.insertOne({ _id: 1, left: 3 })
  const sell = () => database.transaction(async tx => {
    const { left } = await tx.collection('stock').findOne({ _id: 1 })
    if (left === 0) return false
    tx.collection('stock').updateOne({ _id: 1 }, { $set: { left: left - 1 } })
    tx.collection('sales').insertOne({ _id: left })
    return true
  })
  assert.equal((await Promise.all(Array.from({ length: 5 }, sell))).filter(Boolean).length, 3)
  const clearAnd = more => database.transaction(tx => {
    tx.collection('sales').deleteMany({})
    return more(tx.collection('stock'))
  })
  await assert.rejects(clearAnd(items => items.insertOne({ _id: 1 })), { kind: 'DuplicateId' })
  await assert.rejects(clearAnd(items => { items.deleteOne({ a: undefined }) }), { kind: 'InvalidArgument' })
  await assert.rejects(clearAnd(items => items.findOne()), /cannot read after it has written/)
  assert.deepEqual(ids(await sales.find()), [1, 2, 3])
})

test('undo and redo revert a step of several writes', async () => {
  const items = database.collection('undone')
  await items.insertOne({ _id: 1, price: new Decimal('1.10') })
  const history = database.undoManager({ collections: ['undone'] })
  await history.beginStep()
  for (const cents of ['0.20', '0.05']) await items.updateOne({}, { $inc: { price: new Decimal(cents) } })
  await history.endStep()
  assert.deepEqual([await history.undo(), await history.canUndo(), `${(await items.findOne()).price}`], ['reverted', false, '1.10'])
  assert.deepEqual([await history.redo(), `${(await items.findOne()).price}`], ['reverted', '1.35'])
  history.close()
  await assert.rejects(history.undo(), /is closed/)
})

test('search and collations work with and without an index', async () => {
  const items = database.collection('words')
  await items.insertMany([{ _id: 1, t: 'Zucker für Äpfel™' }, { _id: 2, t: 'ÄPFEL' }, { _id: 3, t: 'birnen 京都' }])
  const search = words => items.find({ $text: { $search: words } }).sort({ score: { $meta: 'textScore' } }).then(ids)
  assert.deepEqual(await search('apfel'), [2, 1])
  const index = await items.createIndex({ t: 'text' })
  assert.deepEqual([await search('apf*'), await search('京都')], [[2, 1], [3]])
  await items.dropIndex(index)
  assert.deepEqual(await items.indexes(), [])
  assert.deepEqual(ids(await items.find().sort('t').collation({ locale: 'de_AT' })), [2, 3, 1])
  assert.equal(await items.countDocuments({ t: 'äpfel' }, { collation: { locale: 'de', strength: 2 } }), 1)
})

test('a backup restores a deleted private database with its attachments', async () => {
  const diary = await alice.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })
  await diary.collection('days').insertOne({ _id: await diary.collection('days').nextId(), photo: await alice.putAttachment('x'.repeat(2e6)) })
  const { archive, warnings } = await diary.backup()
  assert.deepEqual(warnings, [])
  assert.equal(await diary.delete({ discardUnsent: true }), true)
  await assert.rejects(diary.collections(), { kind: 'UnknownDatabase' })
  await assert.rejects(bob.restore(archive.slice(0, 50)), { kind: 'InvalidArchive' })
  const { databases: [restored] } = await bob.restore(archive)
  const { photo } = await (await restored.awaitCollection('days')).findOne()
  assert.equal((await bob.getAttachment(photo)).size, 2e6)
})

test('a hosted database serves subscriptions, and receives offline writes later', { timeout: 120_000 }, async () => {
  const shop = await alice.publicDatabase('shop')
  const orders = shop.collection('orders')
  await orders.insertMany([1, 2, 3, 4].map(_id => ({ _id, region: _id % 2 })))
  await assert.rejects(shop.hostAt(url, 'wrong'), { kind: 'NotHosted' })
  assert.equal((await shop.hostAt(url, token)).name, 'alice')

  const partial = await bob.join(await shop.invite(), { collections: [] })
  const subscriptions = partial.subscriptions('orders')
  await subscriptions.subscribe('odd', { region: 1 })
  assert.equal(await subscriptions.awaitComplete(), 'complete')
  assert.deepEqual(ids(await partial.collection('orders').find()), [1, 3])
  assert.deepEqual(await subscriptions.list(), { odd: { region: 1 } })
  assert.deepEqual(ids((await subscriptions.query({ region: 0 })).documents), [2, 4])
  assert.deepEqual(await subscriptions.fetch(2), { documents: [{ _id: 2, region: 0 }], coverage: 'complete' })

  const until = observer(next => alice.observeStatus(next))
  await alice.setOnline(false)
  await until(status => !status.isOnline && status.peers.length === 0)
  await orders.insertOne({ _id: 5, region: 1 })
  assert.equal(await orders.awaitPeers(5, { timeout: 100 }), false)
  await alice.setOnline(true)
  assert.equal(await orders.awaitPeers(5), true)
})

test('a failed dial is reported', { timeout: 120_000 }, async () => {
  const until = observer(next => bob.observeProblems(next))
  await bob.addPeer(`ws://${http}`)
  assert.ok((await until(problem => problem.kind === 'dial_failed')).message)
  await bob.removePeer(`ws://${http}`)
})

const resource = name => fs.readFileSync(new URL(`../../../../docdb/src/test/resources/dev/pleach/docdb/mongodb/${name}`, import.meta.url), 'utf8')

/** Returns a pipeline for some combinations of the operands of each operator. */
function operatorCases (collection) {
  const pools = read(resource('operands.json'))
  return resource('operators.txt').split('\n').filter(line => /^\w/.test(line)).flatMap(line => {
    const [names, expression] = line.split(' | ')
    return [2, 3, 5, 7].map(seed => {
      const operands = names.split(', ').at(-seed % 2).split(' ').map((name, i) => ['abc'[i], pools[name][(seed + 4 * i) % pools[name].length]])
      return { collection, aggregate: [{ $limit: 1 }, { $replaceWith: { $literal: Object.fromEntries(operands) } }, { $project: { r: read(expression) } }] }
    })
  })
}

test('pipelines give the same results as on a JVM', async () => {
  const reports = await alice.publicDatabase('reports')
  const cases = []
  for (const set of ['shop', 'rentals']) {
    for (const [name, documents] of Object.entries(read(resource(`${set}/data.json`)))) await reports.collection(name).insertMany(documents)
    cases.push(...resource(`${set}/cases.jsonl`).trim().split('\n').filter(line => !line.includes('$sample')).map(read).filter(one => one.aggregate))
  }
  await reports.hostAt(url, token)
  const rounded = results => write(results).replace(/:(-?\d+\.\d{12,}(e[+-]\d+)?)/g, (_, number) => `:${Number(number).toPrecision(12)}`)
  const differences = []
  let answered = 0
  for (const { collection, aggregate: stages, collation } of [...cases, ...operatorCases('orders')]) {
    const body = write({ database: reports.address, collection, stages, collation })
    const response = await fetch(`http://${http}/v1/doc/aggregate`, { method: 'POST', headers: { 'content-type': 'application/json', authorization: `Bearer ${httpToken}` }, body })
    const rows = (await response.text()).split('\n').filter(Boolean).map(read)
    const expected = !response.ok || rows.at(-1)?.$failure ? 'InvalidQuery' : rounded(rows)
    const found = await reports.collection(collection).aggregate(stages, { collation })
      .then(rounded, e => e.kind === 'UnknownCollection' ? 'InvalidQuery' : e.kind)
    if (found !== expected) differences.push(`${write(stages)}: ${found} instead of ${expected}`)
    if (response.ok) answered++
  }
  assert.deepEqual(differences, [])
  assert.ok(answered > 500)
})
