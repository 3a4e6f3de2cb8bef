import { createRxDatabase } from 'rxdb'
import { getRxStorageDexie } from 'rxdb/plugins/storage-dexie'
import { registerSteps } from './steps.js'

// Pleach syncs every write to disk, but IndexedDB does so only with strict durability.
const { transaction } = IDBDatabase.prototype
IDBDatabase.prototype.transaction = function (stores, mode, options) {
  return transaction.call(this, stores, mode, { ...options, durability: 'strict' })
}

const key = { type: 'string', maxLength: 20 }
const schema = (properties, indexes = []) =>
  ({ version: 0, primaryKey: 'id', type: 'object', properties: { id: key, ...properties }, required: ['id', ...indexes], indexes })
const [string, number, boolean] = ['string', 'number', 'boolean'].map(type => ({ type }))

registerSteps(async name => {
  const database = await createRxDatabase({ name, storage: getRxStorageDexie() })
  const { todos, notes } = await database.addCollections({
    todos: { schema: schema({ title: string, notes: string, owner: key, rank: number, at: number, done: boolean }, ['owner']) },
    notes: { schema: schema({ text: string }) }
  })
  let note
  return {
    insert: documents => todos.bulkInsert(documents),
    count: () => todos.count().exec(),
    findByOwner: owner => todos.find({ selector: { owner } }).exec(),
    findByRank: rank => todos.find({ selector: { rank } }).exec(),
    rename: async (id, title) => (await todos.findOne(id).exec()).patch({ title }),
    watch: (limit, next) => todos.find({ sort: [{ at: 'desc' }], ...limit && { limit } }).$.subscribe(next),
    setText: async text => { note = await notes.insert({ id: 'note', text }) },
    // RxDB has no text type, so a keystroke writes the whole string.
    type: async (at, character) => {
      note = await note.patch({ text: note.text.slice(0, at) + character + note.text.slice(at) })
    },
    readText: () => note.text
  }
})
