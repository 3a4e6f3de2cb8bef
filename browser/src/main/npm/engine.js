// Loads the peer, which is compiled from Java, in a web worker or in a Node process.
import { wrongKeyError } from './encryption.js'
import { PleachError } from './error.js'
import { load } from './runtime.js'

/** The default network, which dials WebSockets and cannot listen. See Network.java. */
const WEB_SOCKETS = { connect: url => new WebSocket(url), listen: () => '' }

const failedError = cause => Object.assign(new PleachError('EngineFailed',
  `the engine has failed (${cause}): reload the page, or call close() and open(), and check whether the last writes were made`), { cause })

/**
 * Opens the engine.
 *
 * @param {string | BufferSource} code the URL or the bytes of pleach.wasm
 * @param {{ keys: object, data: object[] }} files the open files, each with the methods of a FileSystemSyncAccessHandle
 * @param {string[]} signals the signalling servers
 * @param {object} connections creates WebRTC connections; the result of {@link connectionsOf}
 * @param {(observation: string, result: string) => void} onEvent receives the events of observations
 * @param {{ encryptionKey?: string, network?: object, onFailed?: (error: PleachError) => void }} [options] the key of the
 *   files in hexadecimal, a replacement for WebSockets, and a function that is called once if the engine fails
 * @returns {Promise<{ call: (name: string, args: string) => Promise<string>, online: () => void, seen: () => void,
 *   close: () => void }>} the engine. `call` takes and returns JSON, `online` reports that the device is online again,
 *   and `seen` reports that a page has become visible again.
 */
export async function openEngine (code, files, signals, connections, onEvent, { encryptionKey = '', network = WEB_SOCKETS, onFailed } = {}) {
  const pendingRejections = new Set()
  let hasFailed = false
  let isCleaningUp = false
  let failure

  // A stack overflow or a trap skips the catch and finally blocks of Java. The engine's state may then be inconsistent,
  // so the engine must neither write nor sync again. The runtime passes every entry into Java through this function.
  function guard (invoke, args) {
    if (hasFailed && !isCleaningUp) return
    try {
      return invoke(args)
    } catch (e) {
      if (e instanceof WebAssembly.Exception) throw e // a Java exception
      if (!hasFailed) queueMicrotask(() => reportFailure(e)) // The stack may still be almost full.
      hasFailed = true
    }
  }

  function reportFailure (cause) {
    failure = failedError(cause)
    console.error(failure)
    for (const reject of pendingRejections) reject(failure)
    onFailed?.(failure)
    isCleaningUp = true
    java.stopTimers()
    isCleaningUp = false
  }

  const java = (await load(code, { installImports: imports => { imports.guard = guard } })).exports
  const toPromise = work => new Promise((resolve, reject) => {
    if (failure) throw failure
    pendingRejections.add(reject)
    work((answer, kind, message) => {
      pendingRejections.delete(reject)
      if (kind === 'WrongPasswordException') reject(wrongKeyError(message))
      else if (kind) reject(new PleachError(kind.replace(/Exception$/, ''), message))
      else resolve(answer)
    })
  })
  await toPromise(callback =>
    java.open(JSON.stringify(signals), files.keys, files.data, encryptionKey, network, connections, onEvent, callback))
  return {
    call: (name, args) => toPromise(callback => java.call(name, args, callback)),
    online: () => java.online(),
    seen: () => java.seen(),
    close: () => java.close()
  }
}
