import { afterEach, expect, it, vi } from 'vitest'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { Presence } from '../../cluster.ts'
import { addressesOf, closeAll, openLink, openNodes } from '../testing/tcp-nodes.ts'

afterEach(closeAll)

it('PAGE12: a link gets the sum of the latest reports of the other links that are still connected', async () => {
  const state = await openNodes(3)
  const links = await Promise.all([1, 2, 3].map(() => openLink(addressesOf(state))))
  const [a, b, c] = links.map(({ presence }) => presence) as [Presence, Presence, Presence]
  const clock = 'clock' as AuctionId
  const vase = 'vase' as AuctionId
  await a.report([[clock, 1]])
  await b.report([
    [clock, 20],
    [vase, 7],
  ])
  await c.report([[clock, 300]])
  expect([await a.elsewhere(clock), await b.elsewhere(clock), await a.elsewhere(vase)]).toEqual([320, 301, 7])
  await b.report([[clock, 10]])
  expect([await a.elsewhere(clock), await a.elsewhere(vase)]).toEqual([310, 0])
  await links[2]?.close()
  await vi.waitFor(async () => expect(await a.elsewhere(clock)).toBe(10), 60_000)
})
