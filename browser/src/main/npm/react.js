'use client'
// A provider and hooks for React 18 and later. See react.d.ts.
import { createContext, createElement, useContext, useEffect, useMemo, useRef, useState, useSyncExternalStore } from 'react'
import { awaitBindings } from './binding.js'
import { PleachError, describe, invalid, reportFailure } from './error.js'
import { bindInput } from './input.js'
import { FLAG, optionsOf } from './options.js'

const PleachContext = createContext(null)

/** Resolves when the peers of unmounted providers are closed. A new provider may need the same files. */
let closing = Promise.resolve()

/** Opens a peer, and reports the result to `setState`. Returns a function that closes the peer. */
function openPeer (open, openDatabase, setState) {
  let isClosed = false
  const opening = closing.then(() => open())
  opening
    .then(async pleach => isClosed ? null : { pleach, database: await openDatabase?.(pleach) })
    .catch(error => ({ error }))
    .then(state => isClosed || setState(state))
  return () => {
    isClosed = true
    setState(null)
    const closed = opening.then(pleach => awaitBindings().then(() => pleach.close()), () => {}).catch(reportFailure)
    closing = closing.then(() => closed)
  }
}

export function PleachProvider ({ open, database, fallback = null, children }) {
  const [state, setState] = useState(null)
  const lifecycle = useRef({ isMounted: false, close: null }).current
  useEffect(() => {
    // StrictMode and hot reload clean up an effect and run the effect again at once. The microtask sees only the result.
    const setMounted = isMounted => {
      lifecycle.isMounted = isMounted
      queueMicrotask(() => {
        if (lifecycle.isMounted) lifecycle.close ??= openPeer(open, database, setState)
        else {
          lifecycle.close?.()
          lifecycle.close = null
        }
      })
    }
    setMounted(true)
    return () => setMounted(false)
  }, [])
  if (typeof open !== 'function') throw invalid(`PleachProvider needs a function, as in open={() => open()}; got ${describe(open)}`)
  if (state && 'error' in state) throw state.error
  return state ? createElement(PleachContext.Provider, { value: state }, children) : fallback
}

export function usePleach () {
  const pleach = useContext(PleachContext)?.pleach
  if (!pleach) throw new PleachError('InvalidState', 'usePleach found no peer: render the component inside <PleachProvider open={open}>')
  return pleach
}

export function useDatabase () {
  const database = useContext(PleachContext)?.database
  if (!database) {
    throw new PleachError('InvalidState', 'useDatabase found no database: render the component inside a PleachProvider with database={pleach => pleach.join(link)}')
  }
  return database
}

/** @param {{ result?: object[] }} cache the last result of this query or of a previous query */
function storeOf (find, cache) {
  let failure
  return {
    subscribe: changed => find.observe(result => {
      cache.result = result
      changed()
    }, error => {
      failure = error
      changed()
    }),
    get () {
      if (failure) throw failure
      return cache.result
    }
  }
}

const NONE = { subscribe: () => () => {}, get: () => undefined }

/** Returns a string that is equal for queries which return the same fields of the same collection. */
function sourceOf (query) {
  const { database, collection, projection } = JSON.parse(query)
  return JSON.stringify([database, collection, projection])
}

export function useFind (find, options) {
  const { keepPrevious = true } = optionsOf('useFind', options, { keepPrevious: FLAG })
  const query = find && String(find)
  const cache = useMemo(() => ({}), [query && keepPrevious ? sourceOf(query) : query])
  const store = useMemo(() => find ? storeOf(find, cache) : NONE, [query, cache])
  return useSyncExternalStore(store.subscribe, store.get, NONE.get)
}

export function useTextInput (text, options) {
  const [input, setInput] = useState(null)
  const latest = useRef(options)
  useEffect(() => { latest.current = options })
  const { database, name, color } = options?.cursors ?? {}
  useEffect(() => {
    if (!input) return undefined
    if (!text) {
      input.value = ''
      return undefined
    }
    return bindInput(text, input, {
      ...options,
      onCursors: cursors => latest.current?.onCursors?.(cursors),
      failed: error => (latest.current?.failed ?? reportFailure)(error)
    })
  }, [input, text && String(text), database?.address, name, color])
  return setInput
}
