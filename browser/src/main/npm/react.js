'use client'
// A provider and hooks for React 18 and later. See react.d.ts.
import { createContext, createElement, useContext, useEffect, useLayoutEffect, useMemo, useRef, useState, useSyncExternalStore } from 'react'
import { awaitBindings } from './binding.js'
import { PleachError, describe, invalid, reportFailure } from './error.js'
import { bindInput } from './input.js'
import { FLAG, optionsOf } from './options.js'
import { QueryStore } from './react-store.js'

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

const NONE = { subscribe: () => () => {}, get: () => undefined }

export function useFind (find, options) {
  const { keepPrevious = true } = optionsOf('useFind', options, { keepPrevious: FLAG })
  const committed = useRef(null) // React may discard a render, so only the store of a committed render is a predecessor.
  const store = useMemo(() => find ? new QueryStore(find, committed.current, keepPrevious) : null, [find && String(find)])
  const { subscribe, get } = store ?? NONE
  const result = useSyncExternalStore(subscribe, get, NONE.get)?.result
  useEffect(() => { committed.current = store && { store, result } })
  return result
}

export function useTextInput (text, options) {
  const [input, setInput] = useState(null)
  const latest = useRef(options)
  useLayoutEffect(() => { latest.current = options })
  const { database, name, color } = options?.cursors ?? {}
  // With useEffect, the element would display and edit the previous text for a moment after the text has changed.
  useLayoutEffect(() => {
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
