import type { Pleach } from './index.js'

export interface Inspector {
  /** Removes the panel, and stops its polling. Does nothing if the inspector is already closed. */
  close (): void
}

/**
 * Shows the databases, peers, members, documents, conflicts and histories of a peer in a panel at the bottom of the
 * window. The inspector only reads. The panel closes after the peer is closed, and replaces an earlier
 * panel. Import this module only in development, so that a production bundle omits the inspector.
 */
export function openInspector (pleach: Pleach, options?: {
  /**
   * The URL of a copy of this package's folder `inspector`, on the origin of the page. Set this option if your bundler
   * does not serve the files of `node_modules`.
   */
  folderUrl?: string
}): Inspector
