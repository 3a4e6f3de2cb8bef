// Tests the React provider and hooks under StrictMode.
import { PleachProvider, useDatabase, useFind, usePleach, useTextInput } from 'pleach/react.js'
import { StrictMode } from 'react'
import { flushSync } from 'react-dom'
import { createRoot, hydrateRoot } from 'react-dom/client'
import { renderToString } from 'react-dom/server'
import { addElement, assertEqual, awaitEqual, cleanups, typeInto } from './support.js'

const pageText = () => document.body.textContent

function createRenderer (options) {
  const root = createRoot(addElement('div'), options)
  cleanups.push(() => root.unmount())
  return element => flushSync(() => root.render(<StrictMode>{element}</StrictMode>))
}

/** Returns an `open` function that records when its peer is opened and closed. */
const recordingOpen = (events, name, ready) => async () => {
  events.push(`open ${name}`)
  await ready
  return { name, close: () => events.push(`close ${name}`) }
}

const PeerName = () => usePleach().name

export const tests = {
  async provider_serverRenderingAndHydration_opensOnePeer () {
    const events = []
    const app = <StrictMode><PleachProvider open={recordingOpen(events, 'a')} fallback='wait'><PeerName /></PleachProvider></StrictMode>
    const container = addElement('div')
    container.innerHTML = renderToString(app)
    assertEqual([pageText(), events], ['wait', []])
    const root = hydrateRoot(container, app)
    await awaitEqual(pageText, 'a')
    root.unmount()
    await awaitEqual(() => events, ['open a', 'close a'])
  },

  async provider_keyChangesWhileOpening_closesFirstPeerFirst () {
    const events = []
    const { promise, resolve } = Promise.withResolvers()
    const render = createRenderer()
    const show = name => render(<PleachProvider key={name} open={recordingOpen(events, name, promise)}><PeerName /></PleachProvider>)
    show('a')
    await awaitEqual(() => events, ['open a'])
    show('a')
    show('b')
    resolve()
    await awaitEqual(pageText, 'b')
    assertEqual(events, ['open a', 'close a', 'open b'])
  },

  async provider_failingOrMissing_throws () {
    const errors = []
    const events = []
    const render = createRenderer({ onUncaughtError: e => errors.push(e.kind ?? e.message) })
    render(<PeerName />)
    render(<PleachProvider open={recordingOpen(events, 'a')} database={() => Promise.reject(new Error('bad link'))} />)
    await awaitEqual(() => [errors, events], [['InvalidState', 'bad link'], ['open a', 'close a']])
  },

  async provider_unmountedDuringTyping_storesEdits ({ open, databases: [database], texts: [text], id }) {
    const Input = () => <input ref={useTextInput(useDatabase().collection('todos').text(id, 'text'))} />
    await text.insert(0, 'd')
    const render = createRenderer()
    render(<PleachProvider open={open} database={pleach => pleach.join(database.address)}><Input /></PleachProvider>)
    await awaitEqual(() => document.querySelector('input')?.value, 'd')
    for (const character of 'abc') typeInto(document.querySelector('input'), character)
    render(null)
    await awaitEqual(() => text.read(), 'abcd')
  },

  async useFind_queryChanges_keepsOnlyResultsOfSameCollection ({ databases: [database] }) {
    const [trees, birds] = ['trees', 'birds'].map(name => database.collection(name))
    await trees.insertMany([{ _id: 'elm' }, { _id: 'oak' }])
    await birds.insertOne({ _id: 'owl' })
    const render = createRenderer()
    const rendered = new Set()
    function List ({ find, options }) {
      const ids = useFind(find, options)?.map(({ _id }) => _id).join() ?? 'none'
      rendered.add(ids)
      return ids
    }
    async function check (find, expected, options) {
      rendered.clear()
      render(<List find={find} options={options} />)
      await awaitEqual(pageText, expected.at(-1))
      assertEqual([...rendered], expected)
    }
    await check(trees.find({ _id: 'elm' }), ['none', 'elm'])
    await check(trees.find({ _id: 'oak' }), ['none', 'oak'])
    await check(trees.find(), ['none', 'elm,oak'])
    await check(trees.find().limit(1), ['elm,oak', 'elm'])
    await check(birds.find(), ['none', 'owl'])
    await check(birds.find().project({ _id: 1 }), ['none', 'owl'])
    await check(null, ['none'])
    await check(trees.find({ _id: 'elm' }), ['none', 'elm'], { keepPrevious: false })
    await check(trees.find({ _id: 'oak' }), ['none', 'oak'], { keepPrevious: false })
  },

  async useTextInput_formAction_keepsTextAndCaret ({ databases: [database], id }) {
    const render = createRenderer()
    for (const Tag of ['input', 'textarea']) {
      const text = database.collection('todos').text(id, Tag)
      await text.insert(0, 'keep this')
      const Form = () => <form action={async () => {}}><Tag ref={useTextInput(text)} /><input /></form>
      render(<Form />)
      const [bound, unbound] = document.querySelector('form').elements
      await awaitEqual(() => bound.value, 'keep this')
      bound.setSelectionRange(4, 4)
      unbound.value = 'sent'
      bound.form.requestSubmit()
      await awaitEqual(() => unbound.value, '')
      render(<Form />)
      assertEqual(bound.value, 'keep this')
      typeInto(bound, '!')
      await awaitEqual(() => text.read(), 'keep! this')
    }
  },

  async useTextInput_cursorNameChangesDuringTyping_keepsOrder ({ texts: [text], databases: [database] }) {
    await text.insert(0, '[]')
    const Input = ({ name }) => <input ref={useTextInput(text, { cursors: { database, name } })} />
    const render = createRenderer()
    render(<Input />)
    const input = document.querySelector('input')
    await awaitEqual(() => input.value, '[]')
    input.setSelectionRange(1, 1)
    for (const character of 'abc') {
      typeInto(input, character)
      render(<Input name={character} />)
    }
    await awaitEqual(() => text.read(), '[abc]')
  },

  async useTextInput_rerendered_keepsCaretAndFollowsPath ({ databases: [database], id }) {
    const todos = database.collection('todos')
    await todos.insertOne({ _id: id, title: 'd1', notes: 'other' })
    const Input = ({ path }) => <input ref={useTextInput(todos.text(id, path), { cursors: { database } })} />
    const render = createRenderer()
    render(<Input path='title' />)
    const input = document.querySelector('input')
    await awaitEqual(() => input.value, 'd1')
    input.setSelectionRange(0, 0)
    for (const character of 'hello ') {
      typeInto(input, character)
      await todos.findOne({ _id: id })
      render(<Input path='title' />)
    }
    render(<Input path='notes' />)
    await awaitEqual(async () => [input.value, await todos.text(id, 'title').read()], ['other', 'hello d1'])
  }
}
