// A todo list and a shared text whose page is a peer. The data is stored in this browser, and is merged with the edits of
// other peers whenever those peers are reachable.
import { bindNotes } from './notes.js'
import { open } from './pleach/index.js'
import { SavedIndicator } from './saved.js'

const NAMES = ['Alder', 'Birch', 'Cedar', 'Elm', 'Hazel', 'Holly', 'Linden', 'Maple', 'Oak', 'Rowan', 'Willow', 'Yew']

/** The number of the simulated device. Each device has its own peer, whereas the tabs of one device share a peer. */
const DEVICE = Number(new URLSearchParams(location.search).get('device')?.match(/^\d{1,3}$/)?.[0] ?? 1)
const STORE = DEVICE === 1 ? 'list' : `list-${DEVICE}`

const $ = id => document.getElementById(id)

function fail (e) {
  $('error').textContent = e.message
  console.error(e)
}

const saved = new SavedIndicator($('saved'), fail)

/** Returns the list of the invite in the link, otherwise a list that is stored locally, otherwise a new list. */
async function listOf (pleach) {
  const invite = location.hash.slice(1)
  if (invite) {
    const joined = await pleach.join(decodeURIComponent(invite))
    localStorage.setItem(STORE, joined.address)
    return joined
  }
  const known = await pleach.databases()
  return known.find(one => one.address === localStorage.getItem(STORE)) ?? known[0] ?? pleach.publicDatabase('todos')
}

function row (todos, todo) {
  const item = document.createElement('li')
  const done = Object.assign(document.createElement('input'), { type: 'checkbox' })
  const title = Object.assign(document.createElement('textarea'), { rows: 1, maxLength: 500 })
  const field = Object.assign(document.createElement('div'), { className: 'field' })
  const remove = Object.assign(document.createElement('button'), { textContent: '×', title: 'Delete' })
  done.setAttribute('aria-label', 'Done')
  title.setAttribute('aria-label', 'Entry')
  const byId = { _id: todo._id }
  done.onchange = () => saved.track(todos.updateOne(byId, { $set: { done: done.checked } }), done).catch(fail)
  title.onkeydown = e => {
    if (e.key !== 'Enter' || e.isComposing) return
    e.preventDefault()
    title.blur()
  }
  title.oninput = () => {
    field.dataset.value = title.value
    saved.track(todos.updateOne(byId, { $set: { title: title.value } }), title).catch(fail)
  }
  remove.onclick = () => saved.track(todos.deleteOne(byId)).catch(fail)
  field.append(title)
  item.append(done, field, remove)
  const parts = { item, done, title, field, todo: {} }
  title.onblur = () => { // Displays a remote title that has arrived during the editing.
    if (saved.isStored(title)) field.dataset.value = title.value = parts.todo.title ?? ''
  }
  return parts
}

function show (todos, rows, list) {
  const items = list.map(todo => {
    const one = rows.get(todo._id) ?? row(todos, todo)
    rows.set(todo._id, one)
    if (one.todo !== todo) {
      one.todo = todo
      one.done.checked = todo.done === true
      one.item.classList.toggle('done', todo.done === true)
      // Does not overwrite a field that the user is editing.
      if (document.activeElement !== one.title) one.field.dataset.value = one.title.value = todo.title ?? ''
    }
    return one.item
  })
  const listed = new Set(items)
  for (const [id, { item }] of rows) {
    if (listed.has(item)) continue
    rows.delete(id)
    item.remove()
  }
  // The other rows stay in place, because a field loses the focus when its row is inserted again.
  items.forEach((item, i) => {
    if (item !== $('list').children[i]) $('list').insertBefore(item, $('list').children[i] ?? null)
  })
  $('list').hidden = items.length === 0
  $('empty').hidden = items.length > 0
}

/** Returns a random name that persists across reloads. Consecutive devices of one browser have different names. */
function userName () {
  const first = Number(localStorage.getItem('firstName') ?? Math.floor(Math.random() * NAMES.length))
  localStorage.setItem('firstName', first)
  return NAMES[(first + DEVICE) % NAMES.length]
}

function describeState ({ isOnline, peers }, { reason, remedy }, names) {
  if (!isOnline) return 'Offline'
  if (peers.length === 0) return 'Not connected'
  if (reason) return remedy
  return names.length === 0 ? 'Nobody else is here.' : `Connected to ${new Intl.ListFormat('en').format(names)}`
}

/** Displays the connection state. The text names the other pages, and omits the node. */
function bindState (pleach, database, name) {
  let status = { isOnline: true, peers: [] }
  let sync = { reason: null }
  let names = []
  const render = () => {
    const description = describeState(status, sync, names)
    if ($('state').textContent !== description) $('state').textContent = description // screen readers announce each write
  }
  pleach.observeStatus(now => {
    if (now.isOnline !== status.isOnline) $('online').checked = now.isOnline
    status = now
    render()
  }, fail)
  database.observeSyncState(now => {
    sync = now
    render()
  }, fail)
  database.shareValues('users', { name }, others => {
    names = others.filter(({ peer, values }) => peer && NAMES.includes(values.name)).map(({ values }) => values.name).sort()
    render()
  }, fail)
  $('online').onchange = () => pleach.setOnline($('online').checked).catch(e => {
    $('online').checked = status.isOnline
    fail(e)
  })
}

async function copyLink () {
  try {
    await navigator.clipboard.writeText($('invite').textContent)
    $('copied').textContent = 'Copied'
  } catch {
    getSelection().selectAllChildren($('invite'))
    $('copied').textContent = 'The browser denied access to the clipboard. Copy the selected link.'
  }
}

async function bindSharing (database) {
  const hash = location.hash || `#${encodeURIComponent(await database.invite())}`
  const url = location.origin + location.pathname + hash
  $('invite').textContent = url
  $('device').href = `?device=${DEVICE + 1}${hash}`
  $('device').onclick = e => {
    if (window.open($('device').href, '_blank', `width=440,height=820,left=${screen.availWidth - 440}`)) e.preventDefault()
  }
  $('copy').onclick = copyLink
  $('send').hidden = !navigator.share
  $('send').onclick = () => navigator.share({ title: document.title, url }).catch(e => e.name === 'AbortError' || fail(e))
  $('share').onclick = () => {
    $('copied').textContent = ''
    $('sharing').showModal()
  }
  $('share').hidden = false
}

async function start () {
  navigator.serviceWorker?.register('./sw.js')
  const { signals } = await (await fetch('settings.json')).json()
  const pleach = await open({ name: STORE, signals })
  const database = await listOf(pleach)
  const todos = await database.collection('todos')
  const rows = new Map()
  todos.find().sort({ made: 1 }).observe(list => show(todos, rows, list), fail)
  $('add').onsubmit = e => {
    e.preventDefault()
    const title = $('title').value.trim()
    $('title').value = ''
    if (!title) return
    saved.track(todos.insertOne({ title, done: false, made: new Date() })).catch(e => {
      $('title').value ||= title
      fail(e)
    })
  }
  const name = userName()
  $('name').textContent = `· you are ${name}`
  saved.start(database)
  bindNotes(database, { element: $('notes'), toolbar: $('formats'), name, saved, failed: fail })
  bindState(pleach, database, name)
  for (const element of document.querySelectorAll('[inert]')) element.inert = false
  await bindSharing(database)
}

// The link of a restarted demo differs only in its fragment, for which the browser does not load the page again.
addEventListener('hashchange', () => location.reload())
// On a phone, the open instructions would push the list below the first screen.
document.querySelector('details').open = DEVICE === 1 && matchMedia('(min-width: 44rem)').matches
start().catch(fail)
