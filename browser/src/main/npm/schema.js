// Sets schemas and observes their versions. All tabs share the schema of a collection, but may run different versions of
// an application, so each tab remembers the versions that the tab has set.
import { describe, invalid, isBeforeCollection } from './error.js'

const versionsByClient = new WeakMap()
const keyOf = ({ database, collection }) => `${database} ${collection}`

function versionsOf (client) {
  if (!versionsByClient.has(client)) versionsByClient.set(client, new Map())
  return versionsByClient.get(client)
}

export async function setSchema (client, place, schema) {
  const versions = versionsOf(client)
  const previous = versions.get(keyOf(place))
  const version = schema.version ?? 0
  versions.set(keyOf(place), version) // the event for this version may arrive before the result of the call
  try {
    return await client.call('setSchema', { schema, ...place })
  } catch (e) {
    if (Object.is(versions.get(keyOf(place)), version)) versions.set(keyOf(place), previous)
    throw e
  }
}

export function watchNewerSchema (client, place, next, failed) {
  if (typeof next !== 'function') throw invalid(`watchNewerSchema takes a function, got ${describe(next)}`)
  let reported = 0
  const listen = () => ([newest, deviceVersion]) => {
    if (newest <= reported || newest <= (versionsOf(client).get(keyOf(place)) ?? deviceVersion)) return
    reported = newest
    next(newest)
  }
  return client.observe('observeSchemaVersions', place, listen, failed, isBeforeCollection)
}
