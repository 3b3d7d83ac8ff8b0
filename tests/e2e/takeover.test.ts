/** A server takes over another's bidders, and stalls meanwhile as a cold server does under a crowd's upgrades. */
import { range } from 'es-toolkit'
import { afterEach, expect, test } from 'vitest'
import type { ClusterView } from '../../protocol/operating/cluster-view.ts'
import { houseHttp, openSession } from '../support/bidder.ts'
import { TestCluster } from '../support/cluster.ts'
import { countDroppedLinks } from '../support/dropped-links.ts'
import { healthHeaders, until } from '../support/processes.ts'
import type { Station } from '../support/station.ts'

const cleanUps: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp()
})

test('PEER9, WATCH12: a takeover drops no link and fails no bid, although the view shows the stalled server as down', async () => {
  // The stall must end between the nodes' two timeouts, which are then 4.5 s apart.
  const cluster = await TestCluster.open({ monitors: 1, env: { MARTILLO_TIMEOUT_SCALE: '3' } })
  cleanUps.push(() => cluster.close())
  const [victim, survivor] = cluster.servers as [Station, Station]
  const operator = houseHttp(survivor.url, cluster.operatorToken())

  async function seat(first: Station, other: Station) {
    const { token } = await operator.registerBuyer({ name: 'Bidder', interests: [] })
    const { id } = await operator.createAuction({
      title: 'Lot',
      tags: [],
      openingBid: 100,
      durationMs: 600_000,
    })
    const session = openSession(first.url, token, 'json', { otherUrls: [other.url] })
    cleanUps.push(() => session.close())
    await session.opened()
    return () => session.placeBid({ auctionId: id, amount: 100 })
  }
  const bidders = await Promise.all([seat(survivor, victim), ...range(20).map(() => seat(victim, survivor))])
  const droppedBefore = await countDroppedLinks(cluster)

  async function readStatusOfSurvivor(): Promise<string | undefined> {
    const response = await fetch(`${cluster.monitors[0]?.healthUrl}/status`, { headers: healthHeaders })
    const { view } = (await response.json()) as { readonly view?: ClusterView }
    return view?.servers.find(({ id }) => id === survivor.name)?.status
  }

  survivor.pause()
  await victim.kill()
  const bids = Promise.all(bidders.map((bid) => bid()))
  await until('no node hears the survivor', async () => (await readStatusOfSurvivor()) === 'down')
  survivor.resume()

  expect((await bids).map(({ type }) => type)).toEqual(bidders.map(() => 'bid_accepted'))
  await until('the survivor is up again', async () => (await readStatusOfSurvivor()) === 'up')
  expect(await countDroppedLinks(cluster)).toBe(droppedBefore)
})
