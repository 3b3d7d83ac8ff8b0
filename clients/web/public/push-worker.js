/**
 * The service worker. It shows push notifications, and opens the lot or the pay page when one is clicked.
 *
 * Its texts come in its own address, so that they are in the reader's language.
 * Source: docs/internals/spec.md PUSH2, PUSH5.
 */
importScripts('./page-cache.js')

const texts = new URLSearchParams(self.location.search)

self.addEventListener('install', () => self.skipWaiting())

/** News that is older than this says when it happened. */
const lateMs = 120_000

/** Orders messages by their events, or else by when they were sent. One that another program has queued may name no event time. */
const compareAge = (one, other) => one?.at - other?.at || one?.sentAt - other?.sentAt || 0

function writeHeading({ at, heading, kind }) {
  const news = heading ?? texts.get(kind) ?? 'Martillo'
  const isLate = at && Date.now() - at > lateMs
  if (!isLate) return news

  const moment = { month: 'short', day: 'numeric', hour: 'numeric', minute: '2-digit' }
  return `${news} (${new Date(at).toLocaleString(texts.get('language') || undefined, moment)})`
}

/** The notifications about a lot, the oldest first. An iPhone can show several with one tag. */
async function listShown(tag) {
  try {
    const shown = tag === '' ? [] : await self.registration.getNotifications({ tag })
    return shown.filter((one) => one.tag === tag).sort((a, b) => compareAge(a.data, b.data))
  } catch {
    return []
  }
}

async function show(arrived) {
  const tag = arrived.auctionId ?? ''
  const latest = (await listShown(tag)).pop()?.data

  // Browsers require a notification for every push, so an overtaken message shows the newer one again, silently.
  const isOvertaken = compareAge(arrived, latest) < 0
  const message = isOvertaken ? latest : arrived
  await self.registration.showNotification(writeHeading(message), {
    body: [message.title, message.text].filter(Boolean).join('\n'),
    data: message,
    icon: './icon-192.png',
    tag,
    timestamp: message.at ?? Date.now(),
    ...(isOvertaken ? { silent: true } : { renotify: tag !== '' }),
  })

  for (const older of (await listShown(tag)).slice(0, -1)) older.close()
}

/** A device that comes back online gets its messages together, and each must see what the previous one showed. */
let showing = Promise.resolve()

self.addEventListener('push', (event) => {
  const message = event.data.json()
  showing = showing.catch(() => undefined).then(() => show(message))
  event.waitUntil(showing)
})

self.addEventListener('notificationclick', (event) => {
  event.notification.close()
  const { data, tag } = event.notification
  const path = data?.path
  event.waitUntil(self.clients.openWindow(path ? `.${path}` : `./#/auction/${encodeURIComponent(tag)}`))
})
