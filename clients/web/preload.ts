/**
 * Prepares a page for the loss of its server, in a deployment whose servers have addresses of their own.
 *
 * Scripts come only from the server that served the page, so the code of all the bidders' pages is loaded ahead of
 * need. It is also stored for the service worker, which starts the page after a reload (public/page-cache.js).
 * Source: docs/internals/spec.md TAP6.
 */
import { loadFile, reloadReason } from './base/load-code.ts'
import { localStore } from './base/storage.ts'
import { checkRelease } from './shell/release.ts'

/** The page that the reader asked for comes first, and a crowd that arrives together is spread out. */
const delayMs = 1_000
const spreadMs = 2_000
const retryMs = 10_000
/** Leaves half of the browser's connections to the page. */
const downloadsMax = 3

const home = new URL('.', location.href).href
const addressesKey = `martillo.addresses:${home}`

/** Whether the service worker may have started this page in its server's place. */
export const mayBeFromCache = Boolean(navigator.serviceWorker?.controller)

/** The deployment's other servers, as of the last visit. */
export const recallAddresses = (): readonly string[] =>
  (mayBeFromCache && localStore.getItem(addressesKey)?.match(/\S+/g)) || []

let hasStarted = false

export function prepareForFailover(addresses: readonly string[]): void {
  localStore.setItem(addressesKey, addresses.join(' '))
  if (hasStarted) return
  hasStarted = true
  window.setTimeout(keepTrying, delayMs + spreadMs * Math.random())
}

function keepTrying(): void {
  if (reloadReason.peek() !== 'upgraded') loadEverything().catch(() => window.setTimeout(keepTrying, retryMs))
}

/** Returns the worker's cache. Throws if the browser allows no worker. */
async function startWorker(): Promise<Cache> {
  const existing = await navigator.serviceWorker.getRegistration()
  // Registering again would drop the texts of push notifications, which are in the worker's address.
  if (existing?.scope !== home) await navigator.serviceWorker.register('./push-worker.js')
  return await caches.open(`martillo:${home}`)
}

async function store(cache: Cache | undefined, url: string): Promise<void> {
  if (cache && !(await cache.match(url))) await cache.add(url)
}

/** Stores what this page has loaded so far. The start page comes last, so that it never lacks its code. */
async function storePage(cache: Cache, page: Response, files: readonly string[]): Promise<void> {
  const used = [...document.querySelectorAll<HTMLLinkElement & HTMLScriptElement>('link, script')]
    .map(({ href, src }) => href ?? src)
    .filter((url) => url.startsWith(`${home}assets/`))
  for (const { url } of await cache.keys())
    if (url !== home && !files.includes(url) && !used.includes(url)) await cache.delete(url)
  await Promise.all(used.map((url) => store(cache, url)))
  await cache.put(home, page)
}

async function loadEverything(): Promise<void> {
  // Plain HTTP and private windows have no worker. The open page needs none.
  const [cache, page, names] = await Promise.all([
    startWorker().catch(() => undefined),
    checkRelease(),
    fetch('./bidder-files.json').then((response) => response.json() as Promise<string[]>),
  ])
  if (page === undefined || reloadReason.peek() === 'upgraded')
    throw new Error('The server did not send this release')

  const queue = names.map((name) => home + name)
  // A full cache must not stop the downloads.
  if (cache) await storePage(cache, page, queue).catch(() => undefined)
  const work = async (): Promise<void> => {
    for (let url = queue.shift(); url !== undefined; url = queue.shift()) {
      await loadFile(url, false)
      await store(cache, url).catch(() => undefined)
    }
  }
  await Promise.all(Array.from({ length: downloadsMax }, work))
}
