/** Loses the request or the response of every kind of bid, and compares the page's last word with the real server's decision. */
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { WebSocket } from 'ws'
import { type Clock, systemClock } from '../../../lib/runtime/clock.ts'
import { commitmentOf } from '../../../protocol/auctions/commitments.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { TestHouse } from '../../../server/testing/test-server.ts'
import { LiveStore, Session, type Transport, type WebSocketClass } from '../../core/index.ts'
import { platform, platformClock, platformTransport } from '../../core/platform.ts'
import type { App } from '../base/app.ts'
import { holdBid, takeDroppedBid, takeHeldBid } from '../lot/held-bid.ts'
import { SentBids } from './sent-bids.ts'

const hourMs = 3_600_000

interface Kind {
  readonly terms?: Readonly<Record<string, unknown>>
  readonly isLot?: true
  /** Placed beforehand. */
  readonly earlier?: number
  /** Runs before the page opens. */
  prepare?(auctionId: AuctionId, bidder: SubjectId, token: string): Promise<void>
  /** Part of the standing that the page gives for a bid that is too old to confirm. */
  readonly standing?: string
  /** The standing proves the outcome, however old the request is. */
  readonly isProvable?: true
  send(session: Session, auctionId: AuctionId): Promise<unknown>
}

const bid =
  (amount: number, more = {}): Kind['send'] =>
  (session, auctionId) =>
    session.placeBid({ auctionId, amount, ...more })

const opening = { amount: 900, nonce: 'b'.repeat(32) }

async function commitAndClose(auctionId: AuctionId, bidder: SubjectId, token: string): Promise<void> {
  const client = await house.client({ token })
  const commitment = commitmentOf({ auctionId, bidder, ...opening })
  await client.ask({ type: 'commit_bid', auctionId, commitment, requestId: `commit-${bidder}` })
  await house.ask(`/auctions/${auctionId}/close`, { token: house.operatorToken, body: {} })
}

async function enterWrittenBid(auctionId: AuctionId): Promise<void> {
  const body = { paddle: 1, amount: 500 }
  await house.ask(`/auctions/${auctionId}/written-bid`, { token: house.operatorToken, body })
}

const kinds: Readonly<Record<string, Kind>> = {
  maximum: { standing: 'you had no bid', send: bid(900) },
  exact: { send: bid(900, { kind: 'exact' }) },
  rounded: { terms: { bidsOnLadder: true }, send: bid(25_001) },
  tooLow: { send: bid(1) },
  equalToEarlier: { earlier: 900, send: bid(900) },
  reverse: { terms: { format: 'reverse' }, send: bid(50) },
  dutch: {
    terms: { format: 'dutch', formatTerms: { floor: 90, fallBy: 5, fallEveryMs: 60_000 } },
    send: bid(100),
  },
  sealed: { terms: { format: 'sealed' }, send: bid(900) },
  units: { terms: { format: 'multi_unit', formatTerms: { quantity: 5 } }, send: bid(900, { quantity: 2 }) },
  absentee: { isLot: true, send: bid(900) },
  besideWritten: { isLot: true, prepare: enterWrittenBid, standing: 'left with our staff', send: bid(900) },
  buyNow: { terms: { buyNow: 900 }, send: (session, auctionId) => session.buyNow({ auctionId }) },
  hidden: {
    terms: { format: 'sealed', formatTerms: { revealForMs: hourMs } },
    send: (session, auctionId) => session.commitBid({ auctionId, commitment: 'a'.repeat(64) }),
  },
  reveal: {
    terms: { format: 'sealed', formatTerms: { revealForMs: hourMs } },
    prepare: commitAndClose,
    isProvable: true,
    send: (session, auctionId) => session.revealBid({ auctionId, ...opening }),
  },
  withdrawal: {
    terms: { format: 'sealed' },
    earlier: 900,
    send: (session, auctionId) => session.withdrawBid({ auctionId }),
  },
}

let house: TestHouse
let bidderCount = 0
/** The page's time passes only when it sleeps, or when the test says so. */
let pageMs = 0

beforeAll(async () => {
  house = await TestHouse.open()
  vi.stubGlobal('window', new EventTarget())
  vi.stubGlobal('location', new URL('http://127.0.0.1/'))
  vi.spyOn(platformClock, 'nowMs').mockImplementation(() => pageMs)
  vi.spyOn(platformClock, 'monotonicMs').mockImplementation(() => pageMs)
  vi.spyOn(platformClock, 'setTimer').mockImplementation((delayMs, fire) => {
    if (delayMs !== 3_000) return systemClock.setTimer(delayMs, fire)
    pageMs += 31_000
    return systemClock.setTimer(0, fire)
  })
})
afterAll(async () => {
  vi.restoreAllMocks()
  vi.unstubAllGlobals()
  await house.close()
})

type Loss = 'request' | 'response'

/** Loses a bid's frames, but no look-up. `onLoss` learns whether the server has accepted the bid. */
function loseBids(loss: Loss, onLoss: (isAccepted: boolean) => void): Transport {
  const real = platformTransport(WebSocket as unknown as WebSocketClass)
  let isLookingUp = false
  return {
    open(url, subprotocols, handlers) {
      const socket = real.open(url, subprotocols, {
        ...handlers,
        onMessage(data) {
          const isResponse = /"bid_(accepted|rejected)"/.test(String(data))
          if (isResponse && !isLookingUp) onLoss(String(data).includes('"bid_accepted"'))
          else handlers.onMessage(data)
        },
      })
      return {
        close: (code, reason) => socket.close(code, reason),
        send(data) {
          isLookingUp ||= String(data).includes('"ageMs":86400000')
          if (loss === 'request' && !isLookingUp && String(data).includes('"requestId"')) onLoss(false)
          else socket.send(data)
        },
      }
    },
  }
}

function openPage(id: string, token: string, transport: Transport, scope?: string) {
  const timeouts: (() => void)[] = []
  const clock: Clock = {
    nowMs: () => systemClock.nowMs(),
    monotonicMs: () => systemClock.monotonicMs(),
    setTimer(delayMs, fire) {
      if (delayMs === hourMs) timeouts.push(fire)
      return systemClock.setTimer(delayMs, fire)
    },
  }
  const common = { ...platform, clock, url: house.server.url, token: () => token }
  const session = new Session({ ...common, transport, bidPatienceMs: hourMs })
  const live = new LiveStore({ ...common, session })
  const app = { session, live, http: live.http, identity: { id, roles: [] } } as unknown as App
  return { session, bids: new SentBids(app, scope), giveUp: () => timeouts[0]?.() }
}

async function createLot({ isLot, terms }: Kind, bidderId: string): Promise<AuctionId> {
  if (!isLot) return (await house.createAuction({ durationMs: hourMs, ...terms })) as AuctionId

  const { id } = await house.call(house.operatorToken, 'createSale', {
    body: { title: 'A sale', mode: 'live' },
  })
  const body = { lot: '1', title: 'A clock', openingBid: 100 }
  const lot = await house.ask(`/sales/${id}/lots`, { token: house.operatorToken, body })
  await house.ask(`/sales/${id}/paddles`, {
    token: house.operatorToken,
    body: { bidderId, status: 'approved' },
  })
  return lot.body['id'] as AuctionId
}

interface Trouble {
  readonly reloads: boolean
  readonly isLong: boolean
  /** The bid comes from the element, on another site's page. */
  readonly isEmbedded: boolean
}

async function tryBid(name: string, loss: Loss, { isEmbedded, isLong, reloads }: Trouble): Promise<boolean> {
  const kind = kinds[name] as Kind
  const id = `bidder-${++bidderCount}`
  const token = await house.tokenFor(id, 'bidder')
  const auctionId = await createLot(kind, id)
  if (kind.earlier) await house.ask('/bids', { token, body: { auctionId, amount: kind.earlier } })
  await kind.prepare?.(auctionId, id as SubjectId, token)

  const scope = isEmbedded ? house.server.url : undefined
  const losses: boolean[] = []
  let page = openPage(
    id,
    token,
    loseBids(loss, (isAccepted) => losses.push(isAccepted)),
    scope,
  )
  await page.session.opened()
  kind.send(page.session, auctionId).catch(() => undefined)
  if (isLong) pageMs += hourMs
  await expect.poll(() => losses.length, { interval: 5 }).toBeGreaterThan(0)
  const isAccepted = losses[0] === true
  if (reloads) {
    page.session.close()
    page = openPage(id, token, platformTransport(WebSocket as unknown as WebSocketClass), scope)
  } else page.giveUp()

  const said = new Set<string>()
  page.bids.shown.subscribe(([notice]) => void (notice && said.add(notice.status)))
  const findVerdicts = (): string[] => [...said].filter((one) => one !== 'sending' && one !== 'unconfirmed')
  await expect.poll(findVerdicts, { interval: 5 }).not.toEqual([])
  page.session.close()

  // Only a bid of which the server has no record can be too old to tell.
  const isForgotten = isLong && loss === 'request' && !kind.isProvable
  const expected = isAccepted ? 'accepted' : isForgotten ? 'unknown' : 'not_placed'
  expect(findVerdicts(), JSON.stringify({ name, loss, reloads, isLong })).toEqual([expected])
  if (expected === 'unknown')
    expect(page.bids.shown.peek()[0]?.reason).toMatch(new RegExp(`^When we checked.*${kind.standing ?? ''}`))
  return isAccepted
}

it.each(Object.keys(kinds))('ROOM7 a lost request or response ends in one true message: %s', async (name) => {
  const trouble = fc.record({ reloads: fc.boolean(), isLong: fc.boolean(), isEmbedded: fc.boolean() })
  const property = fc.property(trouble, trouble, async (first, second) => {
    await tryBid(name, 'request', first)
    expect(await tryBid(name, 'response', second)).toBe(name !== 'tooLow' && name !== 'equalToEarlier')
  })
  const forgotten = { reloads: true, isLong: true, isEmbedded: false }
  await fc.assert(property, { numRuns: 4, endOnFailure: true, examples: [[forgotten, forgotten]] })
})

it.each([
  ['pause', 'accepted'],
  ['pause', 'not_placed'],
  ['cancel', 'accepted'],
  ['cancel', 'not_placed'],
])('ROOM7 a reveal that is refused after a %s is told as %s, by the standing', async (act, status) => {
  const id = `bidder-${++bidderCount}`
  const token = await house.tokenFor(id, 'bidder')
  const auctionId = await createLot(kinds['reveal'] as Kind, id)
  await commitAndClose(auctionId, id as SubjectId, token)
  if (status === 'accepted') {
    const otherTab = await house.client({ token })
    await otherTab.ask({ type: 'reveal_bid', auctionId, ...opening, requestId: `reveal-${id}` })
  }
  await house.ask(`/auctions/${auctionId}/${act}`, { token: house.operatorToken, body: {} })

  const { bids, session } = openPage(id, token, platformTransport(WebSocket as unknown as WebSocketClass))
  await session.opened()
  const outcome = session.revealBid({ auctionId, ...opening })
  // A bidder who leaves the lot's page gets a notice even for a prompt response.
  window.dispatchEvent(new Event('hashchange'))
  expect(await outcome).toMatchObject({ type: 'bid_rejected' })
  await expect.poll(() => bids.shown.peek().map((notice) => notice.status), { interval: 5 }).toEqual([status])
  session.close()
})

it('ROOM7 a reload reports a bid that still waits for registration, once, and no other', async () => {
  const property = fc.property(fc.array(fc.constantFrom('bid', 'join', 'finish', 'reload')), (steps) => {
    takeHeldBid()
    let isWaiting = false
    for (const step of steps) {
      const waiting = { text: '9', kind: 'max', quantity: undefined, version: 1 } as const
      if (step === 'reload') expect(takeDroppedBid()).toBe(isWaiting)
      else if (step === 'finish') expect(takeHeldBid() !== undefined).toBe(isWaiting)
      else holdBid(step === 'bid' ? waiting : undefined, () => undefined)
      isWaiting = step === 'bid'
    }
  })
  await fc.assert(property, { numRuns: 10 })
})
