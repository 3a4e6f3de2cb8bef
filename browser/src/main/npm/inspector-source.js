// Answers the requests of the node's web page from the engine of this page. The node's class PageApi defines the answers.
import { filterOf } from './conditions.js'
import { Database } from './database.js'
import { invalid } from './error.js'
import { describeAttachments, describeChanges, formatIndented, formatValue, toTable } from './inspector-format.js'
import { read, write } from './values.js'

const PAGE_DOCUMENTS = 100
const SEARCH_BATCH_DOCUMENTS = 500
const FOUND_DATABASES_MAX = 20
const COUNTED_COLLECTIONS_MAX = 200
const COMMITS_MAX = 200
const ATTACHMENTS_MAX = 50

/** Describing the changes of one commit replays the whole history, so a longer history describes fewer commits. */
const REPLAYED_COMMITS_MAX = 2000

/** The kinds of errors that the page shows beside the filter. */
const QUERY_ERRORS = ['InvalidArgument', 'InvalidQuery', 'InvalidJson', 'InvalidDocument', 'QueryMemory']

const currentDevices = member => member.devices.filter(device => !device.isRemoved)

function parseFilter (text) {
  try {
    return filterOf(read(text || '{}'))
  } catch (e) {
    throw invalid(`the filter is invalid: ${e.message}`)
  }
}

/** Returns the matches of a text search, up to the first match after the requested page. */
async function search (call, query, sought, skip) {
  const matches = []
  const texts = [sought, JSON.stringify(sought).slice(1, -1)].map(text => text.toLowerCase()) // JSON escapes quotes.
  const containsText = json => texts.some(text => json.includes(text))
  for (let scanned = 0; matches.length <= skip + PAGE_DOCUMENTS; scanned += SEARCH_BATCH_DOCUMENTS) {
    const batch = await call('find', { ...query, skip: scanned, limit: SEARCH_BATCH_DOCUMENTS })
    matches.push(...batch.filter(document => containsText(formatIndented(document).toLowerCase())))
    if (batch.length < SEARCH_BATCH_DOCUMENTS) break
  }
  return matches.slice(skip)
}

/** Returns the rows of the history graph, oldest first. A change is the difference from the version at the parents. */
async function describeCommits (call, id, revisions, ownAuthor) {
  const versions = new Map([['', null]])
  const versionAt = async commits => {
    if (!versions.has(commits.join())) versions.set(commits.join(), await call('at', { id, commits }))
    return versions.get(commits.join())
  }
  const counts = new Map()
  const rows = revisions.map(({ commit, author, member, parents, time }) => {
    const seq = (counts.get(author) ?? 0) + 1
    counts.set(author, seq)
    return { commit, author, member, parents, time, seq, firstSeq: seq, isOurs: author === ownAuthor }
  }).slice(-COMMITS_MAX)
  for (const row of rows.toReversed().slice(0, Math.floor(REPLAYED_COMMITS_MAX / revisions.length))) {
    row.changes = describeChanges(await versionAt(row.parents), await versionAt([row.commit]))
  }
  return rows
}

export class InspectorSource {
  isMinimized = false
  #client
  #onClosed
  #handlers = {
    'page/status': () => this.#status(),
    'page/databases': request => this.#findDatabases(request),
    'page/members': request => this.#members(request),
    'page/devices': request => this.#devices(request),
    'page/documents': request => this.#documents(request),
    'page/history': request => this.#history(request),
    'page/at': request => this.#at(request),
    'page/diagnose': () => this.#client.call('diagnose')
  }

  /** @param {() => void} onClosed is called when a request finds that the peer is closed */
  constructor (client, onClosed) {
    this.#client = client
    this.#onClosed = onClosed
  }

  /** True while the page should not poll. After the peer is closed, one more request closes the panel. */
  get isPaused () { return this.isMinimized && !this.#client.isClosed }

  /** Answers a request. The error for an invalid query has `isInvalidRequest`. */
  async ask (path, request) {
    try {
      if (!Object.hasOwn(this.#handlers, path)) throw new Error(`The inspector does not support the request '${path}'.`)
      return await this.#handlers[path](request)
    } catch (e) {
      if (this.#client.isClosed) this.#onClosed()
      throw Object.assign(new Error(e.message), { isInvalidRequest: QUERY_ERRORS.includes(e.kind) })
    }
  }

  /** Returns the engine's state, and the database that has a key. */
  async #lookUp (key) {
    const state = await this.#client.call('inspect')
    const found = state.databases.find(one => one.key === key)
    if (!found) throw new Error('This device does not have the database.')
    return { ...state, database: new Database(this.#client, found) }
  }

  /** Returns a function that makes calls on a collection. An ordinary call would create or download a missing collection. */
  #callsOn ({ address }, collection) {
    return (call, args) => this.#client.call(call, { ...args, database: address, collection, isLocalOnly: true })
  }

  async #status () {
    const { peer, addresses } = await this.#client.call('status')
    const { author, peers, databases } = await this.#client.call('inspect')
    return {
      embedded: true,
      readOnly: true,
      peerId: peer,
      author,
      peers,
      databaseCount: databases.length,
      databases: await this.#describeDatabases(databases),
      replicators: addresses.map(({ address, isConnected, lastError }) => ({ address, connected: isConnected, lastError, collections: [] })),
      damaged: [],
      pools: []
    }
  }

  async #findDatabases ({ sought }) {
    const text = sought.toLowerCase()
    const { databases } = await this.#client.call('inspect')
    const nameOf = database => database.name.toLowerCase()
    const found = databases.filter(one => one.key.startsWith(text) || nameOf(one).includes(text))
      .sort((a, b) => nameOf(b).startsWith(text) - nameOf(a).startsWith(text) || nameOf(a).localeCompare(nameOf(b)))
    return { total: found.length, databases: await this.#describeDatabases(found.slice(0, FOUND_DATABASES_MAX)) }
  }

  /** Makes one call at a time, so that the calls of the application do not wait long. */
  async #describeDatabases (databases) {
    const described = []
    let remainingCounts = COUNTED_COLLECTIONS_MAX
    for (const one of databases) {
      const database = new Database(this.#client, one)
      const collections = []
      for (const { name, state } of one.localCollections) {
        // The view of the collection reports a failure.
        const documents = remainingCounts-- > 0 ? await this.#callsOn(database, name)('count').catch(() => null) : null
        collections.push({ name, state, documents })
      }
      const state = await database.syncState()
      described.push({
        key: one.key,
        databaseName: one.name || undefined,
        collections,
        syncedCollections: one.syncedCollections,
        syncState: { ...state, saved: state.isSaved, complete: state.isComplete, current: state.isCurrent },
        ...database.isPrivate && await this.#describeMembership(database)
      })
    }
    return described
  }

  async #describeMembership (database) {
    const members = await database.members()
    const role = members.find(member => currentDevices(member).some(device => device.isThis))?.role
    const names = members.filter(member => member.name).flatMap(member => currentDevices(member).map(device => [device.peer, member.name]))
    const waiting = role ? undefined : await database.joinFailure() ?? 'this device has no role'
    return { closed: true, role, waiting, memberNames: Object.fromEntries(names) }
  }

  async #currentMembers (database) {
    return database.isPrivate ? (await database.members()).filter(member => member.role) : []
  }

  async #members (request) {
    const members = await this.#currentMembers((await this.#lookUp(request.database)).database)
    return { members: members.map(member => ({ ...member, devices: currentDevices(member).length, invited: member.isInvited, self: member.isSelf })) }
  }

  /** The engine does not report which peers have a public database, so such a database has no list of devices. */
  async #devices (request) {
    const { database, peers } = await this.#lookUp(request.database)
    if (!database.isPrivate) return {}
    const devices = (await this.#currentMembers(database)).flatMap(member => currentDevices(member)
      .filter(device => !device.isThis)
      .map(({ peer, name }) => ({ peer, name, member: member.name, connected: peers.some(one => one.peer === peer) })))
    return { devices }
  }

  async #documents ({ database, collection, filter, sort, sought, skip }) {
    const call = this.#callsOn((await this.#lookUp(database)).database, collection)
    const unlimited = { filter: parseFilter(filter), sort: sort || undefined }
    const query = sought ? unlimited : { ...unlimited, skip, limit: PAGE_DOCUMENTS + 1 }
    const found = sought ? await search(call, query, sought, skip) : await call('find', query)
    const documents = found.slice(0, PAGE_DOCUMENTS)
    const conflicts = await call('conflicts', { filter: { _id: { $in: documents.map(document => document._id) } } })
    return {
      ...toTable(documents, conflicts),
      total: await call('count'),
      more: found.length > PAGE_DOCUMENTS,
      plan: filter || sort ? await call('explain', query) : undefined
    }
  }

  /** Omits the commits if the state of the document has not changed since the page's last request. */
  async #history (request) {
    const { database, author } = await this.#lookUp(request.database)
    const call = this.#callsOn(database, request.collection)
    const id = read(request.id)
    const revisions = await call('history', { id })
    const [document] = await call('find', { filter: { _id: { $eq: id } } })
    const parents = new Set(revisions.flatMap(revision => revision.parents))
    const heads = revisions.filter(revision => !parents.has(revision.commit))
    const text = formatIndented(document)
    // A purge, a revocation or the end of a wait changes a document without changing its heads.
    const state = write([heads, text, revisions.filter(revision => revision.isPurged || !revision.counts).length])
    if (state === request.state) return { state }
    const conflicts = await call('conflicts', { filter: { _id: { $eq: id } } })
    return {
      state,
      document: text,
      branches: heads.length,
      older: Math.max(0, revisions.length - COMMITS_MAX),
      commits: await describeCommits(call, id, revisions, author),
      attachments: describeAttachments(document, ATTACHMENTS_MAX),
      conflicts: conflicts.map(({ path, values }) => ({ path, values: values.map(formatValue) }))
    }
  }

  async #at ({ database, collection, id, commit }) {
    const call = this.#callsOn((await this.#lookUp(database)).database, collection)
    return { document: formatIndented(await call('at', { id: read(id), commits: [commit] })) }
  }
}
