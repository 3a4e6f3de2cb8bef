import assert from 'node:assert/strict'
import { open } from 'pleach'

/** Maps a heading of the README to the check of its example, and to the example's variables that the check reads. */
export const outcomes = {
  Sharing: {
    variables: 'bob, database',
    async check ({ bob, database }) {
      assert.equal((await bob.findDatabase('club')).address, database.address)
    }
  },
  Testing: {
    variables: 'count',
    check: ({ count }) => assert.equal(count, 1)
  },
  Accounts: {
    variables: 'recovered',
    async check ({ recovered }) {
      assert.deepEqual(await recovered.collection('todos').distinct('title'), ['water the hedge'])
      assert.equal((await recovered.members()).find(member => member.isSelf).role, 'owner')
    }
  },
  'A part of a collection': {
    variables: 'database',
    async check ({ database }) {
      assert.deepEqual(await database.collection('orders').distinct('_id'), ['oslo'])
    }
  },
  Backups: {
    variables: 'archive, warnings, databases',
    async check ({ archive, warnings, databases }) {
      assert.deepEqual(warnings, [])
      const newDevice = await open({ memory: true })
      try {
        for (const [database] of [databases, (await newDevice.restore(archive)).databases]) {
          assert.deepEqual(await database.collection('todos').distinct('title'), ['water the hedge'])
        }
      } finally {
        newDevice.close()
      }
    }
  }
}
