// Opens or creates a named private database. docs/design/0052-opening-a-database.md of Pleach explains the steps.
import { unlessAborted } from './locks.js'
import { FLAG, FUNCTION, TEXT, optionsOf } from './options.js'

const OPTIONS = { memberName: TEXT, keyPerCollection: FLAG, onRecoveryLink: FUNCTION }

/** Returns the engine's description of the database. */
export async function openOrCreate (client, name, given) {
  const { onRecoveryLink, ...settings } = optionsOf('privateDatabase', given, OPTIONS)
  const open = () => client.call('openPrivateDatabase', { name })

  /** Returns null if the prepared database has become outdated. */
  async function create (signal) {
    if (!onRecoveryLink) return client.call('privateDatabase', { ...settings, name })
    const token = client.name()
    const prepared = await unlessAborted(signal, () => client.call('preparePrivateDatabase', { ...settings, name, token }))
    if (!prepared) return open()
    const { link, ...draft } = prepared
    await unlessAborted(signal, () => onRecoveryLink(link))
    return client.call('storePrivateDatabase', { ...draft, name, token })
  }

  return await open() ?? client.locks.run(name, async signal => {
    let database
    while (!database) database = await create(signal)
    return database
  })
}
