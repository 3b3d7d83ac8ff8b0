/** Bugs in background work, and bugs that hit many lots, on a single node. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, RequestId, SaleId, SubjectId } from '../../protocol/ids.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { openSingleNode, type SingleNode } from '../index.ts'
import { EntryContext } from '../machine/apply-context.ts'
import { type Command, type Reply, reads, type StreamEvent } from '../machine/index.ts'
import { createAuction, enlistServer, placeBid, serverId } from '../replica/testing/workload.ts'

const group = 0 as GroupId
const saleId = 'gala' as SaleId
const guest = 'guest' as SubjectId
const dayMs = 86_400_000
const patiently = { timeout: 60_000, interval: 10 }
let folder: string
let node: SingleNode
let epoch: number
let recoveries: number
let requests = 0
let skippedMs: number
/** The state machine throws while it publishes an event for which this is true. */
let isBroken: (event: StreamEvent) => boolean

const lotId = (number: number): AuctionId => `${saleId}:${number}` as AuctionId
const bySeller = () => ({ subject: 'seller' as SubjectId, requestId: `r${requests++}` as RequestId })
const send = (command: Command): Promise<Reply> => node.propose(group, command)
const beat = (): Promise<Reply> => send({ type: 'conduct', serverId, epoch })
const view = (number: number) => node.read(reads.auction, { auctionId: lotId(number) })
const listIncidents = () => node.read(reads.incidents, { groupId: group })
const count = (length: number): number[] => Array.from({ length }, (_, at) => at + 1)
const bidOn = (number: number): Promise<Reply> =>
  send({ ...placeBid(1, 0), ...bySeller(), subject: guest, auctionId: lotId(number) })

async function accept(command: Command): Promise<void> {
  expect(await send(command)).toMatchObject({ ok: true })
}

async function open(): Promise<void> {
  node = await openSingleNode({
    dataDir: folder,
    clock: {
      ...systemClock,
      nowMs: () => systemClock.nowMs() + skippedMs,
      monotonicMs: () => systemClock.monotonicMs() + skippedMs,
    },
    onFatal: (error) => expect.fail(error.message),
    onRare: ({ type }) => (recoveries += Number(type === 'incident')),
    settings: { proposalTimeoutMs: 120_000 },
  })
}

async function createSale(lots: number, { durationMs = 3_600_000, isDraft = false } = {}): Promise<void> {
  const { terms } = createAuction(0)
  const charges = { premium: [], taxBasisPoints: 0, taxOn: 'premium', feePerLot: 0 } as const
  const sale = { title: 'Gala', currency: terms.currency, needsApproval: false, auctioneers: [], charges }
  await accept({ type: 'create_sale', ...bySeller(), saleId, terms: sale, ...(isDraft && { isDraft }) })
  const create = (number: number) =>
    accept({ ...createAuction(0), ...bySeller(), auctionId: lotId(number), terms: { ...terms, durationMs } })
  await Promise.all(count(lots).map(create))
  if (!isDraft) await accept({ type: 'enter_sale', ...bySeller(), subject: guest, saleId })
}

function breakOn(type: StreamEvent['type'], number?: number): void {
  isBroken = (event) =>
    event.type === type &&
    (number === undefined || ('auctionId' in event && event.auctionId === lotId(number)))
}

async function resume(): Promise<void> {
  const [{ id } = { id: '' }] = await listIncidents()
  await accept({ type: 'resolve_incident', id, closes: false, by: { subject: guest }, role: 'operator' })
}

/** Checks that the job is parked once, also across a restart, and that Resume continues it when the bug is gone. */
async function expectParked(job: string, isFinished: () => Promise<boolean>): Promise<void> {
  await expect
    .poll(() => beat().then(listIncidents), patiently)
    .toMatchObject([{ command: job, isHeld: true, isJob: true }])
  await node.close()
  await open()
  await accept(createAuction(9))
  expect(await beat()).toMatchObject({ type: 'conducted', more: false })
  expect([recoveries, await isFinished()]).toEqual([1, false])
  await resume()
  await expect.poll(() => beat().then(() => recoveries), patiently).toBe(2)
  expect(await listIncidents()).toMatchObject([{ command: job, isHeld: true }])
  isBroken = () => false
  await resume()
  await expect.poll(() => beat().then(isFinished), patiently).toBe(true)
}

beforeEach(async () => {
  folder = temporaryFolder()
  recoveries = 0
  skippedMs = 0
  isBroken = () => false
  const { publish } = EntryContext.prototype
  vi.spyOn(EntryContext.prototype, 'publish').mockImplementation(function (this: EntryContext, event) {
    if (isBroken(event)) throw new TypeError('injected')
    publish.call(this, event)
  })
  await open()
  ;({ epoch } = (await send(enlistServer)) as { epoch: number })
  await accept(createAuction(0))
})

afterEach(async () => {
  await node.close()
  vi.restoreAllMocks()
  await removeFolder(folder)
})

const settings = { outageExtensionMinMs: 1_000, outageThresholdMs: 60_000 }

it("INCIDENT9 parks the removal of a guest's bids", async () => {
  await createSale(120)
  await Promise.all(count(120).map(bidOn))
  breakOn('bid_retracted', 120)
  await accept({ type: 'remove_sale_bids', ...bySeller(), operator: true, saleId, bidderId: guest })
  await expectParked('remove_sale_bids', async () => (await view(120))?.bidCount === 0)
})

it('INCIDENT9 parks the publication of a catalogue', async () => {
  await createSale(250, { isDraft: true })
  breakOn('auction_opened', 250)
  await accept({ type: 'publish_sale', ...bySeller(), operator: true, saleId, serverId })
  await expectParked('publish_lots', async () => (await view(250)) !== undefined)
})

it.each<[string, StreamEvent['type'], object]>([
  ['archive_auctions', 'auction_archived', { archiveAfterMs: 1 }],
  ['remove_history', 'history_removed', { archiveAfterMs: 1, historyForMs: dayMs }],
])('INCIDENT9 parks %s', async (job, type, more) => {
  await accept(createAuction(1))
  await accept({
    type: 'cancel_auction',
    ...bySeller(),
    operator: true,
    auctionId: createAuction(1).auctionId,
  })
  breakOn(type)
  const publish = vi.mocked(EntryContext.prototype.publish).mock
  await accept({ type: 'configure_house', settings: { ...settings, ...more }, features: [] })
  for (const days of [2, 40]) {
    skippedMs = days * dayMs
    await beat()
  }
  await expectParked(job, async () =>
    publish.calls.some(([event], at) => event.type === type && publish.results[at]?.type === 'return'),
  )
})

it('INCIDENT9 parks a job whose work makes the end of the entry fail', async () => {
  await createSale(120)
  await Promise.all(count(120).map(bidOn))
  // A checkpoint, so that the bug does not hit the replay of the lot's creation.
  await node.close()
  await open()
  breakOn('act_filed', 120)
  await accept({ type: 'remove_sale_bids', ...bySeller(), operator: true, saleId, bidderId: guest })
  await expect
    .poll(() => beat().then(listIncidents), patiently)
    .toMatchObject([{ command: 'remove_sale_bids' }])
})

it("INCIDENT2 sets a command aside although its lot's audit events cannot be filed", async () => {
  await createSale(2)
  await node.close()
  await open()
  breakOn('act_filed', 1)
  const cancel = { type: 'cancel_auction', ...bySeller(), operator: true, auctionId: lotId(1) } as const
  expect(await send(cancel)).toMatchObject({ ok: false, code: 'set_aside' })
  expect(await listIncidents()).toMatchObject([{ command: 'cancel_auction' }])
  expect(await bidOn(2)).toMatchObject({ ok: true })
})

it('INCIDENT8 bids that fail on thirty lots are one incident with one Resume', async () => {
  await createSale(30)
  isBroken = (event) => event.type === 'bid_placed' && event.auctionId.startsWith(saleId)
  for (const number of count(30)) expect(await bidOn(number)).toMatchObject({ ok: false })
  await accept(placeBid(1, 0))
  expect([recoveries, await listIncidents()]).toMatchObject([
    2,
    [{ lots: 30, title: 'Gala', isPaused: true }],
  ])
  isBroken = () => false
  await resume()
  expect(await Promise.all(count(30).map(view))).toMatchObject(count(30).map(() => ({ status: 'open' })))
  expect(await bidOn(30)).toMatchObject({ ok: true })
})

it('INCIDENT8 so are thirty closes that fail', async () => {
  await accept({ type: 'configure_house', settings, features: [] })
  breakOn('auction_passed')
  await createSale(30, { durationMs: 1_000 })
  const listStatuses = async () => new Set((await Promise.all(count(30).map(view))).map((lot) => lot?.status))
  await expect.poll(() => beat().then(listStatuses), patiently).toEqual(new Set(['paused']))
  expect([recoveries, await listIncidents()]).toMatchObject([2, [{ lots: 30 }]])
  isBroken = () => false
  await resume()
  await expect.poll(() => beat().then(listStatuses), patiently).toEqual(new Set(['passed']))
})
