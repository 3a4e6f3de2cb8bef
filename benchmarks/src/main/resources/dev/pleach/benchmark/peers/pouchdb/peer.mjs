// Does the work of PleachBulkRun in PouchDB. Each input line describes one round as JSON. Each output line maps the
// phases of the round to the CPU time of this process, in nanoseconds per document.
import assert from 'node:assert/strict'
import path from 'node:path'
import readline from 'node:readline'
import PouchDB from 'pouchdb-node'

const readAll = async database => (await database.allDocs({ include_docs: true })).rows.map(row => row.doc)
const incrementAge = document => ({ ...document, age: document.age + 1 })

async function assertContent (database, expected) {
  const stored = await readAll(database)
  assert.equal(stored.length, expected.size)
  for (const { _rev, ...document } of stored) assert.deepEqual(document, expected.get(document._id))
}

async function runRound ({ folder, documents, batchSize, readIds, updateIds }) {
  const costs = {}
  const count = documents.length
  const measure = async (phase, divisor, work) => {
    const start = process.cpuUsage()
    await work()
    const { user, system } = process.cpuUsage(start)
    costs[phase] = Math.round((user + system) * 1000 / divisor)
  }
  const expected = new Map(documents.map(document => [document._id, document]))
  const [first, second] = ['pouchdb-first', 'pouchdb-second'].map(name => new PouchDB(path.join(folder, name)))
  await Promise.all([first.info(), second.info()])

  await measure('INSERT', count, async () => {
    for (let i = 0; i < count; i += batchSize) await first.bulkDocs(documents.slice(i, i + batchSize))
  })
  await measure('FIND_BY_ID', readIds.length, async () => {
    for (const id of readIds) assert.equal((await first.get(id))._id, id)
  })
  await measure('SCAN', count, async () => assert.equal((await readAll(first)).length, count))
  await measure('FILL', count, () => first.replicate.to(second, { batch_size: batchSize }))
  await assertContent(second, expected)
  await second.close()

  await measure('UPDATE_ALL', count, async () => first.bulkDocs((await readAll(first)).map(incrementAge)))
  await measure('UPDATE_ONE', updateIds.length, async () => {
    for (const id of updateIds) await first.put(incrementAge(await first.get(id)))
  })
  for (const id of [...expected.keys(), ...updateIds]) expected.set(id, incrementAge(expected.get(id)))
  await assertContent(first, expected)
  await first.close()
  return costs
}

for await (const line of readline.createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await runRound(JSON.parse(line))))
}
