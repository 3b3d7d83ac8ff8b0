/**
 * Turns the state rows of version 0.1.0 into a state of today's machine.
 *
 * Rows are written as release 0.2.0 laid them out, which every later release reads. Like data of that release, the
 * result has no feature switched on.
 */

import type { Plain } from '../../lib/wire/codec.ts'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import { type OutboxKind, type Row, restoring, type State } from '../machine/index.ts'
import { idHash } from '../machine/request-memory.ts'
import { decodeReply, type OldRow } from './build-0.1.0.js'
import type { OldAuction } from './convert-history.ts'

/** When an auction ended, and the position of its last event in the new history. */
export type AuctionEnd = readonly [atMs: number, position: number]

/** What the new rows hold and the old rows do not. */
export interface DerivedFacts {
  readonly eventCount: number
  readonly ends: ReadonlyMap<string, AuctionEnd>
  /** Everyone who has bid, in any group. */
  readonly bidderIds: ReadonlySet<unknown>
}

const kinds = {
  group: 0,
  house: 16,
  buyer: 32,
  server: 48,
  lease: 49,
  terms: 64,
  auction: 65,
  bidder: 66,
  made: 67,
} as const

/** Places of the fields in the old rows. */
const termsAt = { sellerId: 1, currency: 5, buyNow: 9, softClose: 11, item: 12 } as const
const auctionAt = { seq: 3, hammerPrice: 12 } as const
const serverLeft = 3
const bidderStatusNone = 5

/** By old code, from 1. */
const noticeKinds: readonly OutboxKind[] = [
  'NEW_AUCTION',
  'MATCHING_AUCTIONS',
  'NEW_BID',
  'CANCELED_AUCTION',
  'END_OF_AUCTION',
  'WON_AUCTION',
  'OUTBID',
]

type OldHouse = readonly [
  lastAtMs: number,
  auctionsMade: number,
  noticesMade: number,
  requestsMade: number,
  noticesDropped: number,
  outageExtensionMinMs: number,
  outageThresholdMs: number,
]
type OldRequest = readonly [number, SubjectId, RequestId, a: number, b: number, atMs: number, reply: unknown]
type OldNotice = readonly [
  position: number,
  owner: ServerId,
  kind: number,
  atMs: number,
  auctionId: AuctionId | null,
  seq: number | null,
  recipient: SubjectId | null,
  price: number | null,
]

/** Lists the auctions of the old rows, and adds their bidders to `bidderIds`. */
export function listAuctions(oldRows: Iterable<OldRow>, bidderIds: Set<unknown>): OldAuction[] {
  const auctions: OldAuction[] = []
  let terms: readonly unknown[] = []
  for (const { kind, key, value } of oldRows) {
    if (kind === 'terms') terms = value
    else if (kind === 'bidder') bidderIds.add(value[0])
    else if (kind === 'auction') {
      const lastSeq = value[auctionAt.seq] as number
      const hammerPrice = value[auctionAt.hammerPrice]
      auctions.push({
        id: key as AuctionId,
        sellerId: terms[termsAt.sellerId] as SubjectId,
        currency: terms[termsAt.currency] as string,
        lastSeq,
        buyNowSeq: hammerPrice !== null && hammerPrice === terms[termsAt.buyNow] ? lastSeq - 1 : undefined,
      })
    }
  }
  return auctions
}

export function convertState(oldRows: () => Iterable<OldRow>, facts: DerivedFacts): State {
  const steps = restoring(convertRows(oldRows(), facts))
  let step = steps.next()
  while (step.done !== true) step = steps.next()
  const state = step.value
  const { group } = state
  const { outboxEntriesMade } = group
  for (const { kind, value } of oldRows()) {
    if (kind === 'requests') for (const one of value) if (one !== null) addRequest(state, one as OldRequest)
    if (kind === 'notices') for (const one of value) if (one !== null) addNotice(state, one as OldNotice)
  }
  group.outboxEntriesMade = outboxEntriesMade
  state.changes.touch(group)
  return state
}

function* convertRows(
  oldRows: Iterable<OldRow>,
  { bidderIds, ends, eventCount }: DerivedFacts,
): Generator<Row> {
  let lastAtMs = 0
  for (const oldRow of oldRows) {
    const { kind, key } = oldRow
    const value = oldRow.value as readonly Plain[]
    switch (kind) {
      case 'house':
        lastAtMs = value[0] as number
        yield* convertHouse(oldRow.value as OldHouse, eventCount, ends.size)
        break
      case 'lease':
        yield { kind: kinds.lease, key, value }
        break
      case 'server': {
        const [standing = serverLeft, pulseTimeoutMs = 0] = value.slice(4)
        yield { kind: kinds.server, key, value: [...value.slice(0, 4), standing, pulseTimeoutMs, false] }
        break
      }
      case 'buyer':
        // The time of registration was not stored, so a buyer that never bid counts as idle from now on.
        yield { kind: kinds.buyer, key, value: [...value, 0, 0, lastAtMs, bidderIds.has(key), 0] }
        break
      case 'terms': {
        // In 0.1.0 every accepted bid near the close extended the auction. Today that is the option `anyBid`.
        const softClose = value[termsAt.softClose] as readonly Plain[] | null
        const rest = [softClose && [...softClose, true], value[termsAt.item] as Plain, false]
        yield { kind: kinds.terms, key, value: [...value.slice(0, termsAt.softClose), ...rest] }
        break
      }
      case 'auction':
        yield { kind: kinds.auction, key, value: [...value, 0, 0, 0, ...(ends.get(key) ?? [0, 0])] }
        break
      case 'bidder':
        yield { kind: kinds.bidder, key, value: [...value, 0, 0, 0, 0, bidderStatusNone] }
        break
    }
  }
}

function* convertHouse(house: OldHouse, eventCount: number, endedCount: number): Generator<Row> {
  const [lastAtMs, auctionsMade, noticesMade, , noticesDropped, extensionMs, thresholdMs] = house
  const group = [lastAtMs, eventCount, 0, 0, 0, noticesMade, noticesDropped, 0, []]
  yield { kind: kinds.group, key: 'group', value: group }
  yield { kind: kinds.house, key: 'house', value: [[extensionMs, thresholdMs, null], 0, [], '', 0] }
  if (auctionsMade > 0) yield { kind: kinds.made, key: 'made', value: [auctionsMade, endedCount] }
}

/** The digest cannot be recomputed without the request; machine/migrated-digest.ts recognises it on a retry. */
function addRequest(state: State, [, subject, requestId, a, b, atMs, tuple]: OldRequest): void {
  const reply = decodeReply(tuple)
  const memory = reply.ok ? state.requests : state.refusals
  memory.find({ subject, requestId }, idHash(requestId).a, atMs)
  memory.remember({ subject, requestId, digest: { a, b }, atMs, reply })
}

function addNotice(state: State, notice: OldNotice): void {
  const [position, owner, kind, atMs, auctionId, seq, recipient, price] = notice
  // A notification's id contains its position, and receivers drop duplicates by that id.
  state.group.outboxEntriesMade = position - 1
  state.outbox.add({
    owner,
    kind: noticeKinds[kind - 1] as OutboxKind,
    atMs,
    auctionId: auctionId ?? undefined,
    seq: seq ?? undefined,
    recipient: recipient ?? undefined,
    price: price ?? undefined,
  })
}
