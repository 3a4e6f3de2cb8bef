// Caches the files of the page, so that the page opens offline. A timely network response takes precedence over the cache.
const FILES = 'list'
const PATIENCE_MILLIS = 2000
const OWN = ['./', 'app.js', 'notes.js', 'formats.js', 'saved.js', 'licenses.txt', 'settings.json', 'icon.svg', 'manifest.webmanifest']

async function keepAll () {
  const { files } = await (await fetch('settings.json')).json()
  await (await caches.open(FILES)).addAll([...OWN, ...files])
  await self.skipWaiting()
}

self.addEventListener('install', e => e.waitUntil(keepAll()))
self.addEventListener('activate', e => e.waitUntil(clients.claim()))

async function answer (request) {
  const kept = await caches.open(FILES)
  const served = fetch(request).then(response => {
    if (response.ok) kept.put(request, response.clone())
    return response
  })
  const late = new Promise(resolve => setTimeout(resolve, PATIENCE_MILLIS))
  const known = await kept.match(request, { ignoreSearch: true })
  if (!known) return served
  return (await Promise.race([served.catch(() => undefined), late])) ?? known
}

self.addEventListener('fetch', e => {
  if (e.request.method === 'GET' && new URL(e.request.url).origin === location.origin) {
    e.respondWith(answer(e.request))
  }
})
