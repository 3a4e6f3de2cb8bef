// Tests tabs that run different versions of the package: node levels.mjs. The earlier client comes from the Git history.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { test } from 'node:test'
import { LEVEL } from '../../../target/npm/calls.js'
import { Client } from '../../../target/npm/client.js'
import { connect } from './takeover.mjs'

/** The last release of level 1. */
const EARLIER_COMMIT = 'a2c60a867'

async function importEarlierClient () {
  const folder = new URL('../../../target/earlier-client/', import.meta.url)
  mkdirSync(folder, { recursive: true })
  const root = new URL('../../../../', import.meta.url)
  const input = execFileSync('git', ['archive', `${EARLIER_COMMIT}:browser/src/main/npm`], { cwd: root, maxBuffer: Infinity })
  execFileSync('tar', ['-x'], { cwd: folder, input })
  return (await import(new URL('client.js', folder))).Client
}

const EarlierClient = await importEarlierClient()
const RELOAD = { kind: 'Unsupported', message: /newer version of Pleach: reload this tab/ }
const RELOAD_OTHERS = { kind: 'Unsupported', message: /older version of Pleach: reload or close the other tabs/ }

/** The announcement of an engine of level 1. */
const EARLIER_ENGINE = { engine: 'earlier', hasReceipts: true, storeId: 'id' }

/** Returns a monitor that records whether its client has closed, which makes the tab leave the election. */
const newMonitor = () => ({ hasLeft: false, onWaiting () {}, onMessage () {}, onClosed () { this.hasLeft = true } })

test('a starting tab of the earlier release is told to reload, and the other tabs continue', async t => {
  const site = await connect(t)
  const monitor = newMonitor()
  await assert.rejects(new EarlierClient(site.newChannel(), monitor).open(), RELOAD)
  assert.ok(monitor.hasLeft)
  assert.deepEqual(await site.todos.find(), [{ _id: 1, n: 0 }])
})

test('an open tab of the earlier release is told to reload when a new engine takes over', async t => {
  const site = await connect(t)
  const [channel, monitor] = [site.newChannel(), newMonitor()]
  const client = new EarlierClient(channel, monitor)
  channel.onmessage({ data: EARLIER_ENGINE })
  const write = assert.rejects(client.call('preparePrivateDatabase'), RELOAD)
  await site.restart()
  await write
  assert.ok(monitor.hasLeft)
})

test('the engine runs no call of an earlier tab that has missed the refusal', async t => {
  const site = await connect(t)
  site.drops = data => data.failedEngine !== undefined
  const client = new EarlierClient(site.newChannel())
  await client.open()
  const call = assert.rejects(client.call('databases'), RELOAD)
  await site.todos.find() // The engine answers in order, so it has now handled the earlier tab's call.
  await site.restart()
  await call
})

for (const [name, messages, error] of [
  ['older', [EARLIER_ENGINE], RELOAD_OTHERS],
  ['newer', [{ failedEngine: { kind: 'Unsupported' }, level: LEVEL + 1 }, { engine: 'later', level: LEVEL + 1 }], RELOAD]
]) {
  for (const isOpen of [false, true]) {
    test(`${isOpen ? 'an open' : 'a starting'} tab refuses an engine that is ${name}`, async () => {
      const [sent, monitor] = [[], newMonitor()]
      const channel = { postMessage: message => sent.push(message), close () {} }
      const client = new Client(channel, monitor)
      if (isOpen) channel.onmessage({ data: { engine: 'own', level: LEVEL, storeId: 'id' } })
      const pending = isOpen ? client.call('find') : client.open()
      for (const data of messages) channel.onmessage({ data })
      await assert.rejects(pending, error)
      assert.ok(monitor.hasLeft)
      assert.ok(sent.every(message => message.hello || message.engine === 'own'))
    })
  }
}
