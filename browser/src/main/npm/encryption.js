// Validates the option `encryptionKey` of `open`. The engine encrypts the files; see FileCipher.java.
import { PleachError, invalid } from './error.js'

const KEY_BYTES = 32

/** The remedy for each key mismatch. The messages must equal the messages in ManifestFiles.java. */
const REMEDIES = {
  'the data is encrypted': 'pass the original key as open({ encryptionKey })',
  'the data is encrypted with another key': 'pass the original key as open({ encryptionKey })',
  'the data is not encrypted': 'omit encryptionKey, or open another name or folder with the key and join the databases there'
}

const toHex = bytes => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('')

/** Returns the key in hexadecimal. An error never contains the value, which may be a password. */
export function keyToHex (key) {
  const isView = ArrayBuffer.isView(key)
  const isBytes = isView || Object.prototype.toString.call(key) === '[object ArrayBuffer]'
  if (!isBytes || key.byteLength !== KEY_BYTES) {
    throw invalid(`the option 'encryptionKey' of open must be a Uint8Array or an ArrayBuffer of ${KEY_BYTES} bytes, got ` +
      `${isBytes ? `${key.byteLength} bytes` : `a value of type ${typeof key}`}: use random bytes, or derive the key from a ` +
      'password with crypto.subtle.deriveBits')
  }
  return toHex(isView ? new Uint8Array(key.buffer, key.byteOffset, KEY_BYTES) : new Uint8Array(key))
}

/** Returns a hash with which tabs compare their keys without sending the keys, or undefined if there is no key. */
export async function keyIdOf (hex) {
  return hex && toHex(new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(`pleach key id ${hex}`))))
}

export const wrongKeyError = mismatch => new PleachError('WrongKey', `${mismatch}: ${REMEDIES[mismatch]}; no data was changed`)

/** Returns the error for a tab whose key differs from the key of the running engine. */
export function keyMismatchError (engineKeyId, ownKeyId) {
  if (!engineKeyId) return wrongKeyError('the data is not encrypted')
  return wrongKeyError(ownKeyId ? 'the data is encrypted with another key' : 'the data is encrypted')
}
