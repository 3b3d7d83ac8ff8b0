/** Checks that a whole server's sockets, routes and drain reach its heartbeats. service-watch.test.ts has the rules. */
import { range } from 'es-toolkit'
import { expect, onTestFinished, test, vi } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, ServerId } from '../../protocol/ids.ts'
import { ClusterError, hashBidder, reads } from '../../state-cluster/engine.ts'
import { eventually, type TestClient, TestHouse } from '../testing/test-server.ts'
import { readRecovery } from './auctions/read-recovery.ts'
import { Backlog } from './limits/backlog.ts'
import { ServiceWatch } from './service-watch.ts'

const groupId = 0 as GroupId

const untilReported = ({ cluster }: TestHouse, service: string): Promise<void> =>
  eventually(() =>
    cluster.applied.some((command) => command.type === 'conduct' && command.service === service),
  )

async function openHouse(): Promise<{ house: TestHouse; token: string; auctionId: string }> {
  const house = await TestHouse.open({ clock: systemClock, settings: { drainGraceMs: 60_000 } })
  onTestFinished(() => house.close())
  const token = await house.tokenFor('ann', 'bidder')
  await house.call(house.operatorToken, 'configureHouse', { body: { recoveryMs: 400_000 } })
  const auctionId = await house.createAuction({ durationMs: 300_000 })
  await untilReported(house, 'serving')
  return { house, token, auctionId }
}

test.each([
  ['server', 'a socket'],
  ['server', 'HTTP'],
  ['leader', 'a socket'],
  ['leader', 'HTTP'],
])('FAIR10 a bidder whom a busy %s refuses over %s gets time to retry', async (busy, way) => {
  const { house, token, auctionId } = await openHouse()
  const bidder = await house.client({ token })
  const isFull = vi.spyOn(Backlog.prototype, 'isFullFor').mockReturnValue(busy === 'server')
  onTestFinished(() => isFull.mockRestore())
  if (busy === 'leader') house.cluster.failure = 'overloaded'

  const body = { auctionId, amount: 500 }
  const refusal =
    way === 'HTTP'
      ? (await house.ask('/bids', { method: 'POST', token, body })).body
      : await bidder.ask({ type: 'place_bid', requestId: 'first', ...body })
  house.cluster.failure = undefined
  expect(refusal).toMatchObject({ code: 'overloaded' })

  await untilReported(house, 'busy')
  await expect.poll(() => house.logLines.find((line) => line.includes('closes_held'))).toBeDefined()
  expect((await house.ask(`/auctions/${auctionId}`)).body).toMatchObject({ extendedByOutage: true })
})

test('FAIR18 refused bids that could not have been accepted hold nothing, but a newcomer’s real one does', async () => {
  const { house, token, auctionId } = await openHouse()
  const flooder = await house.client({ token })
  vi.spyOn(Backlog.prototype, 'isFullFor').mockReturnValue(true)
  const noteRefusal = vi.spyOn(ServiceWatch.prototype, 'noteRefusal')
  const read = vi.spyOn(house.cluster, 'read')
  onTestFinished(() => void vi.restoreAllMocks())

  await flooder.ask({ type: 'place_bid', requestId: 'cent', auctionId, amount: 1 })
  await house.ask('/bids', { token, body: { auctionId, amount: 1 } })
  await eventually(() => read.mock.calls.some(([{ code }]) => code === reads.viableBids.code))

  const newcomer = await house.client({ token: await house.tokenFor('ben', 'bidder') })
  await newcomer.ask({ type: 'place_bid', requestId: 'first', auctionId, amount: 500 })
  await untilReported(house, 'busy')
  expect(noteRefusal.mock.calls).toMatchObject([[{ subject: 'ben' }]])
})

test('FAIR17 a sale whose bidders all go silent stays open, and its staff are warned', async () => {
  const { house, auctionId: unrelatedId } = await openHouse()
  const { operatorToken } = house
  const { id } = await house.call(operatorToken, 'createSale', { body: { title: 'A gala' } })
  const lot = { lot: '1', title: 'A cake', openingBid: 100, durationMs: 110_000 }
  const { id: auctionId } = await house.call(operatorToken, 'createLot', { id, body: lot })

  const pingCounts = new Map<TestClient, number>()
  for (const at of range(1, 21)) {
    const token = await house.tokenFor(`guest-${at}`, 'bidder')
    await house.call(token, 'enterSale', { id, body: {} })
    await house.call(token, 'placeBid', { body: { auctionId, amount: 1_000 * at, kind: 'exact' } })
    const guest = await house.client({ token })
    onTestFinished(() => guest.terminate())
    pingCounts.set(guest, 0)
    guest.socket.on('ping', () => pingCounts.set(guest, (pingCounts.get(guest) ?? 0) + 1))
  }
  await eventually(() => Math.min(...pingCounts.values()) >= 2)
  for (const { socket } of pingCounts.keys()) socket.pause()

  await expect
    .poll(async () => (await house.ask(`/auctions/${auctionId}`)).body)
    .toMatchObject({ extendedByOutage: true })
  expect(await readRecovery(house.cluster, id)).toHaveProperty('until')
  // The whole deployment waits (FAIR19).
  expect(await readRecovery(house.cluster, unrelatedId)).toHaveProperty('until')
})

async function failOtherServer({ cluster }: TestHouse): Promise<void> {
  const serverId = 'failing' as ServerId
  await cluster.propose(groupId, { type: 'enlist_server', serverId })
  await cluster.propose(groupId, { type: 'conduct', serverId, epoch: 1, hasClients: true })
  await cluster.propose(groupId, { type: 'enlist_server', serverId })
}

test('FAIR10 a returning bidder whose lot could not be read has not been served', async () => {
  const { house, token, auctionId } = await openHouse()
  await failOtherServer(house)

  const bidder = await house.client({ token })
  house.cluster.readFailure = new ClusterError('unavailable', 'the link is down')
  const refusal = await bidder.ask({ type: 'subscribe', auctionId })
  house.cluster.readFailure = undefined

  expect(refusal).toMatchObject({ type: 'error', code: 'unavailable' })
  await untilReported(house, 'returning')
})

test('FAIR10 a server is not serving while the bidder of a failed one waits for a lot', async () => {
  const { house, token, auctionId } = await openHouse()
  const { cluster } = house
  await failOtherServer(house)

  const bidder = await house.client({ token })
  let answer = (): void => undefined
  cluster.readGate = new Promise((resolve) => {
    answer = resolve
  })
  const subscribed = bidder.ask({ type: 'subscribe', auctionId })
  await untilReported(house, 'returning').finally(answer)

  expect(await subscribed).toMatchObject({ type: 'subscribed' })
  await expect.poll(() => cluster.read(reads.owners, { groupId })).not.toHaveProperty('service')
})

test.each([
  ['bid', 'a crash'],
  ['read', 'a crash'],
  ['bid', 'a planned stop'],
])('FAIR1 a bidder who has only %s over HTTP gets the recovery time after %s', async (act, end) => {
  const { house, token, auctionId } = await openHouse()
  const { cluster } = house
  if (act === 'bid') await house.ask('/bids', { token, body: { auctionId, amount: 500 } })
  else await house.ask(`/auctions/${auctionId}`, { token })
  const { serverId } = await vi.waitUntil(
    () =>
      cluster.applied.filter((command) => command.type === 'conduct').find(({ hasClients }) => hasClients),
    60_000,
  )

  if (end === 'a planned stop') await house.server.drain()
  const restartedMs = cluster.clock.nowMs()
  await cluster.propose(groupId, { type: 'enlist_server', serverId })

  const lot = await cluster.read(reads.auction, { auctionId: auctionId as AuctionId })
  expect(lot?.closesAt).toBeGreaterThanOrEqual(restartedMs + 400_000)
})

test('CONDUCT8 the only server names its bidders and stops closing lots as soon as it drains', async () => {
  const { house, token } = await openHouse()
  const bidder = await house.client({ token })
  onTestFinished(() => bidder.terminate())
  void house.server.drain()

  await eventually(() => house.cluster.applied.some(({ type }) => type === 'release_server'))
  expect(house.cluster.applied.filter((command) => 'sentAway' in command)).toMatchObject([
    { sentAway: { bidders: [hashBidder('ann')] } },
  ])
  expect(bidder.closeCode).toBeUndefined()
})
