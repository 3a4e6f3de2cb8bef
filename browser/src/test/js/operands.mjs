// Tests undefined, infinity and other values that JSON cannot represent: node operands.mjs.
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { after, test } from 'node:test'
import vm from 'node:vm'
import { Decimal, ObjectId, Uuid, open } from '../../../target/npm/node.js'
import { read, write } from '../../../target/npm/values.js'

const pleach = await open({ memory: true })
const database = await pleach.publicDatabase(crypto.randomUUID())
after(() => pleach.close())

const assertRejected = (call, message) => assert.rejects(async () => call(), { kind: 'InvalidArgument', message })

test('an undefined operand of an update is refused, unless the call has ignoreUndefined', async () => {
  const todos = database.collection('patches')
  await todos.insertOne({ _id: 1, note: 'x', tags: ['a', { n: 1 }] })
  const patch = { n: 1, note: undefined }
  const pipeline = [{ $set: patch }, { $replaceWith: { $mergeObjects: ['$$ROOT', patch] } }]
  for (const [update, message] of [
    [{ $set: patch }, /'\$set.note' is undefined: use null, or \$unset.*ignoreUndefined/],
    [{ $set: { m: 1 }, $unset: { note: undefined } }, /use true to remove the field/],
    [{ $set: { m: 1 }, $inc: { k: undefined } }, /'\$inc.k' is undefined: pass a value/],
    [{ $push: { tags: { $each: undefined } } }, /'\$push.tags.\$each' is undefined/],
    [pipeline.slice(0, 1), /'0.\$set.note' is undefined/],
    [pipeline.slice(1), /mergeObjects.1.note' is undefined/]
  ]) await assertRejected(() => todos.updateOne({}, update), message)
  await todos.updateOne({}, { $set: patch }, { ignoreUndefined: true })
  await todos.updateOne({}, pipeline, { ignoreUndefined: true })
  await todos.updateOne({}, { $set: { inner: { note: undefined } }, $pullAll: { tags: [patch] }, $inc: undefined })
  assert.deepEqual(await todos.find(), [{ _id: 1, n: 1, note: 'x', inner: {}, tags: ['a'] }])
})

test('ignoreUndefined omits the fields of updates, array filters and projections, as in the driver', async () => {
  const lists = database.collection('elements')
  const optional = { id: 1, label: undefined }
  const ignoring = { ignoreUndefined: true }
  for (const [update, items, arrayFilters] of [
    [{ $pull: { items: optional } }, [{ id: null }]],
    [[{ $set: { items: { $filter: { input: '$items', cond: { $eq: ['$$this', optional] } } } } }], [{ id: 1 }]],
    [{ $set: { 'items.$[e].id': 2 } }, [{ id: 2 }, { id: null }], [{ 'e.id': 1, 'e.label': undefined }]]
  ]) {
    await lists.replaceOne({ _id: 'a' }, { items: [{ id: 1 }, { id: null }] }, { upsert: true })
    await lists.updateOne({}, update, { ...ignoring, arrayFilters })
    assert.deepEqual(await lists.findOne(), { _id: 'a', items }, write(update))
  }
  const projection = { items: { $elemMatch: { id: 2, label: undefined } } }
  for (const query of [lists.find({}, { ...ignoring, projection }), lists.find({}, ignoring).project(projection)]) {
    assert.deepEqual(await query, [{ _id: 'a', items: [{ id: 2 }] }])
  }
})

test('a query validates its filter at each run, and its refinements are new queries', async () => {
  const todos = database.collection('queries')
  await todos.insertMany([{ _id: 1, owner: 'ann' }, { _id: 2, owner: 'ann' }, { _id: 3, owner: 'bob' }])
  const filter = { owner: 'ann' }
  const query = todos.find(filter)
  assert.deepEqual([(await query.limit(1)).length, (await query).length], [1, 2])
  filter.owner = undefined
  await assert.rejects(query.toArray(), /'owner' is undefined in a filter/)
  assert.throws(() => query.observe(() => {}), /'owner' is undefined in a filter/)
})

test('an empty list of conditions or of selected paths is refused', async () => {
  const todos = database.collection('empty')
  await todos.insertOne({ _id: 1 })
  for (const name of ['$and', '$or', '$nor']) await assert.rejects(todos.deleteMany({ [name]: [] }), /takes at least one filter/)
  await assertRejected(() => todos.find().project({}), /the projection has no paths/)
  await assertRejected(() => todos.findOne({}, { projection: new Map() }), /the projection has no paths/)
  await assertRejected(() => todos.deleteMany({ [Symbol('or')]: [{ _id: 2 }] }), /a symbol as a key/)
  await assertRejected(() => todos.find({ toJSON: () => [] }), /a filter must be an object/)
  await assertRejected(() => todos.find().sort(new Set(['n'])), /a sort order must list paths/)
  assert.deepEqual(await todos.find({}, { projection: null }), [{ _id: 1 }])
})

/** Returns a function for each kind of call that stores a value in the field `v` of a document. */
const storingCalls = (values, v) => [
  () => values.insertOne({ v }),
  () => values.insertMany([{ _id: 'valid' }, { list: [{ v }] }]),
  () => values.replaceOne({}, { v }),
  () => values.findOneAndReplace({}, { v }),
  () => values.updateOne({}, { $set: { v } }, { ignoreUndefined: true }),
  () => values.updateMany({}, { $push: { list: { $each: [v] } } }),
  () => values.findOneAndUpdate({}, [{ $set: { v: { $literal: v } } }]),
  () => values.updateOne({ v }, { $set: { n: 1 } }, { upsert: true }),
  () => values.findOneAndUpdate({ v: { $eq: v } }, { $set: { n: 1 } }, { upsert: true }),
  () => values.bulkWrite([{ insertOne: { document: { v } } }]),
  () => values.bulkWrite([{ replaceOne: { filter: {}, replacement: { v } } }]),
  () => values.bulkWrite([{ updateOne: { filter: { v }, update: { $set: { n: 1 } }, upsert: true } }]),
  () => database.transaction(tx => { tx.collection(values.collectionName).insertOne({ v }) })
]

test('a value that would become another value is refused in every call', async () => {
  const values = database.collection('types')
  await values.insertOne({ _id: 1 })
  for (const [v, message] of [
    ...[Int8Array, Uint16Array, Float32Array, BigInt64Array].map(Type => [new Type(1), /Array.from/]),
    [Temporal.Instant.fromEpochMilliseconds(0), /Instant.*new Date\(instant.epochMilliseconds\)/],
    [Temporal.ZonedDateTime.from('2026-05-01T10:00[Asia/Tokyo]'), /ZonedDateTime/],
    [Temporal.PlainDate.from('2026-05-01'), /PlainDate.*toString\(\)/],
    [Temporal.Duration.from({ hours: 1 }), /total\('milliseconds'\)/],
    [new Date(NaN), /an invalid date/],
    [vm.runInNewContext('new Date(NaN)'), /pass a valid date/],
    [{ toJSON: () => '2026-05-01T10:00+09:00' }, /toJSON\(\) returns '2026/],
    [{ toJSON: () => null }, /toJSON\(\) returns null/],
    [{ _bsontype: 'Long', low: 1, high: 0 }, /class Long/],
    ...[['a', undefined], Array(1), new Set([undefined])].map(list => [list, /is undefined/]),
    [new Map([[{ id: 1 }, 'a']]), /a key is an object/],
    [new Map([[1, 'a'], ['1', 'b']]), /two keys are the same string/],
    [new WeakMap(), /WeakMap/],
    [/a/y, /flags are not supported/],
    [Promise.resolve(1), /an await is missing/]
  ]) {
    for (const call of [...storingCalls(values, v), () => values.deleteMany({ v: { $ne: v } })]) await assertRejected(call, message)
  }
  for (const v of [new ObjectId(), new Uuid()]) await assert.rejects(values.deleteMany({ v: { $ne: v } }), { kind: 'InvalidJson' })
  assert.deepEqual(await values.find(), [{ _id: 1 }])
})

test('a number that would change is refused as a stored value, and is exact in a comparison', async () => {
  const values = database.collection('large')
  const document = { _id: 1, v: 2n ** 60n }
  await values.insertOne(document)
  for (const v of [NaN, Infinity, -Infinity, Object(NaN), 2 ** 53, 1e17, -(2 ** 63)]) {
    const message = Number.isFinite(v) ? /pass BigInt\(value\)/ : /use null or a finite number/
    for (const call of storingCalls(values, v)) await assertRejected(call, message)
  }
  await assertRejected(() => values.aggregate([{ $set: { v: { $max: ['$v', -Infinity] } } }]), /finite number/)
  await assertRejected(() => values.deleteMany({ $expr: { $gt: ['$v', NaN] } }), /neither less nor greater/)
  await assertRejected(() => database.publish('numbers', { v: 1e17 }), /bigint/)
  await assertRejected(() => database.shareValues('numbers', { v: 1e17 }, () => {}), /bigint/)
  await assertRejected(() => values.text(1e17, 'text'), /bigint/)
  await assert.rejects(async () => values.find().limit(Infinity), { kind: /^Invalid/ })
  for (const filter of [{ v: 2 ** 60 }, { v: { $in: [NaN, 2 ** 60] } }, { v: { $gte: 2 ** 60, $lte: 2 ** 60 } }, { $expr: { $lt: ['$v', Infinity] } }]) {
    assert.deepEqual(await values.find(filter), [document], write(filter))
  }
  assert.deepEqual(await values.aggregate([{ $match: { v: { $ne: NaN } } }, { $bucket: { groupBy: '$v', boundaries: [-Infinity, 0, Infinity] } }]),
    [{ _id: 0, count: 1 }])
})

test('accepted values are read with the same contents', async () => {
  const values = database.collection('accepted')
  const same = { safe: Number.MAX_SAFE_INTEGER, large: 2 ** 63, long: 2n ** 60n, date: new Date(5), bytes: Uint8Array.of(1), ['__proto__']: 1 }
  const foreign = vm.runInNewContext("({ date: new Date(5), pattern: /a/i, set: new Set([1]), map: new Map([[1, 'a']]), bytes: Uint8Array.of(1) })")
  await values.insertOne({ _id: 1, same, foreign, buffer: Buffer.of(1), boxed: Object('a'), json: { toJSON: () => ({ at: new Date(5) }) } })
  assert.deepEqual(await values.findOne(), {
    _id: 1,
    same,
    foreign: { date: new Date(5), pattern: /a/i, set: [1], map: { 1: 'a' }, bytes: Uint8Array.of(1) },
    buffer: Uint8Array.of(1),
    boxed: 'a',
    json: { at: new Date(5) }
  })
})

test('a date with an offset is read as its moment', async () => {
  const dates = database.collection('offsets')
  const texts = ['2026-05-01T17:00:00+09:00', '2026-05-01T08:19:32+00:19:32', '2026-05-01T07:15:30-00:44:30']
  await dates.insertOne({ _id: 1, at: texts.map($date => ({ $date })) })
  assert.deepEqual((await dates.findOne()).at, texts.map(() => new Date('2026-05-01T08:00:00Z')))
})

test('a mark that would be ignored or changed is refused', async () => {
  const text = database.collection('marks').text(1, 'text')
  await text.edit([{ insert: 'a', attributes: { link: 'old', bold: undefined } }])
  await assertRejected(() => text.mark(0, 1, { link: undefined }), /use null to remove the mark/)
  await assertRejected(() => text.mark(0, 1, { link: 1e17 }), /bigint/)
  assert.deepEqual(await text.spans(), [{ insert: 'a', attributes: { link: 'old' } }])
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

test('an infinite bound matches as in MongoDB, with and without an index', async () => {
  const numbers = database.collection('numbers')
  const ordered = [-Infinity, new Decimal('-1e400'), -Number.MAX_VALUE, 0, 2n ** 60n, Number.MAX_VALUE, Infinity]
  // Imports and earlier releases store infinity and NaN in the form of Extended JSON.
  await numbers.insertMany(JSON.parse(write([...ordered, NaN, 'text', null, new Date()].map((n, _id) => ({ _id, n })))))
  assert.deepEqual(await numbers.find({ n: { $in: [Infinity, NaN] } }), [{ _id: 6, n: Infinity }, { _id: 7, n: NaN }])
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
    () => lists.find().project({ items: 1, note: id }),
    () => lists.deleteMany({ owner: { $in: [id] } }),
    () => lists.deleteMany({ owner: { $in: new Set([id]) } }),
    () => lists.updateOne({}, { $pull: { items: { $in: [id] } } }, { ignoreUndefined: true }),
    () => lists.deleteMany({ $or: new Set([{ id }]) }),
    () => lists.deleteMany({ id }, { ignoreUndefined: true }),
    () => lists.aggregate([{ $graphLookup: { restrictSearchWithMatch: { id } } }]),
    () => lists.watch({ id }, () => {}),
    () => database.subscriptions('lists').subscribe('one', { id })
  ]) await assertRejected(call, /is undefined/)
  await assertRejected(() => lists.aggregate([{ $set: { id: { $literal: id } } }]), /is undefined: pass a value or null/)
  assert.deepEqual(await lists.find(), [list])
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

// An undefined field is refused, or matches and changes no more than the recorded call. An undefined element is refused.
test('undefined in a recorded call never widens a condition', async () => {
  const widened = []
  const counts = { refused: 0, accepted: 0 }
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
          if (!effects) continue
          assert.ok(!isElement, `${call.name} accepts undefined at ${part}.${path}`)
          original ??= await run(call) ?? effects // The original call may be one that must fail.
          const [extra] = without(effects, original)
          if (extra) widened.push(`${call.name}, with undefined at ${part}.${path}: ${extra}`)
        }
      }
    }
  }
  assert.deepEqual(widened, [])
  assert.ok(counts.refused > 2000 && counts.accepted === 6, write(counts))
})
