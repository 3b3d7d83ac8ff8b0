/** The fixed log that the follower's benchmark replays: a house with its buyers and auctions, and then bids. */
import { createHash } from 'node:crypto'
import { chunk, range } from 'es-toolkit'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import {
  type Command,
  emptyState,
  encodeEntry,
  entryVersion,
  knownFeatures,
} from '../../state-cluster/machine/index.ts'
import { pack } from '../../state-cluster/storage/pack.ts'

export interface FixedLog {
  /** These entries are applied before the measurement begins. */
  readonly setUp: readonly Uint8Array[]
  readonly bids: readonly Uint8Array[]
}

/** The last feature of release 0.10.0. Every build that can be compared knows it. */
const lastCommonFeature = 45
/** About as many as a cluster under full load puts into one entry. */
const bidsPerEntry = 120
const entryEveryMs = 10
const startMs = 1_800_000_000_000
const serverId = 'server-1' as ServerId
const operator = 'operator' as SubjectId

/** Ids are as long as real ones, because V8 stores and compares short strings differently. */
const makeIds = <Id extends string>(prefix: string, count: number): Id[] =>
  range(count).map(
    (at) => `${prefix}_${createHash('sha256').update(`${prefix}${at}`).digest('hex').slice(0, 20)}` as Id,
  )

const buyerIds = makeIds<SubjectId>('b', 256)
const auctionIds = makeIds<AuctionId>('a', 1_000)

export function makeLog(bidCount: number): FixedLog {
  const setUp = [openHouse(), buyerIds.map(registerBuyer), auctionIds.map(createAuction)]
  const timeOf = (index: number): number => startMs + index * entryEveryMs
  const bids = chunk(range(bidCount), bidsPerEntry).map((numbers, at) =>
    numbers.map((number) => placeBid(number, timeOf(setUp.length + at))),
  )

  const entries = [...setUp, ...bids].map((commands, index) =>
    pack(
      encodeEntry({ version: entryVersion, atMs: timeOf(index), commands, bounded: { lane: 0, cuts: 0 } }),
    ),
  )
  return { setUp: entries.slice(0, setUp.length), bids: entries.slice(setUp.length) }
}

const openHouse = (): Command[] => [
  {
    type: 'configure_house',
    settings: emptyState().house.settings,
    features: knownFeatures.filter((feature) => feature <= lastCommonFeature),
  },
  { type: 'open_ledger', seed: 'ab'.repeat(32) },
  { type: 'enlist_server', serverId, webhooksOnly: true },
]

const registerBuyer = (buyerId: SubjectId): Command => ({
  type: 'register_buyer',
  subject: operator,
  requestId: `register-${buyerId}` as RequestId,
  serverId,
  buyerId,
  name: buyerId,
  interests: [],
  mayUseReserve: true,
})

const createAuction = (auctionId: AuctionId): Command => ({
  type: 'create_auction',
  subject: operator,
  requestId: `create-${auctionId}` as RequestId,
  serverId,
  auctionId,
  terms: {
    title: 'A lot',
    tags: ['bench'],
    format: 'english',
    currency: 'USD',
    openingBid: 1,
    durationMs: 86_400_000,
    increments: [{ from: 0, step: 1 }],
  },
})

/** Each bid is higher than the last, so that all are accepted. */
function placeBid(number: number, entryMs: number): Command {
  const buyer = number % buyerIds.length
  const arrivedMs = entryMs - (number % entryEveryMs)
  return {
    type: 'place_bid',
    subject: buyerIds[buyer] as SubjectId,
    requestId: `session-${buyer}-${number}` as RequestId,
    auctionId: auctionIds[number % auctionIds.length] as AuctionId,
    amount: 1_000 + number,
    kind: 'exact',
    arrival: { serverId, atMs: arrivedMs, wallMs: arrivedMs },
  }
}
