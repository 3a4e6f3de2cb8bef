// Shows the node's web page in a panel, with the data of this page's peer. The build copies the files of the node's page
// into the folder inspector. A frame and a shadow root separate the panel from the application's DOM, styles and URL.
import { describe, invalid } from './error.js'
import { InspectorSource } from './inspector-source.js'
import { TEXT, optionsOf } from './options.js'
import { CLIENT } from './pleach.js'

const STYLES = `
  :host { all: initial !important; }
  section { position: fixed; z-index: 2147483647; inset: auto 0 0; height: 55%; display: flex; flex-direction: column;
    color-scheme: light dark; background: Canvas; color: CanvasText; font: 13px system-ui, sans-serif; box-shadow: 0 0 6px #0008; }
  section.maximized { height: 100%; }
  section.minimized { left: auto; height: auto; }
  header { display: flex; gap: 6px; align-items: center; padding: 4px 8px; }
  b { margin-right: auto; }
  button { font: inherit; cursor: pointer; }
  iframe { flex: 1; min-height: 0; width: 100%; border: 0; }
  .minimized iframe { display: none; }`

function createElement (tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties)
  element.append(...children)
  return element
}

/** Follows a link without a history entry, because a frame shares the Back button with the application. */
function followLink (event) {
  const anchor = event.target.closest('a[href^="#"]')
  if (!anchor) return
  event.preventDefault()
  anchor.ownerDocument.location.replace(anchor.href)
}

function createPanel (source, src, close) {
  const frame = createElement('iframe', { src, title: 'Pleach inspector', pleachSource: source })
  frame.onload = () => frame.contentDocument?.addEventListener('click', followLink)
  const resize = size => {
    panel.className = panel.className === size ? '' : size
    source.isMinimized = panel.className === 'minimized'
    minimize.textContent = source.isMinimized ? 'Restore' : 'Minimize'
    maximize.textContent = panel.className === 'maximized' ? 'Restore' : 'Maximize'
  }
  const minimize = createElement('button', { onclick: () => resize('minimized') }, 'Minimize')
  const maximize = createElement('button', { onclick: () => resize('maximized') }, 'Maximize')
  const header = createElement('header', {}, createElement('b', {}, 'Pleach'), minimize, maximize, createElement('button', { onclick: close }, 'Close'))
  const panel = createElement('section', { ariaLabel: 'Pleach inspector' }, header, frame)
  return panel
}

/** Opens the inspector of a peer. See inspector.d.ts. */
export function openInspector (pleach, options) {
  const client = pleach?.[CLIENT]
  if (!client) throw invalid(`openInspector takes the result of open(), got ${describe(pleach)}`)
  const { folderUrl } = optionsOf('openInspector', options, { folderUrl: TEXT })
  const src = folderUrl ? folderUrl.replace(/\/?$/, '/node.html') : new URL('./inspector/node.html', import.meta.url).href
  const host = document.createElement('pleach-inspector')
  const close = () => host.remove() // The browser stops the timers of a removed frame.
  const root = host.attachShadow({ mode: 'open' })
  const styles = new CSSStyleSheet() // A Content-Security-Policy may forbid a style element.
  styles.replaceSync(STYLES)
  root.adoptedStyleSheets = [styles]
  root.append(createPanel(new InspectorSource(client, close), src, close))
  document.querySelector('pleach-inspector')?.remove() // Hot module replacement runs an application's call again.
  document.documentElement.append(host) // The application may replace the contents of the body.
  return { close }
}
