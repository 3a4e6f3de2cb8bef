// Tests accounts, recovery and the deletion of an account's data: node accounts.mjs FOLDER URL TOKEN. The last two
// arguments belong to a node that hosts databases.
import assert from 'node:assert/strict'
import path from 'node:path'
import { test } from 'node:test'
import { open } from '../../../target/npm/node.js'
import { TestNetwork } from '../../../target/npm/testing.js'
import { connect } from './takeover.mjs'

const [folder, url, token] = process.argv.slice(2)
const OPTIONS = { timeout: 60_000 }

const isStored = (site, content) => site.files.some(file => file.bytes.includes(content))
const whenSaved = database => new Promise((resolve, reject) => {
  const stop = database.observeSyncState(({ isSaved }) => isSaved && resolve(stop()), reject)
})

function assertNotStored (site, secret, link) {
  assert.ok(isStored(site, 'todos'), 'the files must be searchable')
  for (const form of [secret, secret.toString('base64').slice(0, 40), link.slice(-60, -10)]) assert.ok(!isStored(site, form))
}

test('a recovery link survives takeovers, is never stored, and recovers the data from a host', OPTIONS, async t => {
  const [lost, fresh] = [await connect(t), await connect(t)]
  const calls = t.mock.method(lost.client, 'call').mock
  lost.loseResults(1).then(lost.restart)
  const { database, recoveryLink } = await lost.pleach.createRecoverableDatabase('Alice')
  const secret = Buffer.from(calls.calls[0].arguments[1].secret)
  assert.equal((await lost.pleach.databases()).filter(one => one.isPrivate).length, 1)
  await database.collection('todos').insertOne({ _id: 'hedge' })
  assertNotStored(lost, secret, recoveryLink)
  await database.hostAt(url, token)
  await lost.pleach.setOnline(false)

  await assert.rejects(fresh.pleach.join(recoveryLink.slice(0, -1)), { kind: 'InvalidArgument' })
  fresh.loseResults(1).then(fresh.restart)
  const recovered = await fresh.pleach.join(recoveryLink, { device: 'new laptop' })
  assert.match(await recovered.joinFailure(), /no member/)
  await fresh.restart()
  await fresh.pleach.addPeer(url)
  const todos = await recovered.awaitCollection('todos')
  await fresh.pleach.awaitInSync()
  await recovered.removeDevice((await lost.pleach.status()).peer)

  assert.deepEqual(await todos.find(), [{ _id: 'hedge' }])
  assert.equal(await recovered.isRecoverable(), true)
  const { name, role, devices } = (await recovered.members()).find(member => member.isSelf)
  assert.deepEqual([name, role, devices.filter(one => !one.isRemoved).map(one => one.name)], ['Alice', 'owner', ['new laptop']])
  assertNotStored(fresh, secret, recoveryLink)
})

test('a takeover does not resume a recovery after a sign-out or a deletion', OPTIONS, async t => {
  const [first, second] = [await connect(t), await connect(t)]
  const recover = async () => second.pleach.join((await first.pleach.createRecoverableDatabase()).recoveryLink)
  const [signedOut, deleted] = [await recover(), await recover()]
  await signedOut.signOut()
  await deleted.delete({ discardUnsent: true })
  await second.restart()
  assert.equal(await signedOut.joinFailure(), null)
  assert.ok((await second.pleach.databases()).every(one => one.address !== deleted.address))
})

test('a device signs out, and joins another existing member', OPTIONS, async t => {
  const network = new TestNetwork()
  t.after(() => network.close())
  const [owner, laptop, tablet] = [await network.open(), await network.open(), await network.open()]
  const database = await owner.createPrivateDatabase('Alice')
  const todos = await database.createCollection('todos')
  const signInAndWrite = async (peer, link, _id) => {
    const joined = await peer.join(link)
    await network.awaitInSync()
    await (await joined.awaitCollection('todos')).insertOne({ _id })
    await network.awaitInSync()
    return joined
  }
  await signInAndWrite(laptop, await database.invite({ role: 'write', name: 'Carol' }), 1)
  const ofBob = await signInAndWrite(tablet, await database.invite({ role: 'write', name: 'Bob' }), 2)
  await assert.rejects(ofBob.inviteDevice('Alice'), { kind: 'NotAllowed' })
  await assert.rejects(ofBob.eraseCollection('todos'), { kind: 'NotAllowed' })
  await ofBob.signOut()
  await whenSaved(ofBob)
  await signInAndWrite(tablet, await database.inviteDevice('Carol'), 3)

  const authors = await Promise.all([1, 2, 3].map(async id => (await todos.history(id))[0].member))
  assert.deepEqual(authors, ['Carol', 'Bob', 'Carol'])
  assert.deepEqual((await database.members()).map(member => member.name), ['Alice', 'Carol', 'Bob'])
  assert.equal(await database.isRecoverable(), false)
  await assert.rejects(database.signOut(), { kind: 'NotAllowed' })
  for (const call of [() => database.inviteDevice(), () => owner.createRecoverableDatabase({}), () => owner.eraseAttachment('a')]) {
    await assert.rejects(call, { kind: 'InvalidArgument' })
  }
})

test('a collection and an attachment are erased once, despite a takeover', OPTIONS, async t => {
  const site = await connect(t)
  const { pleach } = site
  assert.equal(await (await pleach.databases())[0].name(), null)
  const database = await pleach.database('garden')
  assert.deepEqual([await database.name(), await database.isRecoverable()], ['garden', false])
  const people = database.collection('people')
  const photo = await pleach.putAttachment(new Uint8Array(1_500_000).map((_, i) => i % 251))
  await people.insertMany([{ _id: 1, name: 'Zacharias', photo }, { _id: 2, age: 7 }, { _id: 3 }])
  await people.deleteMany({ _id: { $gt: 1 } })
  assert.deepEqual([(await people.deletedIds()).sort(), await people.deletedIds({ age: 7 })], [[2, 3], [2]])
  await pleach.eraseAttachment(photo)
  await assert.rejects(pleach.getAttachment(photo, { timeout: 0 }), /erased/)

  assert.ok(isStored(site, 'Zacharias'))
  site.loseResults(1).then(site.restart)
  await database.eraseCollection('people')
  await assert.rejects(database.eraseCollection('people'), { kind: 'UnknownCollection' })
  await pleach.compact()
  assert.ok(!isStored(site, 'Zacharias'))
  await people.insertOne({ _id: 4 })
  assert.deepEqual([await people.find(), await people.deletedIds()], [[{ _id: 4 }], []])
})

test('a host deletes its copy after the page has downloaded the attachments', OPTIONS, async t => {
  const [first, second] = [await open({ memory: true }), await open({ folder: path.join(folder, 'second') })]
  t.after(() => [first, second].forEach(peer => peer.close()))
  const database = await first.createPrivateDatabase('Alice')
  const photo = await first.putAttachment('hedge'.repeat(10_000))
  await database.collection('todos').insertOne({ photo })
  const link = await database.inviteOwnDevice()
  const before = await database.hostAt(url, token)
  await first.setOnline(false)
  await second.addPeer(url)
  const copy = await second.join(link)
  await copy.awaitCollection('todos')
  await assert.rejects(copy.stopHostingAt(url, 'wrong', { discardUnsent: true }), { kind: 'NotHosted' })

  await copy.stopHostingAt(url, token)
  await copy.stopHostingAt(url, token, { discardUnsent: true })

  assert.equal((await second.getAttachment(photo)).size, 50_000)
  const after = await (await second.createDatabase()).hostAt(url, token)
  assert.equal(after.databases, before.databases)
})
