// Tests undefined, infinity and other operands that JSON cannot represent: node operands.mjs.
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { after, test } from 'node:test'
import { Decimal, open } from '../../../target/npm/node.js'
import { read, write } from '../../../target/npm/values.js'

const pleach = await open({ memory: true })
const database = await pleach.publicDatabase(crypto.randomUUID())
after(() => pleach.close())

const assertRejected = (call, message) => assert.rejects(async () => call(), { kind: 'InvalidArgument', message })

/** Returns a function that removes and returns the warnings so far. */
function recordWarnings (t) {
  const warnings = []
  t.mock.method(console, 'warn', message => warnings.push(message))
  return () => warnings.splice(0).join('\n')
}

test('an undefined operand of an update is ignored with one warning', async t => {
  const warnings = recordWarnings(t)
  const todos = database.collection('patches')
  await todos.insertOne({ _id: 1, note: 'x', tags: ['a', null, { n: 1 }] })
  const patch = { n: 1, note: undefined }
  await todos.updateOne({}, { $set: patch }, { ignoreUndefined: true })
  await todos.updateOne({}, { $set: { inner: { note: undefined } } })
  assert.equal(warnings(), '')
  await todos.updateOne({}, { $set: patch })
  assert.match(warnings(), /'\$set.note' is undefined/)
  await todos.updateOne({}, [{ $set: patch }, { $replaceWith: { $mergeObjects: ['$$ROOT', patch] } }])
  assert.equal(warnings(), '')
  await todos.bulkWrite([{ updateOne: { filter: {}, update: { $pullAll: { tags: ['a', undefined, { n: 1, note: undefined }] } } } }])
  assert.equal(warnings(), '')
  await todos.updateOne({}, { $set: { n: 1 }, $unset: { note: undefined } })
  assert.match(warnings(), /: use true to remove the field;/)
  await todos.updateOne({}, { $set: { n: 1 }, $inc: { m: undefined } })
  assert.match(warnings(), /: pass a value, or omit the field;/)
  assert.deepEqual(await todos.find(), [{ _id: 1, n: 1, note: 'x', inner: {}, tags: [] }])
})

test('an undefined element is null, and ignoreUndefined omits fields, as in the driver', async t => {
  const warnings = recordWarnings(t)
  const lists = database.collection('elements')
  const items = [{ id: 1 }, { id: null }]
  const optional = { id: 1, label: undefined }
  const ignoring = { ignoreUndefined: true }
  const filtered = cond => [{ $set: { items: { $filter: { input: '$items', cond } } } }]
  for (const [update, expected, options] of [
    [{ $pull: { tags: { $in: ['p', undefined] } } }, { tags: ['q'] }],
    [{ $pull: new Map([['items', { id: { $in: new Set([undefined]) } }]]) }, { items: [{ id: 1 }] }],
    [{ $pullAll: { tags: ['p', undefined] } }, { tags: ['q'] }],
    [{ $set: { 'tags.$[e]': 'x' } }, { tags: ['p', 'x', 'q'] }, { arrayFilters: [{ e: { $in: [undefined] } }] }],
    [filtered({ $ne: ['$$this.id', undefined] }), { items: [{ id: 1 }] }],
    [[{ $set: { items: { $cond: [undefined, '$items', []] } } }], { items: [] }],
    [[{ $set: { items: { $regexMatch: { input: 'a', regex: 'a', options: undefined } } } }], { items: true }],
    [{ $pull: { items: optional } }, { items: [{ id: null }] }, ignoring],
    [filtered({ $eq: ['$$this', optional] }), { items: [{ id: 1 }] }, ignoring],
    [{ $set: { 'items.$[e].id': 2 } }, { items: [{ id: 2 }, { id: null }] }, { ...ignoring, arrayFilters: [{ 'e.id': 1, 'e.label': undefined }] }]
  ]) {
    const list = { _id: 'a', tags: ['p', null, 'q'], items }
    await lists.replaceOne({ _id: 'a' }, list, { upsert: true })
    await lists.updateOne({}, update, options)
    assert.deepEqual(await lists.findOne(), { ...list, ...expected }, write(update))
  }
  const withHole = Object.assign([], { 0: 'a', 2: 'b' })
  assert.equal(warnings(), '')
  for (const $in of [withHole, new Set(['a', undefined])]) assert.equal(await lists.countDocuments({ _id: { $in } }), 1)
  assert.match(warnings(), /'_id.\$in.1' is undefined and becomes null/)
  const projection = { items: { $elemMatch: { id: 2, label: undefined } } }
  for (const query of [lists.find({}, { ...ignoring, projection }), lists.find({}, ignoring).project(projection)]) {
    assert.deepEqual(await query, [{ _id: 'a', items: [{ id: 2 }] }])
  }
  assert.equal(warnings(), '')
})

test('the refusal of a circular value names that cause', async () => {
  const todos = database.collection('circles')
  const circle = {}
  circle.self = circle
  for (const call of [() => todos.updateOne({}, { $set: { circle } }), () => todos.deleteOne({ circle })]) {
    await assert.rejects(call, /circular structure/)
  }
  const shared = { id: undefined }
  await assertRejected(() => todos.updateOne({}, { $set: { shared }, $pull: { items: shared } }), /'\$pull.items.id' is undefined: pass/)
})

test('an unused refinement of a query causes a warning, and a reused query does not', async t => {
  const warnings = recordWarnings(t)
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const base = database.collection('queries').find()
  const started = [base.toArray(), base.sort('n').limit(1).toArray()]
  String(base.skip(1))
  const later = base.limit(1)
  started.push(base.toArray())
  t.mock.timers.tick(500)
  started.push(later.toArray())
  t.mock.timers.tick(1000)
  base.limit(5) // A page observes either this query or the base.
  base.observe(() => {})()
  t.mock.timers.tick(1000)
  assert.equal(warnings(), '')
  const query = database.collection('queries').find()
  query.limit(1)
  started.push(query.sort('n').toArray())
  t.mock.timers.tick(1000)
  t.mock.timers.reset()
  assert.match(warnings(), /may have been discarded.*query = query.limit\(1\)/)
  await Promise.all(started)
})

test('a value that is read with another type or meaning causes a warning', async t => {
  const warnings = recordWarnings(t)
  const values = database.collection('types')
  await values.insertOne({ bytes: Buffer.from('a'), n: Number.MAX_SAFE_INTEGER, large: 1e300, long: 2n ** 60n })
  await values.aggregate([{ $match: { n: { $lte: Infinity } } }, { $bucket: { groupBy: '$n', boundaries: [-Infinity, 0, Infinity] } }])
  assert.equal((await values.deleteMany({ $expr: { $lt: ['$n', -Infinity] } })).deletedCount, 0)
  await assert.rejects(async () => values.find().limit(Infinity), { kind: /^Invalid/ })
  assert.equal(warnings(), '')
  for (const [value, expected] of [
    [new Int8Array(1), /read as a Uint8Array/],
    [NaN, /does not count as a number: use null/],
    [1e17, /read as a bigint/],
    [-Infinity, /does not count as a number/],
    [{ _bsontype: 'ObjectId', toJSON: () => 'ab'.repeat(12) }, /class ObjectId/]
  ]) {
    await values.insertOne({ value })
    assert.match(warnings(), expected)
  }
})

test('an infinite bound matches as in MongoDB, with and without an index', async t => {
  recordWarnings(t)
  const numbers = database.collection('numbers')
  const ordered = [-Infinity, new Decimal('-1e400'), -Number.MAX_VALUE, 0, 2n ** 60n, Number.MAX_VALUE, Infinity]
  await numbers.insertMany([...ordered, NaN, 'text', null, new Date()].map((n, _id) => ({ _id, n })))
  const ids = async n => (await numbers.find({ n })).map(one => one._id).sort()
  const finite = [1, 2, 3, 4, 5]
  for (const prepare of [() => {}, () => numbers.createIndex({ n: 1 })]) {
    await prepare()
    for (const [condition, expected] of [
      [{ $lte: Infinity }, [0, ...finite, 6]], [{ $lt: Infinity }, [0, ...finite]], [{ $gte: Infinity }, [6]], [{ $gt: Infinity }, []],
      [{ $gte: -Infinity }, [0, ...finite, 6]], [{ $gt: -Infinity }, [...finite, 6]], [{ $lte: -Infinity }, [0]], [{ $lt: -Infinity }, []],
      [{ $gte: 0, $lt: Infinity }, [3, 4, 5]], [{ $lt: new Decimal('Infinity') }, [0, ...finite]],
      [{ $not: { $lt: Infinity } }, [10, 6, 7, 8, 9]]
    ]) assert.deepEqual(await ids(condition), expected, write(condition))
  }
  await numbers.insertOne({ _id: 'list', list: [1, 'a', 2] })
  await numbers.updateOne({ _id: 'list' }, { $pull: { list: { $gte: 2, $lte: Infinity } } })
  assert.deepEqual((await numbers.findOne({ _id: 'list' })).list, [1, 'a'])
})

test('a string that is cut inside an emoji is stored with U+FFFD, and matches', async () => {
  const todos = database.collection('surrogates')
  const cut = '🌱🌱'.slice(0, 3)
  await todos.insertOne({ _id: cut, [cut]: ['🌱'.slice(1), '\\ud800', `\\${cut.at(-1)}`] })
  assert.deepEqual(await todos.find({ _id: cut }), [{ _id: '🌱\ufffd', '🌱\ufffd': ['\ufffd', '\\ud800', '\\\ufffd'] }])
  const text = todos.text(cut, 'notes')
  await text.insert(0, cut)
  await assert.rejects(text.insert(1, 'x'), { kind: /^Invalid/ })
  await assertRejected(() => text.merge('🌱\ufffd', cut), /'text' contains an unpaired surrogate/)
  assert.equal(await text.read(), '🌱\ufffd')
  await assertRejected(() => pleach.room(cut.repeat(20)), /'secret' contains an unpaired surrogate/)
})

test('undefined is rejected in every kind of condition, in every call', async () => {
  const lists = database.collection('lists')
  const list = { _id: 1, items: [{ id: 1 }, { id: 2 }] }
  await lists.insertOne(list)
  const id = undefined
  const filtered = cond => ({ items: { $filter: { input: '$items', cond } } })
  for (const [update, options] of [
    [{ $pull: { items: { id } } }],
    [{ $pull: new Map([['items', { $or: new Set([{ id }]) }]]) }],
    [{ $pull: { items: { toJSON: () => ({ id }) } } }],
    [{ $set: { 'items.$[e].done': true } }, { arrayFilters: [{ 'e.id': id, 'e.done': null }] }],
    [[{ $set: filtered({ $eq: ['$$this', { id }] }) }]],
    [[{ $set: { items: { $cond: { if: id, then: '$items', else: [] } } } }]]
  ]) {
    for (const call of [
      () => lists.updateOne({}, update, options),
      () => lists.updateMany({}, update, options),
      () => lists.findOneAndUpdate({}, update, options),
      () => lists.bulkWrite([{ updateOne: { filter: {}, update, ...options } }]),
      () => lists.bulkWrite([{ updateMany: { filter: {}, update, ...options } }]),
      () => database.transaction(tx => { tx.collection('lists').updateOne({}, update, options) })
    ]) await assertRejected(call, /is undefined/)
  }
  for (const call of [
    () => lists.find().project({ items: { $elemMatch: { id } } }),
    () => lists.findOne({}, { projection: filtered({ $ne: ['$$this', { id }] }) }),
    () => lists.deleteMany({ owner: { $in: [id] } }),
    () => lists.deleteMany({ $or: new Set([{ id }]) }),
    () => lists.deleteMany({ id }, { ignoreUndefined: true }),
    () => lists.aggregate([{ $graphLookup: { restrictSearchWithMatch: { id } } }]),
    () => lists.watch({ id }, () => {}),
    () => database.subscriptions('lists').subscribe('one', { id })
  ]) await assertRejected(call, /is undefined/)
  await assertRejected(() => lists.aggregate([{ $set: { id: { $literal: id } } }]), /is undefined: pass a value or null/)
  assert.deepEqual(await lists.find().project({ items: 1, note: undefined }), [list])
})

// ---------------------------------------------------------------- undefined in the cases that MongoDB has answered

const resource = name => fs.readFileSync(new URL(`../../../../docdb/src/test/resources/dev/pleach/docdb/mongodb/${name}`, import.meta.url), 'utf8')
const isContainer = value => Array.isArray(value) || value?.constructor === Object

/** Yields the path of each part of a value, and a function that copies the value with a replacement for that part. */
function * variantsOf (value) {
  for (const [key, part] of isContainer(value) ? Object.entries(value) : []) {
    const copyWith = replacement => Array.isArray(value) ? value.with(Number(key), replacement) : { ...value, [key]: replacement }
    yield { path: key, isElement: Array.isArray(value), copyWith }
    for (const inner of variantsOf(part)) {
      yield { ...inner, path: `${key}.${inner.path}`, copyWith: replacement => copyWith(inner.copyWith(replacement)) }
    }
  }
}

/** Lists the values in a document with their paths. The paths omit positions, which a removal would shift. */
const leavesOf = (value, path) => isContainer(value)
  ? Object.entries(value).flatMap(([key, part]) => leavesOf(part, Array.isArray(value) ? path : `${path}.${key}`))
  : [`${path} = ${write(value)}`]

/** Returns the strings of a list that another list lacks. Each string of the other list counts once. */
function without (strings, others) {
  const rest = [...others]
  return strings.filter(one => rest.splice(rest.includes(one) ? rest.indexOf(one) : rest.length, 1).length === 0)
}

const contentOf = documents => documents.flatMap(document => leavesOf(document, write(document._id ?? null)))

/** Runs a recorded case. Returns the results of a query, or the matches, changed fields and lost values of an update. */
async function effectsOf (collection, documents, { find, aggregate, distinct, filter, update, many, upsert, arrayFilters, projection, collation }) {
  if (aggregate) return contentOf(await collection.aggregate(aggregate, { collation }))
  if (distinct) return (await collection.distinct(distinct, filter)).map(write)
  if (!update) {
    // A projection without a path returns other fields, so only the fields with a condition are compared.
    const paths = Object.keys(projection ?? {}).filter(path => projection[path]?.$elemMatch !== undefined)
    const found = await collection.find(find, { projection, collation })
    const ids = (await collection.find(find, { collation })).map(one => write(one._id))
    return [...ids, ...contentOf(found.map(one => Object.fromEntries(['_id', ...paths].map(path => [path, one[path]]))).filter(() => paths.length > 0))]
  }
  const before = await collection.find()
  const { matchedCount } = await collection[many ? 'updateMany' : 'updateOne'](filter, update, { upsert, arrayFilters })
  const now = await collection.find()
  await collection.deleteMany({ _id: { $nin: documents.map(one => one._id) } })
  for (const document of documents) await collection.replaceOne({ _id: document._id }, document)
  const fieldsOf = all => all.flatMap(one => Object.entries(one).map(([name, value]) => `${write(one._id)}.${name} = ${write(value)}`))
  const changed = [...without(fieldsOf(now), fieldsOf(before)), ...without(fieldsOf(before), fieldsOf(now))].map(field => field.split(' = ')[0])
  return [...Array(matchedCount).fill('match'), ...new Set(changed), ...without(contentOf(before), contentOf(now))]
}

const PARTS_THAT_REFUSE_ELEMENTS = ['find', 'filter', 'aggregate']

// An undefined field is refused, or matches and changes no more than the recorded call. An undefined element has the
// effects of null, which the driver sends.
test('undefined in a recorded call never widens a condition', async t => {
  recordWarnings(t)
  const widened = []
  const counts = { refused: 0, accepted: 0, asNull: 0 }
  const orRefusal = effects => effects.catch(e => { if (!/^Invalid/.test(e.kind)) throw e })
  for (const set of ['shop', 'rentals']) {
    const recorded = await pleach.publicDatabase(crypto.randomUUID())
    const data = read(resource(`${set}/data.json`))
    for (const [name, documents] of Object.entries(data)) await recorded.collection(name).insertMany(documents)
    for (const call of resource(`${set}/cases.jsonl`).trim().split('\n').map(read)) {
      const run = one => orRefusal(effectsOf(recorded.collection(call.collection), data[call.collection] ?? [], one))
      let original
      for (const part of ['find', 'filter', 'update', 'arrayFilters', 'projection', 'aggregate']) {
        for (const { path, isElement, copyWith } of variantsOf(call[part])) {
          const effects = await run({ ...call, [part]: copyWith(undefined) })
          counts[effects ? 'accepted' : 'refused']++
          if (isElement) {
            if (!effects && PARTS_THAT_REFUSE_ELEMENTS.includes(part)) continue
            const withNull = await run({ ...call, [part]: copyWith(null) })
            assert.deepEqual(effects, withNull, `${call.name}, with undefined at ${part}.${path}`)
            if (effects) counts.asNull++
            continue
          }
          if (!effects) continue
          original ??= await run(call) ?? effects // The original call may be one that must fail.
          const [extra] = without(effects, original)
          if (extra) widened.push(`${call.name}, with undefined at ${part}.${path}: ${extra}`)
        }
      }
    }
  }
  assert.deepEqual(widened, [])
  assert.ok(counts.refused > 1000 && counts.accepted - counts.asNull > 50 && counts.asNull > 20, write(counts))
})
