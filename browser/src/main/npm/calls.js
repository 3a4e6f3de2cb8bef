// Classifies the calls of the engine by the way in which they are retried on the next engine. A call that is not listed
// here, and that starts no observation, is a write with a receipt: the engine applies the write exactly once.

/**
 * The level of the messages between tabs. A client uses only an engine of the same level, so raise the level with each
 * change of a call or a message. The messages of level 1 name no level.
 */
export const LEVEL = 2

/** The calls that store nothing. */
const READ_ONLY = new Set([
  'find', 'explain', 'count', 'distinct', 'indexes', 'schema', 'schemaViolations', 'spans', 'cursor', 'indexOf',
  'conflicts', 'history', 'at', 'databases', 'collections', 'status', 'members', 'joinFailure', 'revokedLocalWrites', 'share',
  'awaitCollection', 'awaitInSync', 'stopObserving', 'retention', 'shareValues', 'aggregate', 'readForTransaction',
  'awaitPeers', 'canUndo', 'canRedo', 'subscriptions', 'coverage', 'awaitComplete', 'queryPeers', 'setOnline',
  'unsavedDatabases', 'syncState', 'storagePeers', 'rules', 'newestSchemaVersion', 'databaseName', 'deletedIds', 'isRecoverable',
  'findDatabase', 'hasKeyPerCollection', 'diagnose', 'sync', 'scansHosts', 'scanProgress', 'inspect',
  'preparePrivateDatabase', 'prepareRecoveryLink' // A receipt would store the secret in the result of these calls.
])

/** The idempotent writes that run in several steps. Any other asynchronous write runs at most once. */
const IDEMPOTENT_WRITES = new Set(['createIndex', 'compact', 'hostAt', 'stopHostingAt', 'fetch'])

/** The calls whose effect is outside the store, so that a receipt cannot record the effect. */
const NEVER_RETRIED = new Set(['publish', 'writeAttachment', 'writeRestore'])

/** The calls that change documents, and that the function of a transaction must therefore not make directly. */
export const DOCUMENT_WRITES = new Set([
  'insert', 'update', 'replace', 'delete', 'findOneAndUpdate', 'findOneAndReplace', 'findOneAndDelete', 'bulkWrite', 'restore',
  'mergeText', 'editText', 'editTextAt', 'undo', 'redo', 'commitTransaction', 'erase', 'purgeHistory', 'eraseCollection',
  'evictCollection', 'dropCollectionEverywhere', 'restoreCollection', 'finishRestore'
])

/** The observations that deliver one result in parts. A caller waits for the end of such an observation. */
export const DOWNLOADS = new Set(['readAttachment', 'backup'])

export const isReadOnly = message => message.observation !== undefined || READ_ONLY.has(message.call)
export const isIdempotent = message => isReadOnly(message) || IDEMPOTENT_WRITES.has(message.call)
export const needsReceipt = message => !isIdempotent(message) && !NEVER_RETRIED.has(message.call)
