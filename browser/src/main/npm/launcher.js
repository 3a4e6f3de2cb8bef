// Starts worker.js from a window, and reports every way in which the start can fail.
import { PleachError } from './error.js'
import { serveConnections } from './webrtc.js'

/** The time limit for a download that neither completes nor fails. The limit is sufficient at 50 kbit/s. */
const LOAD_SECONDS_MAX = 180

const loadError = reason => new PleachError('LoadFailed',
  `cannot load worker.js of the package pleach (${reason}): check the network, serve worker.js and its imports as ` +
  "JavaScript from the page's origin, and allow the file by worker-src if the page has a Content-Security-Policy")

/** The window's side of one worker. */
export class EngineWorker {
  #worker
  #closeConnections
  #request
  #preloaded
  #failure

  /** @param {() => void} onStopped is called if the running engine must be replaced */
  constructor (onStopped) {
    try {
      this.#worker = new Worker(new URL('./worker.js', import.meta.url), { type: 'module' })
    } catch (e) {
      this.#failure = loadError(e.message)
      return
    }
    this.#closeConnections = serveConnections(this.#worker)
    this.#worker.onerror = event => this.terminate(loadError(event.message || 'the browser gives no reason'))
    this.#worker.onmessage = ({ data }) => {
      this.#worker.onerror = null // The script has loaded, and the browser logs later errors.
      if (data.done) this.#request.resolve()
      else if (data.failed) this.terminate(new PleachError(data.failed.kind, data.failed.message))
      else if (data.stopped && !this.#failure) onStopped()
    }
  }

  get hasFailed () { return this.#failure !== undefined }

  /** Resolves when the worker can open the engine without a network. */
  preload () { return (this.#preloaded ??= this.#send({ preload: true })) }

  /** Resolves when the engine is running. The caller must hold the engine's lock. */
  async open (settings) {
    await this.#preloaded
    await this.#send({ open: settings })
  }

  /** Notifies the engine that the device is online again. */
  online () { this.#worker?.postMessage({ online: true }) }

  async #send (message) {
    if (this.#failure) throw this.#failure
    let seconds = 0 // Counting ticks excludes the time during which this page is suspended.
    const timer = setInterval(() => {
      if (++seconds < LOAD_SECONDS_MAX) return
      const reason = `worker.js and pleach.wasm did not load within ${seconds} seconds: check the network and try again`
      this.terminate(new PleachError('LoadFailed', reason))
    }, 1000)
    await new Promise((resolve, reject) => {
      this.#request = { resolve, reject }
      this.#worker.postMessage(message)
    }).finally(() => clearInterval(timer))
  }

  terminate (reason = new PleachError('Closed', 'the worker was terminated: call open() again')) {
    this.#failure ??= reason
    this.#worker?.terminate()
    this.#closeConnections?.()
    this.#request?.reject(reason)
  }
}
