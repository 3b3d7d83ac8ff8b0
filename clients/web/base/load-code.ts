/**
 * Downloads the files behind every `import()` of the pages. The build routes them all through here (vite.config.ts).
 *
 * A browser remembers a failed import until the page is reloaded. So each file is first fetched into the browser's
 * cache, as often as that takes, and is imported only then. Source: docs/internals/spec.md TAP4.
 */
import { signal } from '@preact/signals'

const backoffMaxMs = 5_000
const timeoutStepMs = 15_000

/** Only a reload can bring this code. */
export class MissingCodeError extends TypeError {}

/** Why the page needs a reload: the server has another release, or the browser has given up on a script. */
export const reloadReason = signal<'upgraded' | 'broken' | undefined>(undefined)

/** The number of files that the page needs now, and that have failed more than once. */
export const overdueCount = signal(0)

const loaded = new Set<string>()

/** Resolves with whether the whole file has arrived. Throws if the server no longer has it. */
async function download(url: string, timeoutMs: number): Promise<boolean> {
  const timeout = new AbortController()
  const timer = setTimeout(() => timeout.abort(), timeoutMs)
  const response = await fetch(url, { signal: timeout.signal }).catch(() => undefined)
  const body = await response?.arrayBuffer().catch(() => undefined)
  clearTimeout(timer)

  if (response?.status === 404) {
    reloadReason.value = 'upgraded'
    throw new MissingCodeError(`${url} belongs to another release`)
  }
  // A hotel's Wi-Fi answers every request with its own page.
  return (
    body !== undefined && response?.ok === true && !response.headers.get('content-type')?.includes('html')
  )
}

const findLink = (rel: string, url: string): HTMLLinkElement | undefined =>
  [...document.querySelectorAll('link')].find((link) => link.rel === rel && link.href === url)

const addLink = (rel: string, href: string): HTMLLinkElement =>
  document.head.appendChild(Object.assign(document.createElement('link'), { rel, href, crossOrigin: '' }))

async function tryStyles(url: string, timeoutMs: number): Promise<boolean> {
  const link = findLink('stylesheet', url) ?? addLink('stylesheet', url)
  if (link.sheet !== null) return true
  const hasLoaded = await new Promise<boolean>((resolve) => {
    link.addEventListener('load', () => resolve(true))
    link.addEventListener('error', () => resolve(false))
    setTimeout(() => resolve(false), timeoutMs)
  })
  if (hasLoaded) return true

  // A link does not say why it failed.
  link.remove()
  await download(url, timeoutMs)
  return false
}

async function tryScript(url: string, timeoutMs: number): Promise<boolean> {
  if (findLink('modulepreload', url)) return true
  const hasArrived = await download(url, timeoutMs)
  // The page then holds the script, even if the cache drops it. Another view may have loaded it meanwhile.
  if (hasArrived && !findLink('modulepreload', url)) addLink('modulepreload', url)
  return hasArrived
}

/** Resolves once a script or style sheet is ready. The reader is told of a delay only if the file `isNeeded` now. */
export async function loadFile(url: string, isNeeded: boolean): Promise<void> {
  const attempt = url.endsWith('.css') ? tryStyles : tryScript
  let isOverdue = false
  try {
    for (let count = 1; !loaded.has(url) && !(await attempt(url, count * timeoutStepMs)); count++) {
      if (isNeeded && count === 2) {
        isOverdue = true
        overdueCount.value += 1
      }
      await new Promise((resolve) => setTimeout(resolve, Math.min(250 * 2 ** count, backoffMaxMs)))
    }
    loaded.add(url)
  } finally {
    if (isOverdue) overdueCount.value -= 1
  }
}

/**
 * Runs an `import()` once its files, which are relative to `base`, have arrived.
 *
 * @public The build inserts the calls.
 */
export async function loadCode<Module>(
  runImport: () => Promise<Module>,
  files: readonly string[] | undefined,
  base: string,
): Promise<Module> {
  await Promise.all((files ?? []).map((file) => loadFile(new URL(file, base).href, true)))
  try {
    return await runImport()
  } catch (cause) {
    reloadReason.value ??= 'broken'
    throw cause instanceof TypeError ? new MissingCodeError(cause.message, { cause }) : cause
  }
}
