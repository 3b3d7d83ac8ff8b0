/**
 * Turns push notifications on and off for this browser.
 *
 * Invariant: the browser asks for permission only after a click; the subscription ends with the sign-in that turned it on.
 * Source: Push API; docs/internals/spec.md PUSH2.
 */

import { pushAddressOf, type Subscription, subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { newId, ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { InputError } from '../base/errors.ts'
import { localStore } from '../base/storage.ts'
import { t } from '../base/text.ts'

const isSupported = 'serviceWorker' in navigator && 'PushManager' in window

/** Holds the id of the account that turned push on in this browser. */
const ownerKey = `martillo.push:${new URL('.', location.href).pathname}`

/** A lot has one notification at a time, so the last two replace news that is no longer true. */
const titles = {
  OUTBID: t`You have been outbid`,
  WON_AUCTION: t`You won`,
  REOPENED_AUCTION: t`This lot is open for bids again`,
  CANCELED_AUCTION: t`This lot is no longer for sale`,
}

/** Another application of the same origin may have a worker with a wider scope. */
async function subscribed(): Promise<PushSubscription | null> {
  const worker = isSupported ? await navigator.serviceWorker.getRegistration() : undefined
  return worker?.scope === new URL('.', location.href).href
    ? await worker.pushManager.getSubscription()
    : null
}

/** Returns the id under which the server stores a subscription. */
async function idOf(
  { http }: App,
  buyerId: SubjectId,
  own: PushSubscription | null,
): Promise<string | undefined> {
  if (own === null) return undefined
  const { endpoints } = await http.endpoints(buyerId)
  return endpoints.find(({ url }) => subscriptionOf(url)?.endpoint === own.endpoint)?.id
}

/** Ends the subscription in the browser only, for an account that the server has already erased. */
export async function dropPush(): Promise<void> {
  await (await subscribed())?.unsubscribe()
}

/** After a merge, and for a subscription from an earlier release, only the server knows whose it is. */
async function isSubscriber(app: App, id: SubjectId, own: PushSubscription): Promise<boolean> {
  try {
    return (await idOf(app, id, own)) !== undefined
  } catch (error) {
    // A bad connection must not end the bidder's own alerts, nor keep those that another account turned on.
    const isNoBuyer = error instanceof ProblemError && [401, 403, 404].includes(error.problem.status)
    if (isNoBuyer || localStore.getItem(ownerKey) !== null) return false
    throw error
  }
}

/**
 * Ends a subscription that is not the present account's. Call whenever the account changes, or its session ends. Rejects if the
 * owner is unknown and the server cannot be asked.
 */
export async function dropOthersPush(app: App): Promise<void> {
  const id = app.identity?.id as SubjectId | undefined
  const own = await subscribed()
  if (own === null || localStore.getItem(ownerKey) === id) return

  if (id !== undefined && (await isSubscriber(app, id, own))) return void localStore.setItem(ownerKey, id)

  await own.unsubscribe()
  const worker = await navigator.serviceWorker.getRegistration()
  for (const shown of (await worker?.getNotifications()) ?? []) shown.close()
}

export async function stopPush(app: App, buyerId: SubjectId): Promise<void> {
  const own = await subscribed()
  await own?.unsubscribe()
  const id = await idOf(app, buyerId, own)
  if (id !== undefined) await app.http.removeEndpoint(buyerId, id)
}

async function subscribe(applicationServerKey: string): Promise<Subscription> {
  try {
    await Notification.requestPermission()
    // A leftover subscription may belong to another account.
    await (await subscribed())?.unsubscribe()
    const texts = new URLSearchParams({ ...titles, language: document.documentElement.lang })
    const { pushManager } = await navigator.serviceWorker.register(`./push-worker.js?${texts}`)
    await navigator.serviceWorker.ready
    return (
      await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey })
    ).toJSON() as unknown as Subscription
  } catch {
    throw new InputError(t`Your browser blocked notifications. Allow them for this site and try again.`)
  }
}

/** Returns null if the browser or the server does not support push. */
export async function readPush(
  app: App,
  buyerId: SubjectId,
): Promise<{ readonly publicKey: string; readonly isOn: boolean } | null> {
  const { publicKey } = await app.http.pushKey()
  if (!isSupported || publicKey === undefined) return null
  return { publicKey, isOn: (await idOf(app, buyerId, await subscribed())) !== undefined }
}

export async function startPush({ http }: App, buyerId: SubjectId, publicKey: string): Promise<void> {
  localStore.setItem(ownerKey, buyerId)
  const url = pushAddressOf(await subscribe(publicKey))
  await http.setEndpoint(buyerId, `push-${newId().slice(0, 16)}`, {
    url,
    kinds: Object.keys(titles) as (keyof typeof titles)[],
  })
}
