// Caches the files of the page, so that the page opens offline. A timely network response takes precedence over the cache.
const CACHE_NAME = 'list'
const NETWORK_TIMEOUT_MILLIS = 2000
const PAGE_FILES = ['./', 'app.js', 'notes.js', 'formats.js', 'saved.js', 'licenses.txt', 'settings.json', 'icon.svg', 'manifest.webmanifest']

async function cacheFiles () {
  const { files } = await (await fetch('settings.json')).json()
  await (await caches.open(CACHE_NAME)).addAll([...PAGE_FILES, ...files])
  await self.skipWaiting()
}

self.addEventListener('install', e => e.waitUntil(cacheFiles()))
self.addEventListener('activate', e => e.waitUntil(clients.claim()))

async function respond (request) {
  const cache = await caches.open(CACHE_NAME)
  const fetched = fetch(request).then(response => {
    if (response.ok) cache.put(request, response.clone())
    return response
  })
  const timeout = new Promise(resolve => setTimeout(resolve, NETWORK_TIMEOUT_MILLIS))
  const cached = await cache.match(request, { ignoreSearch: true })
  if (!cached) return fetched
  return (await Promise.race([fetched.catch(() => undefined), timeout])) ?? cached
}

self.addEventListener('fetch', e => {
  if (e.request.method === 'GET' && new URL(e.request.url).origin === location.origin) {
    e.respondWith(respond(e.request))
  }
})
