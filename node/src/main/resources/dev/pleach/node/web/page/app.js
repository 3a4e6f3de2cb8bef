// A todo list whose page is a peer. The list is stored in this browser, and is merged with the edits of
// other peers whenever those peers are reachable.
import { open } from './pleach/index.js'

const STATUS_MILLIS = 1000
const $ = id => document.getElementById(id)

function fail (e) {
  $('error').textContent = e.message
  console.error(e)
}

/** Returns the list of the invite in the link, otherwise a list that is stored locally, otherwise a new list. */
async function listOf (pleach) {
  const invite = location.hash.slice(1)
  if (invite) {
    const joined = await pleach.join(decodeURIComponent(invite))
    localStorage.setItem('list', joined.address)
    return joined
  }
  const known = await pleach.databases()
  return known.find(one => one.address === localStorage.getItem('list')) ?? known[0] ?? pleach.createDatabase()
}

function row (todos, todo) {
  const item = document.createElement('li')
  const done = Object.assign(document.createElement('input'), { type: 'checkbox' })
  const title = Object.assign(document.createElement('input'), { type: 'text', maxLength: 500 })
  const remove = Object.assign(document.createElement('button'), { textContent: '×', title: 'Delete' })
  done.setAttribute('aria-label', 'Done')
  title.setAttribute('aria-label', 'Entry')
  const byId = { _id: todo._id }
  done.onchange = () => todos.updateOne(byId, { $set: { done: done.checked } }).catch(fail)
  title.onchange = () => todos.updateOne(byId, { $set: { title: title.value } }).catch(fail)
  title.onkeydown = e => { if (e.key === 'Enter') title.blur() }
  remove.onclick = () => todos.deleteOne(byId).catch(fail)
  item.append(done, title, remove)
  return { item, done, title, todo: {} }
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
      if (document.activeElement !== one.title) one.title.value = todo.title ?? ''
    }
    return one.item
  })
  if (items.length !== $('list').children.length || items.some((item, i) => item !== $('list').children[i])) {
    $('list').replaceChildren(...items)
  }
  $('list').hidden = items.length === 0
  $('empty').hidden = items.length > 0
}

async function showState (pleach) {
  const { peers } = await pleach.status()
  $('state').textContent = peers.length === 0 ? 'kept here' : peers.length === 1 ? 'with one other' : `with ${peers.length} others`
  $('state').classList.toggle('good', peers.length > 0)
}

async function start () {
  navigator.serviceWorker?.register('./sw.js')
  const { signals } = await (await fetch('settings.json')).json()
  const pleach = await open({ name: 'list', signals })
  const database = await listOf(pleach)
  const todos = await database.collection('todos')
  const rows = new Map()
  todos.find().sort({ made: 1 }).observe(list => show(todos, rows, list), fail)
  $('add').onsubmit = e => {
    e.preventDefault()
    const title = $('title').value.trim()
    $('title').value = ''
    if (!title) return
    todos.insertOne({ title, done: false, made: new Date() }).catch(e => {
      $('title').value ||= title
      fail(e)
    })
  }
  $('share').hidden = false
  $('share').onclick = async () => {
    const link = `${location.origin}${location.pathname}#${encodeURIComponent(await database.invite())}`
    $('invite').textContent = link
    if (navigator.share) navigator.share({ title: 'Shared list', url: link }).catch(() => $('sharing').showModal())
    else $('sharing').showModal()
  }
  setInterval(() => showState(pleach).catch(fail), STATUS_MILLIS)
}

start().catch(fail)
