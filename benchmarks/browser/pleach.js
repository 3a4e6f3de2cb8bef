import { open } from 'pleach'
import { registerSteps } from './steps.js'

registerSteps(async name => {
  const pleach = await open({ name, persist: false })
  const existing = (await pleach.databases())[0]
  const database = existing ?? await pleach.publicDatabase('benchmark')
  const todos = database.collection('todos')
  if (!existing && await todos.createIndex({ owner: 1 }) !== 'owner_1') throw new Error('the index has the wrong fields')
  const text = database.collection('notes').text('note', 'text')
  return {
    insert: documents => todos.insertMany(documents.map(({ id, ...fields }) => ({ _id: id, ...fields }))),
    count: () => todos.countDocuments(),
    findByOwner: owner => todos.find({ owner }).toArray(),
    findByRank: rank => todos.find({ rank }).toArray(),
    rename: (_id, title) => todos.updateOne({ _id }, { $set: { title } }),
    watch: (limit, next) => todos.find({}, { sort: { at: -1 }, limit }).observe(next),
    setText: value => text.insert(0, value),
    type: (at, character) => text.insert(at, character),
    readText: () => text.read()
  }
})
