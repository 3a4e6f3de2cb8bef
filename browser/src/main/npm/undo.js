import { reportFailure } from './error.js'

/** Reverts the local writes that were made since its creation. */
export class UndoManager {
  #client
  #name
  #stop

  constructor (client, options) {
    this.#client = client
    this.#stop = client.observe('undoManager', options, name => {
      this.#name = name
      return () => {}
    }, reportFailure)
  }

  #call (call) { return this.#client.call(call, { manager: this.#name }) }

  undo () { return this.#call('undo') }
  redo () { return this.#call('redo') }
  canUndo () { return this.#call('canUndo') }
  canRedo () { return this.#call('canRedo') }
  skipUndo () { return this.#call('skipUndo') }
  skipRedo () { return this.#call('skipRedo') }
  async beginStep () { await this.#call('beginStep') }
  async endStep () { await this.#call('endStep') }
  async clear () { await this.#call('clearUndo') }
  close () { this.#stop() }
}
