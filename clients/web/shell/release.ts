/**
 * Notices that the server has another release than this page, and reloads when that costs the reader nothing.
 * Source: docs/internals/spec.md TAP5.
 */
import { reloadReason } from '../base/load-code.ts'
import { sessionStore } from '../base/storage.ts'
import { unsavedForms } from '../base/unsaved.ts'

/** A reader who has left for less may be fetching a code or a photo, or waiting for a bid's response. */
const awayMs = 60_000
/**
 * The shortest time between automatic reloads. During an upgrade, servers behind one address run different
 * releases, so a page could otherwise reload in a loop.
 */
const reloadGapMs = 60_000
const reloadKey = 'martillo.reloaded'

/** The fields that the reader has changed on this page. */
const editedFields = new Set<Node>()

/** Returns the start page as the server has it now, if the server answers, and notes whether its release differs. */
export async function checkRelease(): Promise<Response | undefined> {
  const response = await fetch('./').catch(() => undefined)
  const html = await response
    ?.clone()
    .text()
    .catch(() => undefined)
  // A proxy's or a hotel's page says nothing about the release.
  if (!response?.ok || !html?.includes('id="not-started"')) return undefined

  const entry = document.querySelector('script[type=module][src*="assets/"]')?.getAttribute('src')
  if (entry && !html.includes(entry)) reloadReason.value = 'upgraded'
  return response
}

const hasWorkInHand = (): boolean =>
  unsavedForms.size > 0 ||
  document.querySelector('dialog[open], iframe') !== null ||
  [...editedFields].some((field) => field.isConnected)

/** Reloads a page that needs it, if the server answers, nothing would be lost, and the moment still `isRight`. */
export async function reloadIfSafe(isRight: () => boolean): Promise<void> {
  if (reloadReason.peek() === undefined || (await checkRelease()) === undefined) return
  const isTooSoon = Math.abs(Date.now() - Number(sessionStore.getItem(reloadKey))) < reloadGapMs
  if (isTooSoon || hasWorkInHand() || !isRight()) return
  // Without storage, a reload would sign the reader out.
  if (sessionStore.setItem(reloadKey, String(Date.now()))) location.reload()
}

export function reloadWhileAway(): void {
  document.addEventListener('input', ({ target }) => editedFields.add(target as Node))
  window.addEventListener('hashchange', () => editedFields.clear())
  let timer = 0
  document.addEventListener('visibilitychange', () => {
    window.clearInterval(timer)
    if (document.hidden) timer = window.setInterval(() => void reloadIfSafe(() => document.hidden), awayMs)
  })
}
