// Opens the files of a peer in the origin private file system, and detects when the browser has deleted the files.
import { PleachError } from './error.js'

const RETRY_MILLIS = 50
const TRIES_MAX = 200

/** The errors for a file that another worker has open. WebKit uses the second name. */
const IN_USE = ['NoModificationAllowedError', 'InvalidStateError']

/** The prefix of an empty file whose random name distinguishes a store from a later store in the same folder. */
const ID_PREFIX = 'id-'

export const clearedError = () => new PleachError('Cleared',
  "the browser has deleted this site's data: reload the page or call open() again, and join your databases again")

/** Opens a file, with retries. A terminated worker may release its files slightly after the lock was released. */
async function openFile (folder, name) {
  const file = await folder.getFileHandle(name, { create: true })
  for (let tries = 1; ; tries++) {
    try {
      return await file.createSyncAccessHandle()
    } catch (e) {
      if (!IN_USE.includes(e.name)) throw e
      if (tries === TRIES_MAX) throw new PleachError('InUse', 'another tab has the files open: close the other tabs of this site')
      await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS))
    }
  }
}

async function openRoot () {
  try {
    if (!globalThis.FileSystemFileHandle?.prototype.createSyncAccessHandle) throw new Error('no createSyncAccessHandle')
    return await navigator.storage.getDirectory()
  } catch (e) {
    throw e.name === 'QuotaExceededError' ? e : unavailableError(e)
  }
}

export const unavailableError = cause => new PleachError('Unsupported',
  `the browser gives this page no file storage (${cause.message}): use a window that is not private, allow this site ` +
  'to store data, or call open({ memory: true })')

async function openFolder (name, create) {
  const parent = await (await openRoot()).getDirectoryHandle('pleach', { create })
  return parent.getDirectoryHandle(encodeURIComponent(name), { create })
}

/** Returns the id of the store in a folder, or undefined if the store has no id yet and the disk is full. */
async function readOrCreateId (folder) {
  for await (const name of folder.keys()) if (name.startsWith(ID_PREFIX)) return name
  return folder.getFileHandle(ID_PREFIX + crypto.randomUUID(), { create: true }).then(file => file.name, () => undefined)
}

/**
 * Opens the files of a peer.
 *
 * @param {string[]} names the names of the data files
 * @returns {Promise<{ keys: object, data: object[], storeId?: string, exists: () => Promise<boolean> }>} the files.
 *   `exists` is needed because Chromium lets a worker write to deleted files without an error.
 */
export async function openFiles (name, names) {
  let folder = await openFolder(name, true)
  const keys = await openFile(folder, 'keys')
  const [storeId, ...data] = await Promise.all([readOrCreateId(folder), ...names.map(file => openFile(folder, file))])
  const lookUp = () => folder.getFileHandle(storeId ?? 'keys')
  const lookUpFromRoot = async () => {
    folder = await openFolder(name, false)
    await lookUp()
  }
  const exists = () => lookUp().catch(lookUpFromRoot).then(() => true, e => {
    if (e.name === 'NotFoundError') return false
    throw e
  })
  return { keys, data, storeId, exists }
}
