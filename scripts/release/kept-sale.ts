/**
 * Creates the sample data for a release fixture's folder and backup, using only that build's public API.
 *
 * It has auctions in every state, bids of each kind, buyers, settings, revoked tokens and archived auctions.
 * release-keep.ts packs the result. Source: docs/internals/spec.md COMPAT1.
 */
import { randomUUID } from 'node:crypto'
import { apiOf } from '../../clients/core/api/index.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import type { TestCluster } from '../../tests/support/cluster.ts'
import { call, until } from '../../tests/support/processes.ts'
import type { Station } from '../../tests/support/station.ts'

const longMs = 30 * 86_400_000
const shortMs = 1_500
/** Auctions that have not ended. */
const runningCount = 4

type Http = ReturnType<typeof houseHttp>
type Terms = Parameters<Http['createAuction']>[0]

/**
 * Creates the data on a cluster of one node and one server, and waits until the ended auctions are archived.
 * Returns a function that adds more activity.
 */
export async function keptSale(cluster: TestCluster): Promise<() => Promise<void>> {
  const [{ url }] = cluster.servers as [Station]
  const operator = houseHttp(url, cluster.operatorToken())
  const reason = 'to be kept'
  const increments = { CHF: [{ from: 0, step: 5 }] }
  await apiOf(operator).configureHouse({
    body: { archiveAfterMs: 1, outageExtensionMinMs: 6_000, increments, reason },
  })
  const register = async (name: string) => {
    const { id, token } = await operator.registerBuyer({ name, interests: ['clocks', name] })
    return { id, token, http: houseHttp(url, token) }
  }
  const ann = await register('ann')
  const bob = await register('bob')
  const cid = await register('cid')
  const lot = async (title: string, more: Partial<Terms> = {}) => {
    const terms = { title, tags: ['clocks'], openingBid: 100, durationMs: longMs, ...more }
    return (await operator.createAuction(terms)).id
  }
  const softClose = { windowMs: 60_000, extensionMs: 60_000, limit: 3 }
  const open = await lot('Open', { reserve: 5_000, softClose, item: { year: 1890, parts: ['case', 'bell'] } })
  const sold = await lot('Sold', { durationMs: shortMs })
  const passed = await lot('Passed', { durationMs: shortMs, reserve: 90_000 })
  const bought = await lot('Bought', { buyNow: 7_000 })
  const cancelled = await lot('Cancelled')
  const paused = await lot('Paused', { currency: 'CHF' })
  const extended = await lot('Extended', { increments: [{ from: 0, step: 10, stepBasisPoints: 250 }] })
  await lot('Scheduled', { opensAt: Date.now() + longMs })
  for (const auctionId of [sold, passed, open, paused, extended]) {
    await ann.http.placeBid({ auctionId, amount: 1_000 })
    await bob.http.placeBid({ auctionId, amount: 2_000, kind: 'exact' })
    await cid.http.placeBid({ auctionId, amount: 101 }).catch(() => undefined)
  }
  await call(url, 'POST', `/auctions/${bought}/buy-now`, { token: cid.token, body: {}, key: randomUUID() })
  await operator.manage(cancelled, 'cancel', { reason: 'withdrawn' })
  await operator.manage(paused, 'pause')
  await apiOf(operator).extendAuction({ id: extended, body: { byMs: 60_000 } })
  await operator.removeBuyer(cid.id)
  await apiOf(operator).revokeTokens({ body: { subject: cid.id } })
  await until('what ended is archived', async () => {
    const status = await cluster.statusOf(cluster.nodes[0] as Station)
    return status?.state[0]?.auctions === runningCount
  })
  return async () => {
    for (let round = 1; round <= 20; round++) {
      await ann.http.placeBid({ auctionId: open, amount: 10_000 * round })
      await bob.http.placeBid({ auctionId: open, amount: 10_000 * round + 5_000 })
    }
    await operator.manage(extended, 'close')
  }
}
