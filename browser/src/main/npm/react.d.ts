import type { ReactElement, ReactNode } from 'react'
import type { Database, Find, Pleach, Text } from './index.js'
import type { InputOptions } from './input.js'

/**
 * Opens a peer when the component mounts, and closes the peer when the component unmounts. StrictMode and hot reload
 * open no second peer, and a server opens none. Throws a failure, so that an error boundary can catch the failure.
 *
 * The functions are called once and may be written inline. To open another peer or database, change the `key`.
 */
export function PleachProvider (props: {
  /** Opens the peer: `open` of the package, or a function such as `() => open({ name: 'notes' })`. */
  open: () => Promise<Pleach>
  /** Returns the database for `useDatabase`, as in `pleach => pleach.privateDatabase('garden')`. */
  database?: (pleach: Pleach) => Database | Promise<Database>
  /** The content that is rendered on a server, and until the peer and the database are open. */
  fallback?: ReactNode
  children?: ReactNode
}): ReactElement | null

/** Returns the peer of the nearest provider. Throws if there is no provider. */
export function usePleach (): Pleach

/** Returns the database of the nearest provider. Throws if there is no provider, or if the provider has no database. */
export function useDatabase (): Database

/**
 * Returns the documents of a query, and re-renders the component when they change. Returns undefined until the first
 * result arrives, and if there is no query. Throws a failure, so that an error boundary can catch it. An unchanged
 * document is the same object as before. Equal queries reuse the observation, so the query may be written inline.
 *
 * When the query changes, the previous result is returned until the new result arrives. Undefined is returned instead
 * if the database, the collection, the projection or a selected `_id` has changed, or if `keepPrevious` is false.
 *
 * A filter may contain `new Date()`. The result then refers to the time of the last render, so render again with a timer.
 * Throws if the query changes in each render in such a way that no result can be returned.
 */
export function useFind<T> (find: Find<T> | null | undefined, options?: { keepPrevious?: boolean }): T[] | undefined

/**
 * Returns a ref that binds an input or text area to a collaborative text, as `bindInput` does. Do not give the element
 * a `value`. The text and the options may be written inline. Without a text, the element is emptied and not bound.
 */
export function useTextInput (text: Text | null | undefined, options?: InputOptions):
  (element: HTMLInputElement | HTMLTextAreaElement | null) => void
