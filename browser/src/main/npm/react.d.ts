import type { Find } from './index.js'

/**
 * Returns the documents of a query, and re-renders the component when they change. Returns undefined until the first
 * result arrives, and if there is no query. Throws a failure, so that an error boundary can catch it.
 */
export function useFind<T> (find: Find<T> | null | undefined): T[] | undefined
