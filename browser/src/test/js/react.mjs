// Tests the React hooks with changing queries and texts, in a simulated DOM: node react.mjs.
import './rich-text/environment.js'
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { StrictMode, createElement, useLayoutEffect } from 'react'
import { flushSync } from 'react-dom'
import { createRoot } from 'react-dom/client'
import { Uuid, open } from '../../../target/npm/node.js'

const { useFind, useTextInput } = await import('pleach/react')

const OPTIONS = { timeout: 30_000 }

const pleach = await open({ memory: true })
const database = await pleach.publicDatabase('hooks')
after(() => pleach.close())

/** Waits until a condition is true. The timeout of the test ends the wait. */
async function until (t, condition) {
  while (!condition()) await setImmediate(undefined, { signal: t.signal })
}

/** Returns a function that renders `useFind` with the query of a function, and the results and errors of all renders. */
function mount (t, options) {
  const results = []
  const errors = []
  const root = createRoot(document.createElement('div'), { onUncaughtError: error => errors.push(error) })
  t.after(() => root.unmount())
  function List ({ query }) { results.push(useFind(query(), options)) }
  const render = query => flushSync(() => root.render(createElement(StrictMode, null, createElement(List, { query }))))
  return { render, results, errors }
}

const idsOf = documents => documents?.map(({ _id }) => _id).join()

for (const keepPrevious of [true, false]) {
  test(`a query with the current time stops rendering, with keepPrevious ${keepPrevious}`, OPTIONS, async t => {
    const tasks = database.collection(`tasks-${keepPrevious}`)
    await tasks.insertMany([{ _id: 'a', due: new Date(0) }, { _id: 'future', due: new Date('2999-01-01') }])
    t.mock.timers.enable({ apis: ['Date'], now: Date.now() })
    const { render, results, errors } = mount(t, { keepPrevious })
    render(() => {
      t.mock.timers.tick(5)
      return tasks.find({ due: { $lt: new Date() } })
    })
    for (const expected of ['a', 'a,b']) {
      await until(t, () => idsOf(results.at(-1)) === expected)
      const count = results.length
      for (let i = 0; i < 10; i++) await tasks.countDocuments() // An observation that has started would answer meanwhile.
      assert.equal(results.length, count)
      await tasks.replaceOne({ _id: 'b' }, { due: new Date(0) }, { upsert: true })
    }
    const fromFirstResult = results.slice(results.findIndex(Boolean))
    assert.deepEqual([new Set(fromFirstResult.map(result => result?.[0])).size, errors], [1, []])
  })
}

test('a query whose result can never be returned is refused', OPTIONS, async t => {
  const { render, errors } = mount(t)
  render(() => database.collection('drafts').find({ _id: crypto.randomUUID() }))
  await until(t, () => errors.length > 0)
  assert.match(errors[0].message, /changes in each render.*useState/)
})

test('the previous result is returned only for the same ids', OPTIONS, async t => {
  const notes = database.collection('notes')
  const uuid = new Uuid(crypto.randomUUID())
  await notes.insertMany([{ _id: 'a', day: new Date(0) }, { _id: 'b', day: new Date(86_400_000) }, { _id: uuid }])
  for (const [first, second, expected, options] of [
    [{ _id: 'a' }, { _id: 'b' }, [undefined, 'b']],
    [{ _id: uuid }, { _id: 'b' }, [undefined, 'b']],
    [{}, { _id: 'b' }, [undefined, 'b']],
    [{ _id: { $in: ['a'] } }, { _id: { $in: ['b'] } }, [undefined, 'b']],
    [{ $and: [{ _id: { $eq: 'a' } }] }, { $and: [{ _id: { $eq: 'b' } }] }, [undefined, 'b']],
    [{ _id: { $lt: 'b' } }, { _id: { $gte: 'b' } }, ['a', 'b']],
    [{ day: new Date(0) }, { day: new Date(86_400_000) }, ['a', 'b']],
    [{ day: new Date(0) }, { day: new Date(86_400_000) }, [undefined, 'b'], { keepPrevious: false }]
  ]) {
    const { render, results } = mount(t, options)
    render(() => notes.find(first))
    await until(t, () => results.at(-1))
    results.length = 0
    render(() => notes.find(second))
    await until(t, () => idsOf(results.at(-1)) === 'b')
    assert.deepEqual([...new Set(results.map(idsOf))], expected, JSON.stringify(second))
  }
})

test('a query that its program changes many times is not refused', OPTIONS, async t => {
  const pages = database.collection('pages')
  const ids = Array.from({ length: 30 }, (_, i) => i)
  await pages.insertMany(ids.map(_id => ({ _id })))
  const { render, results, errors } = mount(t, { keepPrevious: false })
  for (const _id of ids) render(() => pages.find({ _id }))
  for (const _id of ids) {
    render(() => pages.find({ _id }))
    await until(t, () => errors.length > 0 || results.at(-1)?.[0]._id === _id)
  }
  assert.deepEqual(errors, [])
})

test('an input does not display the text of the previous id after a render', OPTIONS, async t => {
  const titles = database.collection('titles')
  await titles.insertMany([{ _id: 'a', title: 'first' }, { _id: 'b', title: 'second' }])
  const container = document.createElement('div')
  const values = []
  const Input = ({ id }) => createElement('input', { ref: useTextInput(titles.text(id, 'title')) })
  function Form ({ id }) {
    useLayoutEffect(() => { values.push(container.firstChild.value) })
    return createElement(Input, { id })
  }
  const root = createRoot(container)
  t.after(() => root.unmount())
  for (const [id, title] of [['a', 'first'], ['b', 'second']]) {
    root.render(createElement(Form, { id }))
    await until(t, () => container.firstChild?.value === title)
  }
  assert.deepEqual(values, ['', ''])
})
