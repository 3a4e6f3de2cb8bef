/** Collects the parts of a backup of one database, or of all databases if `database` is undefined. */
export function backUp (client, database) {
  return new Promise((resolve, reject) => {
    const stop = client.observe('backup', { database }, () => {
      const parts = []
      return ([part]) => {
        if (ArrayBuffer.isView(part)) return parts.push(new Blob([part]))
        stop()
        resolve({ ...part, archive: new Blob(parts, { type: 'application/vnd.ipld.car' }) })
      }
    }, reject, () => false)
  })
}
