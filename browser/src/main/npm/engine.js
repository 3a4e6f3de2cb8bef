// Loads the peer, which is compiled from Java, in a web worker or in a Node process.
import { wrongKeyError } from './encryption.js'
import { PleachError } from './error.js'
import { load } from './runtime.js'

/** The default network, which dials WebSockets and cannot listen. See Network.java. */
const WEB_SOCKETS = { connect: url => new WebSocket(url), listen: () => '' }

/**
 * Opens the engine.
 *
 * @param {string | BufferSource} code the URL or the bytes of pleach.wasm
 * @param {{ keys: object, data: object[] }} files the open files, each with the methods of a FileSystemSyncAccessHandle
 * @param {string[]} signals the signalling servers
 * @param {object} connections creates WebRTC connections; the result of {@link connectionsOf}
 * @param {(observation: string, result: string) => void} onEvent receives the events of observations
 * @param {{ encryptionKey?: string, network?: object }} [options] the key of the files in hexadecimal, and a replacement
 *   for WebSockets
 * @returns {Promise<{ call: (name: string, args: string) => Promise<string>, online: () => void, seen: () => void,
 *   close: () => void }>} the engine. `call` takes and returns JSON, `online` reports that the device is online again,
 *   and `seen` reports that a page has become visible again.
 */
export async function openEngine (code, files, signals, connections, onEvent, { encryptionKey = '', network = WEB_SOCKETS } = {}) {
  const java = (await load(code)).exports
  const toPromise = work => new Promise((resolve, reject) => {
    work((answer, kind, message) => {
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
