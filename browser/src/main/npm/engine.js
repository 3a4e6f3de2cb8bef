// The peer itself, compiled from Java, for whatever runs it: a worker of a page, or a process of Node.
import { PleachError } from './error.js'
import { load } from './runtime.js'

/**
 * Opens the engine.
 *
 * @param {string | BufferSource} code the address or the bytes of pleach.wasm
 * @param {{ keys: object, data: object[] }} files open, each with the functions of a FileSystemSyncAccessHandle
 * @param {string[]} signals signalling servers
 * @param {object} connections makes WebRTC connections, as {@link connectionsOf} returns it
 * @param {(observation: string, result: string) => void} told hears of observations
 * @returns {Promise<{ call: (name: string, args: string) => Promise<string>, online: () => void, seen: () => void,
 *   close: () => void }>} what answers calls, in JSON as they are, and is told when the device is back in a network,
 *   or somebody looks at a page again
 */
export async function openEngine (code, files, signals, connections, told) {
  const java = (await load(code)).exports
  const answered = work => new Promise((resolve, reject) => {
    work((answer, kind, message) => {
      if (kind) reject(new PleachError(kind.replace(/Exception$/, ''), message))
      else resolve(answer)
    })
  })
  await answered(give => java.open(JSON.stringify(signals), files.keys, files.data, connections, told, give))
  return {
    call: (name, args) => answered(give => java.call(name, args, give)),
    online: () => java.online(),
    seen: () => java.seen(),
    close: () => java.close()
  }
}
