// Tests addresses, and the failures of a join and of the engine: node failures.mjs.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openPeer } from '../../../target/npm/node-peer.js'
import { open } from '../../../target/npm/node.js'
import { TestNetwork } from '../../../target/npm/testing.js'
import { connect } from './takeover.mjs'

const PEER = '12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA'

test('URLs and multiaddrs with any path are dialled', async t => {
  let onDial
  const network = { listen: () => '', connect: url => { onDial(url); return { close () {} } } }
  const pleach = await openPeer({ memory: true, network })
  t.after(() => pleach.close())
  for (const [address, expected] of [
    ['ws://127.0.0.1:1', 'ws://127.0.0.1:1/'],
    ['ws://127.0.0.1:7/?token=1', 'ws://127.0.0.1:7/'],
    ['http://127.0.0.1:8/?token=1', 'ws://127.0.0.1:8/'],
    ['wss://127.0.0.1:2/api/pleach', 'wss://127.0.0.1:2/api/pleach'],
    ['http://127.0.0.1:3/my%20app/ü/', 'ws://127.0.0.1:3/my%20app/%C3%BC/'],
    [`ws://127.0.0.1:4/api/p2p/${PEER}`, 'ws://127.0.0.1:4/api'],
    ['/ip4/127.0.0.1/tcp/5/ws/http-path/api%2Fpleach%3F', 'ws://127.0.0.1:5/api/pleach%3F']
  ]) {
    const dialled = new Promise(resolve => { onDial = resolve })
    await pleach.addPeer(address)
    assert.equal(await dialled, expected)
    assert.match((await pleach.status()).addresses[0].address, /^\/ip4\/127.0.0.1\/tcp\//)
    assert.equal(await pleach.removePeer(address), true)
  }
  await assert.rejects(pleach.addPeer('tcp://127.0.0.1:6'), { kind: 'InvalidArgument', message: /WebSockets/ })
  await assert.rejects(pleach.addPeer('ws://127.0.0.1:6/api?token=1'), { kind: 'InvalidArgument', message: /remove the query/ })
})

test('an exception from the constructor of a WebSocket is a failure to connect', async t => {
  const network = { listen: () => '', connect () { throw new DOMException('the connection is insecure', 'SecurityError') } }
  const pleach = await openPeer({ memory: true, network })
  t.after(() => pleach.close())
  const cause = /the browser refuses to connect: SecurityError: the connection is insecure/
  await pleach.addPeer('ws://127.0.0.1:1')
  while (!(await pleach.status()).addresses[0].lastError) await new Promise(resolve => setImmediate(resolve))
  assert.match((await pleach.status()).addresses[0].lastError, cause)
  const database = await pleach.publicDatabase(crypto.randomUUID())
  await assert.rejects(database.hostAt('ws://127.0.0.1:2', 'token'), { kind: 'Transport', message: cause })
})

test('the error after a used invite begins with that cause', async t => {
  const network = new TestNetwork()
  t.after(() => network.close())
  const [ann, bob, eve] = [await network.open(), await network.open(), await network.open()]
  const database = await ann.privateDatabase('garden')
  await database.createCollection('todos')
  const link = await database.invite({ role: 'write' })
  await (await bob.join(link)).awaitCollection('todos')
  await network.awaitInSync()
  await network.disconnect(eve)
  const refused = await eve.join(link)
  await assert.rejects(async () => refused.collection('todos').find(), { kind: 'NotAMember', message: /\(database.joinFailure\(\)\)/ })
  await network.reconnect(eve)
  while (!/used/.test(await refused.joinFailure())) await new Promise(resolve => setImmediate(resolve))
  const todos = refused.collection('todos')
  for (const call of [() => todos.find(), () => todos.insertOne({})]) {
    await assert.rejects(async () => call(), { kind: 'NotAMember', message: /^The invite was already used(?!.*Members)/ })
  }
})

/** Runs a function with so little stack space left that the engine overflows the stack. */
function withFullStack (work) {
  let framesLeft = 30
  const descend = () => {
    try {
      descend()
    } catch (e) {
      if (framesLeft-- > 0) throw e
      work()
    }
  }
  descend()
}

test('a trap rejects the calls and ends the observations of all tabs', async t => {
  t.mock.method(console, 'error', () => {})
  const { pleach, todos, client, addTab } = await connect(t)
  const other = await addTab()
  const [database] = await other.databases()
  const observed = new Promise(resolve => todos.find().observe(() => {}, resolve))
  const pending = database.awaitCollection('absent')
  const failed = { kind: 'EngineFailed', message: /the engine has failed.*reload the page/ }
  await Promise.all([assert.rejects(pending, failed), assert.rejects(client.call(42), failed)]) // The name must be a string.
  assert.equal((await observed).kind, 'EngineFailed')
  await assert.rejects(pleach.status(), failed)
  await assert.rejects(other.status(), failed)
})

test('a stack overflow in a background task rejects the pending calls, and the peer can be opened again', async t => {
  t.mock.method(console, 'error', () => {})
  const pleach = await open({ memory: true })
  t.after(() => pleach.close())
  const database = await pleach.publicDatabase(crypto.randomUUID())
  const pending = database.awaitCollection('absent')
  const { setImmediate } = globalThis
  const isEngineTask = task => Object.hasOwn(task, 'prototype') // The message channel passes arrow functions.
  t.mock.method(globalThis, 'setImmediate', task => isEngineTask(task) ? setImmediate(withFullStack, task) : setImmediate(task))
  const write = database.collection('todos').insertOne({}).catch(() => {})
  await assert.rejects(pending, { kind: 'EngineFailed', message: /call stack/ })
  await write
  t.mock.restoreAll()
  pleach.close()
  const next = await open({ memory: true })
  t.after(() => next.close())
  assert.deepEqual(await next.databases(), [])
})
