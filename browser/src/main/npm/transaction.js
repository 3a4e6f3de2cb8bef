import { Collection } from './collection.js'
import { PleachError, invalid } from './error.js'
import { encode } from './values.js'

const ATTEMPTS_MAX = 100
const READS = ['find', 'count', 'distinct', 'aggregate']
const QUERY_METHODS = ['find', 'findOne', 'countDocuments', 'distinct', 'aggregate']
const WRITE_METHODS = ['insertOne', 'insertMany', 'updateOne', 'updateMany', 'replaceOne', 'deleteOne', 'deleteMany']

/** Takes the place of the client during one attempt. Records the reads, and buffers the writes. */
class Recorder {
  #client
  reads = []
  writes = []
  /** The promises of the buffered writes, so that an invalid write fails the transaction even if nobody awaits it. */
  validations = []
  isOpen = true

  constructor (client) { this.#client = client }

  async call (operation, args) {
    if (!this.isOpen) throw new PleachError('InvalidState', 'the transaction has ended: await each call inside its function')
    const call = { ...encode(args), operation } // copies the arguments, which the caller may change
    if (operation === 'explain') return this.#client.call(operation, args)
    if (!READS.includes(operation)) {
      this.writes.push(call)
      return { insertedIds: [] }
    }
    if (this.writes.length > 0) throw invalid('a transaction cannot read after it has written: move the read before the first write')
    const [result, digest] = await this.#client.call('readForTransaction', call)
    this.reads.push({ ...call, digest })
    return result
  }

  observe () { throw invalid('an observation outlives a transaction: get its collection from the database') }

  collection (database, name) {
    const collection = new Collection(this, database, name)
    const buffer = method => (...args) => {
      const validation = collection[method](...args).then(() => {})
      if (this.isOpen) validation.catch(() => {})
      this.validations.push(validation)
      return validation
    }
    return Object.fromEntries([
      ...QUERY_METHODS.map(method => [method, collection[method].bind(collection)]),
      ...WRITE_METHODS.map(method => [method, buffer(method)])
    ])
  }
}

/** Runs a function, and commits its writes if its reads are still current. Otherwise runs the function again. */
export async function runTransaction (client, database, work) {
  if (typeof work !== 'function') throw invalid('transaction takes a function, as in transaction(async tx => { … })')
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const recorder = new Recorder(client)
    let result
    try {
      result = await client.runTransactionFunction(() => work({ collection: name => recorder.collection(database, name) }))
    } finally {
      recorder.isOpen = false
    }
    await Promise.all(recorder.validations)
    if (await client.call('commitTransaction', { database, reads: recorder.reads, writes: recorder.writes })) return result
  }
  throw new PleachError('TransactionConflict',
    `the reads of a transaction changed in each of ${ATTEMPTS_MAX} attempts: write only through tx.collection(), ` +
    'because any other write in the function is repeated at each attempt; read fewer documents, and avoid $sample and $$NOW')
}
