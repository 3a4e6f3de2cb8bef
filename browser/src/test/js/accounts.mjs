// Tests accounts, recovery and the deletion of an account's data: node accounts.mjs FOLDER URL TOKEN. The last two
// arguments belong to a node that hosts databases.
import assert from 'node:assert/strict'
import path from 'node:path'
import { test } from 'node:test'
import { crc32 } from 'node:zlib'
import { open } from '../../../target/npm/node.js'
import { TestNetwork } from '../../../target/npm/testing.js'
import { connect } from './takeover.mjs'

const [folder, url, token] = process.argv.slice(2)
const OPTIONS = { timeout: 60_000 }

const isStored = (site, content) => site.files.some(file => file.bytes.includes(content))
const whenSaved = database => new Promise((resolve, reject) => {
  const stop = database.observeSyncState(({ isSaved }) => isSaved && resolve(stop()), reject)
})

async function createRecoverable (pleach) {
  let recoveryLink
  const database = await pleach.privateDatabase(crypto.randomUUID(), { memberName: 'Alice', onRecoveryLink: link => { recoveryLink = link } })
  return { database, recoveryLink }
}

/** Returns the secret of a link, which follows the format byte and the id of the database. See docs/spec/invites.md. */
function secretOf (link) {
  const bits = [...link.slice('pleach:'.length)].map(letter => 'abcdefghijklmnopqrstuvwxyz234567'.indexOf(letter).toString(2).padStart(5, '0'))
  return Buffer.from(bits.join('').match(/.{8}/g).map(byte => parseInt(byte, 2))).subarray(33, 65)
}

function assertNotStored (site, secret, link) {
  assert.ok(isStored(site, 'todos'), 'the files must be searchable')
  for (const form of [secret, secret.toString('base64').slice(0, 40), link.slice(-60, -10)]) assert.ok(!isStored(site, form))
}

/** Asserts that a link makes a new device an owner of the database. */
async function assertRecovers (t, database, link) {
  await database.createCollection('todos')
  await database.hostAt(url, token)
  const device = await open({ memory: true, peers: [url] })
  t.after(() => device.close())
  const recovered = await device.join(link)
  assert.equal(recovered.address, database.address)
  await recovered.awaitCollection('todos')
  assert.equal((await recovered.members()).find(member => member.isSelf).role, 'owner')
}

test('privateDatabase shows one link for all tabs, and the link stays valid across takeovers', OPTIONS, async t => {
  const site = await connect(t)
  const tabs = [site.pleach, site.pleach, await site.addTab()]
  const links = []
  async function onRecoveryLink (link) {
    links.push(link)
    await site.todos.insertOne({ _id: 2 }) // A write would also store a pending receipt.
    await site.restart()
    assert.deepEqual([await site.pleach.findDatabase('garden'), (await site.pleach.databases()).length], [null, 1])
    site.loseResults(1).then(site.restart)
  }
  const all = await Promise.all([
    ...tabs.map(tab => tab.privateDatabase('garden', { memberName: 'Alice', onRecoveryLink })),
    site.pleach.privateDatabase('garden')
  ])
  all.push(await site.pleach.findDatabase('garden'), await site.pleach.privateDatabase('garden', { onRecoveryLink }))

  assert.deepEqual([links.length, new Set(all.map(one => one.address)).size, (await site.pleach.databases()).length], [1, 1, 2])
  assert.ok(isStored(site, 'garden') && !isStored(site, links[0].slice(-60, -10)))
  assert.deepEqual((await all[0].members()).map(member => member.name), ['Alice'])
  await assertRecovers(t, all[0], links[0])
})

test('privateDatabase shows a new link after a failed handler, a closed tab and a new author key', OPTIONS, async t => {
  const site = await connect(t)
  const links = []
  const create = (tab, then) => tab.privateDatabase('garden', { onRecoveryLink: link => then(links.push(link)) })
  const closing = await site.addTab()
  const [, , database] = await Promise.all([
    assert.rejects(create(site.pleach, () => { throw new Error('declined') }), /declined/),
    assert.rejects(create(closing, () => new Promise(() => closing.close())), { kind: 'Closed' }),
    create(site.pleach, count => count === 3 && restartWithNewAuthorKey(site))
  ])

  assert.deepEqual([new Set(links).size, (await site.pleach.databases()).length], [4, 2])
  await assertRecovers(t, database, links.at(-1))
})

/** Appends a record in the format of PageKeyStore. */
function restartWithNewAuthorKey ({ files: [keys], restart }) {
  const record = Buffer.alloc(36, 7)
  record.writeUInt32LE(crc32(record.subarray(0, 32)), 32)
  keys.write(record, { at: keys.getSize() })
  return restart()
}

test('a late call of a closed tab does not invalidate a newer link', OPTIONS, async t => {
  const { client, pleach } = await connect(t)
  const ofClosedTab = { name: 'garden', token: 'closed tab' }
  const { id, entry, author } = await client.call('preparePrivateDatabase', ofClosedTab)
  const onRecoveryLink = t.mock.fn(() => client.call('storePrivateDatabase', { ...ofClosedTab, id, entry, author }))
  const database = await pleach.privateDatabase('garden', { onRecoveryLink })
  await assertRecovers(t, database, onRecoveryLink.mock.calls[0].arguments[0])
})

test('privateDatabase reports invalid arguments and a taken name', OPTIONS, async t => {
  const { pleach } = await connect(t)
  const onRecoveryLink = assert.fail
  for (const args of [[], ['', { onRecoveryLink }], ['a', 'Alice'], ['a', { onRecoveryLink: true }], ['a', { owner: 'Alice' }]]) {
    await assert.rejects(pleach.privateDatabase(...args), { kind: 'InvalidArgument' })
  }
  await assert.rejects(pleach.privateDatabase('a', { onRecoveryLink: () => pleach.publicDatabase('a') }), { kind: 'InvalidState', message: /discard the link/ })
  await assert.rejects(pleach.privateDatabase('a', { onRecoveryLink }), { kind: 'InvalidState', message: /is public/ })
  assert.ok((await pleach.databases()).every(one => !one.isPrivate))
})

test('a key per collection limits a reader to the collections of the invite', OPTIONS, async t => {
  const network = new TestNetwork()
  t.after(() => network.close())
  const [owner, reader] = [await network.open(), await network.open()]
  for (const [name, onRecoveryLink] of [['plain'], ['recoverable', () => {}]]) {
    const database = await owner.privateDatabase(name, { keyPerCollection: true, onRecoveryLink })
    assert.deepEqual([await database.hasKeyPerCollection(), await database.isRecoverable()], [true, name === 'recoverable'])
    for (const collection of ['news', 'salaries']) await database.collection(collection).insertOne({ _id: collection })
    const joined = await reader.join(await database.invite({ role: 'read', name: 'Bob', collections: ['news'] }))
    const news = await joined.awaitCollection('news')
    await network.awaitInSync()
    assert.deepEqual(await news.find(), [{ _id: 'news' }])
    assert.deepEqual((await joined.collections()).map(one => one.collectionName), ['news'])
    await joined.setName(name)
    assert.equal((await reader.privateDatabase(name, { onRecoveryLink: assert.fail })).address, database.address)
  }
  assert.equal(await (await owner.privateDatabase('one key')).hasKeyPerCollection(), false)
})

test('a recovery link survives takeovers, is never stored, and recovers the data from a host', OPTIONS, async t => {
  const [lost, fresh] = [await connect(t), await connect(t)]
  lost.loseResults(1).then(lost.restart)
  const { database, recoveryLink } = await createRecoverable(lost.pleach)
  const secret = secretOf(recoveryLink)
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
  const recover = async () => second.pleach.join((await createRecoverable(first.pleach)).recoveryLink)
  const [signedOut, deleted] = [await recover(), await recover()]
  await signedOut.signOut()
  await deleted.delete({ discardUnsent: true })
  await second.restart()
  assert.match(await signedOut.joinFailure(), /join again with the recovery link/)
  assert.ok((await second.pleach.databases()).every(one => one.address !== deleted.address))
})

test('a recovery that another tab has ended stays ended, even if the engine stops before its event', OPTIONS, async t => {
  const [first, second] = [await connect(t), await connect(t)]
  const otherTab = await second.addTab()
  second.drops = data => data.observation !== undefined
  const recover = async () => {
    const { database, recoveryLink } = await createRecoverable(first.pleach)
    await second.pleach.join(recoveryLink)
    return database
  }
  const ended = []
  for (const end of ['delete', 'leave', 'signOut']) {
    const { address } = await recover()
    await (await otherTab.join(address))[end](end === 'signOut' ? {} : { discardUnsent: true })
    ended.push(await otherTab.join(address))
  }
  const shared = await recover()
  await shared.createCollection('todos')
  const ofBob = await otherTab.join(await shared.invite({ role: 'read', name: 'Bob' }))
  await second.restart()

  for (const database of ended) assert.match(await database.joinFailure(), /join again with the recovery link/)
  await shared.hostAt(url, token)
  await otherTab.addPeer(url)
  await ofBob.awaitCollection('todos')
  assert.equal((await ofBob.members()).find(member => member.isSelf).role, 'read')
})

test('a device signs out, and joins another existing member', OPTIONS, async t => {
  const network = new TestNetwork()
  t.after(() => network.close())
  const [owner, laptop, tablet] = [await network.open(), await network.open(), await network.open()]
  const database = await owner.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })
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
  assert.deepEqual(await ofBob.signOut(), { wasSynced: true, isFinal: false, warnings: [] })
  await whenSaved(ofBob)
  await signInAndWrite(tablet, await database.inviteDevice('Carol'), 3)

  const authors = await Promise.all([1, 2, 3].map(async id => (await todos.history(id))[0].member))
  assert.deepEqual(authors, ['Carol', 'Bob', 'Carol'])
  assert.deepEqual((await database.members()).map(member => member.name), ['Alice', 'Carol', 'Bob'])
  const late = await (await network.open()).join(await database.inviteDevice('Carol', { expires: new Date('2001-06-15') }))
  for (let failure = ''; !/valid until 2001-|invite has expired/.test(failure); failure = await late.joinFailure()) {
    assert.notEqual(failure, null, 'the device has joined with an expired invite')
  }
  assert.equal(await database.isRecoverable(), false)
  await assert.rejects(database.signOut(), { kind: 'NotAllowed' })
  for (const call of [() => database.inviteDevice(), () => owner.eraseAttachment('a')]) {
    await assert.rejects(call, { kind: 'InvalidArgument' })
  }
})

async function addWriter (database, peer, name) {
  const joined = await peer.join(await database.invite({ role: 'write', name }))
  await joined.awaitCollection('todos')
  await whenSaved(joined)
  return joined
}

test('sync answers for one database, although the device was removed from another', OPTIONS, async t => {
  const [alice, bob] = [await open({ memory: true, peers: [url] }), await open({ memory: true, peers: [url] })]
  t.after(() => Promise.all([alice.close(), bob.close()]))
  const share = async () => {
    const database = await alice.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })
    await database.createCollection('todos')
    await database.hostAt(url, token)
    return [database, await addWriter(database, bob, 'Bob')]
  }
  const [[healthy, healthyOfBob], [dead, deadOfBob]] = [await share(), await share()]
  await dead.revoke('Bob')
  await dead.sync()
  await healthyOfBob.collection('todos').insertOne({ _id: 1 })

  const { outcome, isDelivered, isCurrent, synced, unreachable } = await healthyOfBob.sync({ timeout: 30_000 })
  assert.deepEqual([outcome, isDelivered, isCurrent, synced.length, unreachable], ['complete', true, true, 1, {}])
  await healthy.sync()
  assert.deepEqual(await healthy.collection('todos').find(), [{ _id: 1 }])
  const removed = await deadOfBob.sync()
  assert.deepEqual([removed.outcome, removed.isDelivered], ['partial', false])
  assert.match(Object.values(removed.unreachable).join(), /was removed/)
  await assert.rejects(healthy.sync({ timeout: 'soon' }), { kind: 'InvalidArgument' })
})

test('a removal keeps the write that only the host has, unless the sync is skipped', OPTIONS, async t => {
  const [alice, bob] = [await open({ memory: true, peers: [url] }), await open({ memory: true, peers: [url] })]
  t.after(() => Promise.all([alice.close(), bob.close()]))
  const database = await alice.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })
  const todos = await database.createCollection('todos')
  await database.hostAt(url, token)
  const ofBob = await addWriter(database, bob, 'Bob')
  await alice.awaitInSync()
  await alice.setOnline(false)
  await ofBob.collection('todos').insertOne({ _id: 'saved' })
  await whenSaved(ofBob)

  await alice.setOnline(true)
  assert.deepEqual(await database.revoke('Bob'), { wasSynced: true, isFinal: true, warnings: [] })
  assert.deepEqual(await todos.findOne({ _id: 'saved' }), { _id: 'saved' })

  await database.grant('Bob', 'write')
  assert.deepEqual(await database.grant('Bob', 'read', { syncTimeout: 0 }), { wasSynced: false, isFinal: true, warnings: [] })
  await alice.setOnline(false)
  assert.match((await database.removeDevice((await bob.status()).peer)).warnings[0], /not in sync/)
  for (const options of [{ syncTimeout: -1 }, { syncTimeout: '1' }, { timeout: 0 }]) {
    await assert.rejects(database.revoke('Bob', options), { kind: 'InvalidArgument' })
  }
})

test('reads and writes continue while a sign-out waits for an absent peer', OPTIONS, async t => {
  const network = new TestNetwork()
  t.after(() => network.close())
  const [alice, bob] = [await network.open(), await network.open()]
  const database = await alice.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })
  await database.createCollection('todos')
  const ofBob = await addWriter(database, bob, 'Bob')
  await alice.close()
  await bob.addPeer('ws://127.0.0.1:1')

  const ended = []
  const signOut = ofBob.signOut().finally(() => ended.push('signOut'))
  await ofBob.collection('todos').insertOne({ _id: 1 })
  ended.push(await ofBob.collection('todos').countDocuments())

  assert.equal((await signOut).wasSynced, false)
  assert.deepEqual(ended, [1, 'signOut'])
})

test('a collection and an attachment are erased once, despite a takeover', OPTIONS, async t => {
  const site = await connect(t)
  const { pleach } = site
  assert.equal(await (await pleach.room(crypto.randomUUID())).name(), null)
  const database = await pleach.publicDatabase('garden')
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
  const database = await first.privateDatabase(crypto.randomUUID(), { memberName: 'Alice' })
  const photo = await first.putAttachment('hedge'.repeat(10_000))
  await database.collection('todos').insertOne({ photo })
  await assert.rejects(database.inviteOwnDevice(), { kind: 'NotAllowed', message: /addRecoveryLink/ })
  await database.addRecoveryLink(shown => assert.match(shown, /^pleach:/))
  assert.equal(await database.isRecoverable(), true)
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
  const after = await (await second.publicDatabase(crypto.randomUUID())).hostAt(url, token)
  assert.equal(after.databases, before.databases)
})

test('a refusal names the option of the package that overrides the refusal', OPTIONS, async t => {
  const [first, second] = [await connect(t), await connect(t)]
  const database = await first.pleach.publicDatabase(crypto.randomUUID())
  await database.collection('todos').insertOne({ _id: 1 })
  await database.hostAt(url, token)
  const partial = await second.pleach.join(await database.invite(), { collections: [] })
  await partial.subscriptions('todos').subscribe('none', { _id: 2 })
  await assert.rejects(partial.stopHostingAt(url, token), /use { discardUnsent: true }/)
})
