// Runs the steps of the command `databases` in PouchDB on LevelDB. DriverProcess.java describes the protocol.
import { once } from 'node:events'
import fs from 'node:fs'
import { createRequire } from 'node:module'
import readline from 'node:readline'

// The packages for queries and for HTTP are loaded on demand, because a start does not need them.
const require = createRequire(import.meta.url)
const PouchDB = require('pouchdb-node')

// PouchDB has no option that forces commits to the disk, and writes each commit as one batch of LevelDB.
const isForced = process.argv[2] === 'pouchdb-forced'
let forcedBatches = 0
if (isForced) {
  const { prototype } = createRequire(require.resolve('pouchdb-node'))('leveldown')
  const batch = prototype._batch
  prototype._batch = function (operations, options, done) {
    forcedBatches++
    return batch.call(this, operations, { ...options, sync: true }, done)
  }
}

const NAME = 'people'
const SYNC_BATCH_SIZE = 1000
let Local, database, people, keys, server, remote, copy, replication, changes

const id = key => `person${key}`
const readAge = async (from, key) => (await from.get(id(key))).age

function inFolder (folder) {
  fs.mkdirSync(folder, { recursive: true })
  return PouchDB.defaults({ prefix: `${folder}/` })
}

function parsePerson (line) {
  const [_id, name, email, age, city, active, tags, note] = line.split('\t')
  return { _id, name, email, age: Number(age), city, active: active === 'true', tags: tags.split(','), note }
}

async function sumOverKeys (operation) {
  let sum = 0
  for (const key of keys) sum += await operation(key) ?? 0
  return sum
}

async function update (key) {
  const person = await database.get(id(key))
  await database.put({ ...person, age: person.age + 1 })
}

function edit (key) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(reject, 60_000, new Error(`the edit of ${id(key)} did not arrive within a minute`))
    changes.on('change', function listener (change) {
      if (change.id !== id(key)) return
      changes.off('change', listener)
      clearTimeout(timer)
      resolve(readAge(copy, key))
    })
    update(key).catch(reject)
  })
}

const findPage = async (age, limit) => (await database.find({ selector: { age }, limit })).docs

async function exportAll (from, file) {
  const { rows } = await from.allDocs({ include_docs: true, startkey: 'person' })
  fs.writeFileSync(file, rows.map(({ doc: { _rev, ...person } }) => JSON.stringify(person) + '\n').join(''))
}

const steps = {
  async open (folder) {
    Local = inFolder(folder)
    database = new Local(NAME)
  },
  async prepare (file) {
    PouchDB.plugin(require('pouchdb-find'))
    people = fs.readFileSync(file, 'utf8').trimEnd().split(/\r?\n/).map(parsePerson)
    await database.info()
  },
  async keys (...numbers) {
    keys = numbers.map(Number)
  },
  async insert (count, batchSize) {
    const size = Number(batchSize)
    for (let from = 0; from < Number(count); from += size) await database.bulkDocs(people.slice(from, from + size))
  },
  read: () => sumOverKeys(key => readAge(database, key)),
  async update () {
    forcedBatches = 0
    await sumOverKeys(update)
    if (isForced && forcedBatches < keys.length) throw new Error(`only ${forcedBatches} of ${keys.length} updates were forced`)
  },
  async createIndex () {
    await database.createIndex({ index: { fields: ['age'] } })
    await findPage(0, 1) // This query waits until the index is complete.
  },
  page: limit => sumOverKeys(async age => (await findPage(age, Number(limit))).reduce((sum, person) => sum + person.age, 0)),
  async openCopy (folder) {
    server = require('express-pouchdb')(Local, { mode: 'minimumForPouchDB' }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    remote = new PouchDB(`http://127.0.0.1:${server.address().port}/${NAME}`)
    copy = new (inFolder(folder))(NAME)
    await copy.info()
  },
  async sync () {
    await copy.replicate.from(remote, { batch_size: SYNC_BATCH_SIZE })
    return (await copy.info()).doc_count
  },
  async watch () {
    replication = copy.replicate.from(remote, { live: true })
    changes = copy.changes({ live: true, since: 'now' })
    await once(replication, 'paused')
  },
  edit: () => sumOverKeys(edit),
  export: file => exportAll(database, file),
  exportCopy: file => exportAll(copy, file),
  async closeCopy () {
    changes.cancel()
    replication.cancel()
    await replication
    server.close()
    server.closeAllConnections()
    await copy.close()
  },
  async close () {
    await database.close()
  }
}

for await (const line of readline.createInterface({ input: process.stdin })) {
  const [name, ...words] = line.split(' ')
  console.log(JSON.stringify({ result: await steps[name](...words) ?? 0 }))
}
process.exit(0)
