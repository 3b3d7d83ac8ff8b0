/**
 * The service worker. It shows push notifications, and opens the lot or the pay page when one is clicked.
 *
 * Its texts come in its own address, so that they are in the reader's language.
 * Source: docs/internals/spec.md PUSH2.
 */
importScripts('./page-cache.js')

const texts = new URLSearchParams(self.location.search)

self.addEventListener('install', () => self.skipWaiting())

self.addEventListener('push', (event) => {
  const { auctionId = '', heading, kind, path, text, title } = event.data.json()
  const options = { body: [title, text].filter(Boolean).join('\n'), data: path, tag: auctionId, renotify: auctionId !== '', icon: './icon-192.png' }
  event.waitUntil(self.registration.showNotification(heading ?? texts.get(kind) ?? 'Martillo', options))
})

self.addEventListener('notificationclick', (event) => {
  event.notification.close()
  const { data: path, tag } = event.notification
  event.waitUntil(self.clients.openWindow(path ? `.${path}` : `./#/auction/${encodeURIComponent(tag)}`))
})
