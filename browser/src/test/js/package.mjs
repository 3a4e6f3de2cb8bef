// Tests the built package under Node: node package.mjs FOLDER, an empty one for the data.
import assert from 'node:assert/strict'
import fs from 'node:fs'
import path from 'node:path'
import { after, test } from 'node:test'
import { Decimal, ObjectId, Uuid, open } from '../../../target/npm/node.js'

const folder = process.argv[2]
const pleach = await open({ folder })
const database = await pleach.createDatabase()
after(() => pleach.close())

const refused = (call, message) => assert.rejects(async () => call(), { kind: 'InvalidArgument', message })

test('objects whose contents are not in their fields are refused', async () => {
  const todos = database.collection('opaque')
  class Todo { who = 'a' }
  class Hidden { get who () { return 'b' } }
  await todos.insertOne(new Todo())
  await refused(() => todos.deleteMany(new URLSearchParams('who=b')), /URLSearchParams.*Object.fromEntries/)
  await refused(() => todos.erase(new FormData()), /FormData/)
  await refused(() => todos.deleteMany(new Hidden()), /Hidden/)
  await refused(() => todos.deleteMany({ $or: [new Headers()] }), /Headers/)
  await refused(() => todos.deleteMany(Object.assign(new Todo(), { who: undefined })), /'who' is undefined/)
  await refused(() => todos.deleteMany(new Map([['who', undefined]])), /'who' is undefined/)
  await refused(() => todos.insertOne(new FormData()), /FormData/)
  await refused(() => todos.insertOne({ x: Object.assign(new Event('input'), { own: 1 }) }), /'x' is an object of Event/)
  await refused(() => todos.insertOne({ title: '🌱'.slice(1) }), /'title' has half of a character/)
  await refused(() => pleach.putAttachment({}), /takes a file/)
  await todos.updateOne(new Todo(), { $set: { link: new URL('https://example.org/'), none: {}, bare: Object.create(null) } })
  assert.deepEqual(await todos.find().project({ _id: 0 }), [{ who: 'a', link: 'https://example.org/', none: {}, bare: {} }])
})

test('mistyped options are refused', async () => {
  const todos = database.collection('options')
  await refused(() => pleach.createDatabase({ close: true }), /no option 'close'; it has: closed, owner/)
  await refused(() => pleach.createDatabase({ closed: 'true' }), /'closed' of createDatabase is true or false, got 'true'/)
  await refused(() => pleach.createDatabase({ owner: 'A' }), /closed: true/)
  await refused(() => todos.updateOne({}, { $set: { a: 1 } }, { upsrt: true }), /'upsrt'; it has: upsert/)
  await refused(() => todos.bulkWrite([{ updateOne: { filter: {}, update: {}, upsrt: true } }]), /'upsrt'/)
  await refused(() => todos.find({}, { limt: 1 }), /'limt'/)
  await refused(() => todos.find().sort((a, b) => a.n - b.n), /got a function/)
  await refused(() => todos.createIndex({ a: 1 }, { unique: true }), /no index is unique/)
  await refused(() => open('name'), /options of open are an object, got 'name'/)
  assert.equal((await pleach.databases()).length, 1)
  await todos.updateOne({}, { $set: { a: 1 } }, { upsert: true, writeConcern: { w: 1 }, arrayFilters: undefined })
  assert.equal((await todos.find({}, { limit: 1, maxTimeMS: 5, sort: null })).length, 1)
})

test('invites hold as long as they are told to', async () => {
  const closed = await pleach.createDatabase({ closed: true, owner: 'Alice' })
  await refused(() => closed.invite({ role: 'write', collection: ['todos'] }), /'collection'/)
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

test('what is erased leaves the files', async () => {
  const files = () => fs.readdirSync(folder).map(name => fs.readFileSync(path.join(folder, name), 'latin1')).join('')
  const people = database.collection('people')
  await people.createIndex({ name: 1 })
  await people.insertMany([{ _id: 1, name: 'Rumpelstiltskin' }, { _id: 2, name: 'Rumpelstiltskin II' }])
  await people.updateOne({ _id: 2 }, { $set: { name: 'Bob' } })
  assert.ok(files().includes('Rumpelstiltskin'))
  await refused(() => people.erase(), /a filter is an object/)
  assert.deepEqual(await people.erase({ _id: 1 }), { erasedCount: 1 })
  assert.deepEqual(await people.forgetHistory({}), { forgottenCount: 1 })
  await pleach.compact()
  assert.ok(!files().includes('Rumpelstiltskin'))
  assert.deepEqual(await people.find(), [{ _id: 2, name: 'Bob' }])
  assert.equal((await people.history(2)).length, 1)
})

test('no script of pages imports what only Node has', () => {
  const runtime = fs.readFileSync(new URL('../../../target/npm/runtime.js', import.meta.url), 'utf8')
  assert.ok(!runtime.includes('"node:'))
})
