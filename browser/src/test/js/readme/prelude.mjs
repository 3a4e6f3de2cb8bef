// Replaces the module 'pleach' while an example of the README runs, so that no example opens a file or a socket.
import { TestNetwork } from 'pleach/testing'

export * from 'pleach'

export const network = new TestNetwork()
export const open = options => network.open({ ...options, folder: undefined })

/** Defines the variables of prelude.d.ts, and returns an invite to the database. */
export async function defineVariables () {
  const pleach = await open()
  const database = await pleach.publicDatabase(crypto.randomUUID())
  const todos = database.collection('todos')
  await todos.insertOne({ _id: 'hedge', title: 'water the hedge', notes: 'The hedge needs water twice a week.' })
  await database.collection('orders').insertMany([{ _id: 'oslo', region: 'north' }, { _id: 'rome', region: 'south' }])
  let savedLink
  const showUntilSaved = async link => { savedLink = link }
  Object.assign(globalThis, { pleach, database, todos, showUntilSaved, askForLink: async () => savedLink })
  return database.invite()
}
