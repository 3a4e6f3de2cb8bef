// Provides the result of a query to a component, for React 18 and later.
import { useMemo, useSyncExternalStore } from 'react'

function storeOf (find) {
  let state = {}
  return {
    subscribe (changed) {
      const update = now => {
        state = now
        changed()
      }
      return find.observe(result => update({ result }), error => update({ error }))
    },
    get () {
      if (state.error) throw state.error
      return state.result
    }
  }
}

const NONE = { subscribe: () => () => {}, get: () => undefined }

/**
 * Returns the documents of a query, and re-renders the component when they change. Returns undefined until the first
 * result arrives. An unchanged document is the same object as before. Equal queries reuse the observation, so the query
 * may be written inline. Null and undefined observe nothing.
 */
export function useFind (find) {
  const store = useMemo(() => find ? storeOf(find) : NONE, [find && String(find)])
  return useSyncExternalStore(store.subscribe, store.get, NONE.get)
}
