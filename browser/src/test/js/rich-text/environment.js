// Provides a DOM under Node, and resolves the built package and its peer dependencies. Import this module first.
import { registerHooks } from 'node:module'
import { JSDOM } from 'jsdom'

const TARGET = new URL('../../../../target/', import.meta.url).href
const PACKAGE = `${TARGET}npm/`

registerHooks({
  resolve (specifier, context, next) {
    if (specifier.startsWith('pleach/')) return next(`${PACKAGE}${specifier.slice('pleach/'.length)}.js`, context)
    const isPeerDependency = context.parentURL?.startsWith(TARGET) && /^(@tiptap|prosemirror-|react$)/.test(specifier)
    return next(specifier, isPeerDependency ? { ...context, parentURL: import.meta.url } : context)
  }
})

const { window } = new JSDOM('<body></body>', { pretendToBeVisual: true })
const { document, getComputedStyle, requestAnimationFrame, KeyboardEvent, Node } = window
Object.assign(globalThis, { window, document, getComputedStyle, requestAnimationFrame, KeyboardEvent, Node, ClipboardEvent: window.Event })
