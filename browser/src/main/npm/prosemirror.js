// Binds a ProseMirror editor to a text in a document. See prosemirror.d.ts.
import { Plugin } from 'prosemirror-state'
import { cursorOptionsOf } from './cursors.js'
import { describe, invalid, reportFailure } from './error.js'
import { ANY, FUNCTION, LIST, optionsOf } from './options.js'
import { RENDER, ViewBinding, key, unprocessed } from './prosemirror-binding.js'
import { validateSchema } from './prosemirror-format.js'
import { ImageStore } from './prosemirror-images.js'

const OPTIONS = {
  database: { what: 'the database of the text', fits: value => typeof value.observeMembers === 'function' },
  pleach: { what: 'the result of open', fits: value => typeof value.putAttachment === 'function' },
  cursors: ANY,
  schemes: LIST,
  onLoaded: FUNCTION,
  onSaved: FUNCTION,
  failed: FUNCTION
}

const HISTORY_INPUTS = { historyUndo: 'undo', historyRedo: 'redo' }

const bindingOf = state => key.get(state)?.spec.binding()

function parseOptions (text, given) {
  if (typeof text?.watch !== 'function') throw invalid(`sharedText takes the result of collection.text(id, path), got ${describe(text)}`)
  const { pleach, cursors, database = cursors?.database, failed = reportFailure, ...others } = optionsOf('sharedText', given, OPTIONS)
  if (pleach && !database) throw invalid("the option 'pleach' of sharedText also needs the option 'database'")
  const images = pleach && new ImageStore(pleach, database, text)
  return { ...others, database, failed, images, cursors: cursorOptionsOf(cursors && { database, ...cursors }) }
}

function imageProps ({ images, failed }) {
  function insertFiles (view, data, findPosition) {
    const files = [...data?.files ?? []].filter(file => file.type.startsWith('image/'))
    if (files.length === 0 || !view.state.schema.nodes.image) return false
    bindingOf(view.state).insertImages(files, findPosition() ?? view.state.selection.to).catch(failed)
    return true
  }
  return {
    nodeViews: { image: (node, view) => images.createView(node, view.dom.ownerDocument) },
    // Word processors also copy a picture of the selected text.
    handlePaste: (view, { clipboardData }, { content }) =>
      !(clipboardData?.getData('text/html') && content.textBetween(0, content.size).trim()) && insertFiles(view, clipboardData, () => undefined),
    handleDrop: (view, event) =>
      !view.dragging && insertFiles(view, event.dataTransfer, () => view.posAtCoords({ left: event.clientX, top: event.clientY })?.pos)
  }
}

const handleDOMEvents = {
  focus: view => { bindingOf(view.state).refreshCursors() },
  // ProseMirror must first read the composed text from the DOM.
  compositionend: view => { setTimeout(() => bindingOf(view.state)?.resumeAfterComposition()) },
  beforeinput (view, event) {
    if (!HISTORY_INPUTS[event.inputType] || !view.editable) return false
    event.preventDefault()
    bindingOf(view.state).applyHistory(HISTORY_INPUTS[event.inputType])
    return true
  }
}

/** `isCreating` is not public. The function returns true while Tiptap's extensions handle the event 'create'. */
export function sharedText (text, given, isCreating = () => false) {
  const options = { ...parseOptions(text, given), isCreating }
  let binding
  let isAttached = false
  function stopIfDetached () {
    if (isAttached) return
    binding?.stop()
    binding = undefined
  }
  return new Plugin({
    key,
    binding: () => binding,
    state: {
      init (_, { schema }) {
        validateSchema(schema)
        return []
      },
      apply: (tr, queue) => tr.getMeta(key) !== RENDER && (tr.docChanged || tr.getMeta(key)) ? [...unprocessed(queue), tr] : queue
    },
    filterTransaction (tr, state) {
      // An undo by prosemirror-history would also delete what other users have typed inside the undone text.
      const history = tr.getMeta('history$')
      if (history) queueMicrotask(() => binding?.applyHistory(history.redo ? 'redo' : 'undo'))
      return !history && (!tr.docChanged || tr.getMeta(key) === RENDER || Boolean(binding?.accepts(tr, state)))
    },
    props: {
      editable: () => Boolean(binding?.isEditable),
      decorations: state => binding?.decorations(state),
      handleDOMEvents,
      ...(options.images && imageProps(options))
    },
    view (view) {
      if (isAttached) throw invalid('a plugin of sharedText belongs to one view: call sharedText for each editor')
      if (binding?.view !== view) stopIfDetached()
      const own = binding ??= new ViewBinding(view, text, options)
      isAttached = true
      queueMicrotask(() => isAttached && binding === own && own.update(view.state)) // A new set of plugins skips `update`.
      return {
        update: (_, previous) => own.update(previous),
        destroy () {
          isAttached = false
          queueMicrotask(stopIfDetached) // ProseMirror recreates all plugin views when a plugin is added.
        }
      }
    }
  })
}

const historyCommand = (name, isPossible) => (state, dispatch) => {
  const binding = bindingOf(state)
  if (!binding?.isEditable || !isPossible(binding.history)) return false
  dispatch?.(state.tr.setMeta(key, name))
  return true
}

export const undo = historyCommand('undo', history => history.canUndo)
export const redo = historyCommand('redo', history => history.canRedo)

export async function insertImage (view, file, attrs) {
  const binding = bindingOf(view.state)
  if (!binding) throw invalid('insertImage needs a view with the plugin of sharedText')
  await binding.insertImages([file], view.state.selection.to, attrs)
}
