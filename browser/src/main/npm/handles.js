// Detects file handles that the browser has closed. WebKit closes all handles when its network process ends.

const METHODS = ['getSize', 'read', 'write', 'truncate', 'flush']

/** Tests a handle with `getSize`, because a failed write to an open handle can throw the same error as a closed handle. */
function isClosed (handle) {
  try {
    handle.getSize()
    return false
  } catch {
    return true
  }
}

/**
 * Wraps the files of an engine. After an access to a closed handle, every access to any of the files fails. The files
 * are then in the same state as after a crash, and the engine cannot store the failure as the result of a call.
 *
 * @param {{ keys: object, data: object[] }} files the open files
 * @param {() => void} onClosed is called before each of those failures is thrown
 */
export function watchHandles (files, onClosed) {
  let failure
  const wrapMethod = (handle, method) => (...args) => {
    try {
      if (!failure) return handle[method](...args)
    } catch (e) {
      if (!isClosed(handle)) throw e
      failure = e
    }
    onClosed()
    throw failure
  }
  const wrap = handle => ({
    ...Object.fromEntries(METHODS.map(method => [method, wrapMethod(handle, method)])),
    close: () => handle.close()
  })
  return { ...files, keys: wrap(files.keys), data: files.data.map(wrap) }
}
