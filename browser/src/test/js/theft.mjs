// Tests that the removal of a stolen device by a page is final: node theft.mjs
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TestNetwork } from '../../../target/npm/testing.js'

const OPTIONS = { timeout: 120_000 }

const thisDevice = async database => (await database.members()).flatMap(member => member.devices).find(device => device.isThis)

/** Resolves when a device lists another device as removed. */
const whenRemoved = (database, peer) => new Promise((resolve, reject) => {
  const stop = database.observeMembers(members => {
    if (members.some(member => member.devices.some(device => device.peer === peer && device.isRemoved))) resolve(stop())
  }, reject)
})

for (const keyPerCollection of [false, true]) {
  test(`an admin's removal is final after the member's own removal, keyPerCollection: ${keyPerCollection}`, OPTIONS, async t => {
    const network = new TestNetwork()
    t.after(() => network.close())
    const [ann, lost, bob] = [await network.open(), await network.open(), await network.open()]
    const database = await ann.privateDatabase('chat', { memberName: 'Ann', keyPerCollection })
    const notes = await database.createCollection('notes')
    const join = async (peer, link) => {
      const joined = await peer.join(link)
      await network.awaitInSync()
      return [joined, await joined.awaitCollection('notes'), (await thisDevice(joined)).peer]
    }
    const [ofThief, notesOfThief, lostId] = await join(lost, await database.invite({ role: 'write', name: 'Bob' }))
    const [ofBob, notesOfBob, bobId] = await join(bob, await ofThief.inviteOwnDevice())
    const problems = []
    ann.observeProblems(problem => problems.push(problem.message))
    await network.disconnect(lost)

    const ofMember = await ofBob.removeDevice(lostId)
    await network.awaitInSync()
    await database.invite({ role: 'read' })
    const ofAdmin = await database.removeDevice(lostId)
    await notesOfThief.insertOne({ _id: 'bad' })
    await ofThief.removeDevice(bobId)
    await notesOfBob.insertOne({ _id: 'of Bob' })
    await network.reconnect(lost)
    await whenRemoved(ofThief, lostId)
    await notes.insertOne({ _id: 'later' })
    await network.disconnect(lost)
    await network.awaitInSync()

    assert.equal(ofMember.isFinal, false)
    assert.match(ofMember.warnings[0], /ask an admin/)
    assert.deepEqual(ofAdmin, { wasSynced: true, isFinal: true, warnings: [] })
    assert.match(problems.join(), new RegExp(`the removal of the device ${bobId} of 'Bob'`))
    assert.equal((await thisDevice(ofBob)).isRemoved, false)
    for (const collection of [notes, notesOfBob]) {
      assert.deepEqual((await collection.find().toArray()).map(note => note._id).sort(), ['later', 'of Bob'])
    }
    assert.equal(await notesOfThief.findOne({ _id: 'later' }), null)
  })
}
