import { readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'

const source = readFileSync(new URL('../public/push-worker.js', import.meta.url), 'utf8')

/** Delivers the messages together, and returns the notifications that stay on the screen. */
async function deliver(messages, replacesByTag = true) {
  const screen = new Set()
  const registration = {
    getNotifications: async () => [...screen],
    async showNotification(title, options) {
      for (const one of screen) if (replacesByTag && one.tag === options.tag) one.close()
      const shown = { title, ...options, close: () => screen.delete(shown) }
      screen.add(shown)
    },
  }
  const listeners = new Map()
  const location = { search: '?OUTBID=Outbid&WON_AUCTION=Won&language=en' }
  const self = { addEventListener: listeners.set.bind(listeners), location, registration }
  runInNewContext(source, { importScripts: () => undefined, self, URLSearchParams })

  const push = (message) =>
    new Promise((waitUntil) => listeners.get('push')({ data: { json: () => message }, waitUntil }))
  await Promise.all(messages.map(push))
  return [...screen]
}

const outbid = { kind: 'OUTBID', auctionId: 'a1', at: new Date(2020, 2, 6, 9, 41).getTime() }

test.each([true, false])(
  'PUSH5 the newest news of a lot stays, in any order (tags replace: %s)',
  async (replaces) => {
    const won = { kind: 'WON_AUCTION', auctionId: 'a1', at: Date.now(), path: '/pay' }
    expect(await deliver([outbid, won], replaces)).toMatchObject([{ title: 'Won', renotify: true }])
    expect(await deliver([won, outbid], replaces)).toMatchObject([
      { title: 'Won', silent: true, data: { path: '/pay' } },
    ])
    expect(await deliver([won, { ...outbid, auctionId: 'a2' }], replaces)).toHaveLength(2)
  },
)

test('PUSH5 a late "outbid" says when it happened, and a message without a time replaces it', async () => {
  expect(await deliver([outbid])).toMatchObject([{ title: expect.stringMatching(/^Outbid \(Mar 6.*9:41/) }])
  expect(await deliver([outbid, { kind: 'WON_AUCTION', auctionId: 'a1' }])).toMatchObject([{ title: 'Won' }])
})
