// Displays where the edits of this page are stored. The sync state alone is not enough, because the sync state omits the
// edits that the page has not yet written, and its events arrive about 100 ms late.

export class SavedIndicator {
  #element
  #failed
  #database
  #version = 0
  /** Maps each element that displays an unwritten edit to the latest write of the element. */
  #unwritten = new Map()
  /** The elements whose latest write has failed. */
  #failures = new Set()

  constructor (element, failed) {
    this.#element = element
    this.#failed = failed
  }

  start (database) {
    this.#database = database
    database.observeSyncState(() => this.#update(), e => this.#reportFailure(e))
    addEventListener('beforeunload', e => {
      if (this.#unwritten.size > 0) e.preventDefault()
    })
  }

  isStored (source) { return !this.#unwritten.has(source) }

  /** Records whether this device has stored the edits that an element displays. */
  setStored (source, isStored, write) {
    this.#failures.delete(source)
    if (isStored) this.#unwritten.delete(source)
    else this.#unwritten.set(source, write)
    this.#update()
  }

  /** Records a failure, if the element still displays an unwritten edit. */
  setFailed (source) {
    if (!this.isStored(source)) this.#failures.add(source)
    this.#update()
  }

  /** Waits for a write. `source` is the element, if any, that already displays the edit. */
  async track (write, source = write) {
    this.setStored(source, false, write)
    const [{ status }] = await Promise.allSettled([write])
    if (this.#unwritten.get(source) !== write) return write
    if (status === 'rejected' && source !== write) this.setFailed(source)
    else this.setStored(source, true)
    return write
  }

  #update () {
    const version = ++this.#version
    const deleted = [...this.#failures].find(source => !source.isConnected)
    if (deleted) return this.setStored(deleted, true)
    if (this.#failures.size > 0) return this.#display('Not saved', 'An edit could not be stored. Edit again to retry.')
    if (this.#unwritten.size > 0) return this.#display('Saving…', 'Some edits are not stored yet.')
    this.#database.syncState().then(({ isSaved, reason }) => {
      if (version !== this.#version) return
      if (isSaved) this.#display('All saved', 'All edits are saved on another device.', true)
      else this.#display(reason ? 'Saved only on this device' : 'Saving…', 'Some edits are only on this device.')
    }, e => this.#reportFailure(e))
  }

  #reportFailure (error) {
    this.#display('Storage unavailable', error.message)
    this.#failed(error)
  }

  #display (textContent, title, isGood = false) {
    Object.assign(this.#element, { textContent, title })
    this.#element.classList.toggle('good', isGood)
  }
}
