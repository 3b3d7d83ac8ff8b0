/**
 * The part of the service worker that starts the page while its server is silent. The page then moves to another.
 *
 * The page fills the cache (preload.ts). Invariant: only the start page and its code come from there, so a price is
 * never stale. Source: docs/internals/spec.md TAP6.
 */
const home = self.registration.scope
const cacheName = `martillo:${home}`
const silenceMs = 3_000

const recall = (url) => caches.match(url, { cacheName, ignoreVary: true }).catch(() => undefined)

/** Once the server has sent another release, however late, the stored one never starts again. */
async function dropIfReplaced(response) {
  if (!response.ok) return
  const html = await response.clone().text()
  const stored = await recall(home)
  if (stored && html !== (await stored.text())) await (await caches.open(cacheName)).delete(home)
}

async function openPage(event) {
  const fresh = fetch(event.request)
  event.waitUntil(fresh.then(dropIfReplaced).catch(() => undefined))
  const silence = new Promise((resolve) => setTimeout(resolve, silenceMs))
  const response = await Promise.race([fresh, silence]).catch(() => undefined)
  // A proxy answers for a dead server with a 502.
  if (response && response.status < 500) return response
  return (await recall(home)) ?? fresh
}

/** The page can do without this script, but would count as loading for as long as it waits. */
function fetchWarmUp(request) {
  const nothing = new Response('', { headers: { 'Content-Type': 'text/javascript' } })
  const silence = new Promise((resolve) => setTimeout(resolve, silenceMs, nothing))
  return Promise.race([fetch(request).catch(() => nothing), silence])
}

self.addEventListener('fetch', (event) => {
  const { request } = event
  const [url] = request.url.split(/[?#]/)
  if (request.method !== 'GET') return
  if (request.mode === 'navigate' && url === home) event.respondWith(openPage(event))
  else if (url === `${home}warm-up.js`) event.respondWith(fetchWarmUp(request))
  // The name of an asset has a hash of its content, so the stored copy is the server's.
  else if (url.startsWith(`${home}assets/`))
    event.respondWith(recall(url).then((stored) => stored ?? fetch(request)))
})
