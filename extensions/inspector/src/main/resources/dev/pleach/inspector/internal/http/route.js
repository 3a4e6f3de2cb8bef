// Converts between the URL fragment and the displayed database, collection and document.

// Each navigation replaces this object, so a view can detect that a response is outdated.
export let place = { parts: [] };

export function readLocation() {
  place = { parts: location.hash.slice(2).split('/').filter(Boolean).map(decodeURIComponent) };
}

export const link = (...parts) => '#/' + parts.map(encodeURIComponent).join('/');
