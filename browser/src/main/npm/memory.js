// Stores the files of a peer in memory, for `open({ memory: true })`.

/** A file with the methods of a FileSystemSyncAccessHandle. */
class MemoryFile {
  #bytes = new Int8Array(0)
  #size = 0

  getSize () { return this.#size }

  read (into, { at }) {
    const part = this.#bytes.subarray(at, Math.min(at + into.length, this.#size))
    into.set(part)
    return part.length
  }

  write (from, { at }) {
    if (at + from.length > this.#size) this.truncate(at + from.length)
    this.#bytes.set(from, at)
    return from.length
  }

  truncate (size) {
    if (size > this.#bytes.length) {
      const larger = new Int8Array(Math.max(size, 2 * this.#bytes.length))
      larger.set(this.#bytes)
      this.#bytes = larger
    }
    this.#bytes.fill(0, size, this.#size)
    this.#size = size
  }

  flush () {}

  close () {
    this.#bytes = new Int8Array(0)
    this.#size = 0
  }
}

/** Creates the key file, and one data file for each name. */
export const memoryFiles = names => ({ keys: new MemoryFile(), data: names.map(() => new MemoryFile()) })
