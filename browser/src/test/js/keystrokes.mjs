// Measures a keystroke in a formatted text, from the binding loop to the in-memory store: node keystrokes.mjs [LENGTH...]
// The editor's rendering is not included. The second peer runs in the same process.
import assert from 'node:assert/strict'
import { TextBinding, awaitBindings } from '../../../target/npm/binding.js'
import { Client } from '../../../target/npm/client.js'
import { TestNetwork } from '../../../target/npm/testing.js'

const LENGTHS = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [1000, 10_000, 60_000, 100_000, 1_000_000]
const ROUNDS = 5
const KEYSTROKES = 100
const WORDS = 'The hedge grows by the old wall, and nobody cuts it. '.repeat(2)

/** A line of 200 characters in four spans. */
const LINE = [{ insert: WORDS.slice(0, 90) }, { insert: WORDS.slice(0, 10), attributes: { bold: true } },
  { insert: WORDS.slice(0, 99) }, { insert: '\n', attributes: { list: 'bullet' } }]

let bytes = 0
function countBytes (value) {
  bytes += JSON.stringify(value ?? null).length
  return value
}

const { call, observe } = Client.prototype
Client.prototype.call = function (name, args, ...rest) { return call.call(this, name, countBytes(args), ...rest).then(countBytes) }
Client.prototype.observe = function (name, args, listen, ...rest) {
  const counting = listener => event => listener(countBytes(event))
  return observe.call(this, name, args, id => counting(listen(id)), ...rest)
}

async function openEditor (database) {
  let notify
  const nextChange = () => new Promise(resolve => { notify = resolve })
  const binding = new TextBinding(database.collection('notes').text(1, 'body'), { value: [], applyRemote: () => notify(), failed: assert.ifError })
  await nextChange()
  return { binding, nextChange }
}

/** Returns the CPU time per keystroke of the median round, and the bytes of the arguments, results and events. */
async function measure (length, hasReceiver, rounds = ROUNDS) {
  const network = new TestNetwork()
  const database = await (await network.open()).createDatabase()
  const text = database.collection('notes').text(1, 'body')
  for (let at = 0; at < length; at += 50_000) {
    await text.edit([{ retain: at }, ...Array(Math.ceil(Math.min(50_000, length - at) / 200)).fill(LINE).flat()])
  }
  const copy = hasReceiver && await (await network.open()).join(await database.invite())
  await network.awaitInSync()
  const writer = await openEditor(database)
  const receiver = copy ? await openEditor(copy) : undefined
  const millis = []
  bytes = 0
  for (let at = (length >> 1) + 5; millis.length < rounds;) {
    const start = process.cpuUsage()
    for (let i = 0; i < KEYSTROKES; i++) {
      writer.binding.edit([{ retain: at++ }, { insert: 'x' }])
      await Promise.all([awaitBindings(), receiver?.nextChange()])
    }
    const { user, system } = process.cpuUsage(start)
    millis.push((user + system) / 1000 / KEYSTROKES)
  }
  const result = `${millis.sort((a, b) => a - b)[rounds >> 1].toFixed(1)} ms, ${Math.round(bytes / rounds / KEYSTROKES)} bytes`
  assert.deepEqual((receiver ?? writer).binding.displayed, await text.spans())
  await network.close()
  return result
}

await measure(4000, true, 10) // warms up the compiler
console.log('| characters | typing | typing and receiving |\n|---|---|---|')
for (const length of LENGTHS) {
  console.log(`| ${length.toLocaleString('en')} | ${await measure(length, false)} | ${await measure(length, true)} |`)
}
