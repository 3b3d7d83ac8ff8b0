/**
 * Creates the data folders of a new cluster that already has a large state and a long history.
 *
 * Chaos tests use it to avoid building that state through the API. Entries are applied directly, without a
 * log, and saved by the production checkpoint code, so the result equals that of a real replica. Each node
 * gets a copy and takes its members from its startup list, as after a restore.
 *
 * Source: docs/internals/spec.md BACKUP2, STORE7.
 */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { systemTiming } from '../../lib/wire/timing.ts'
import type { AuctionId, GroupId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import { type Command, encodeEntry, entryVersion, isPublic } from '../machine/index.ts'
import { newConfState } from '../raft/index.ts'
import { AppliedState } from '../replica/applied-state.ts'
import { openData } from '../storage/data-folder.ts'
import { writesOfNewLog } from '../storage/disk-log.ts'
import { newIncarnation, writeOfMeta } from '../storage/meta.ts'
import { pack } from '../storage/pack.ts'
import { makeBirth } from './host.ts'
import { clusterIdOf } from './node.ts'

const groupId = 0 as GroupId
/** The owner of all seeded auctions. No such server runs, so nothing closes them. */
const serverId = 'seed' as ServerId
/** Bidders per auction. Real sales have about as many; each bids ten times in the longest test history. */
const bidderCount = 10
const commandsPerEntry = 1_000
/** Events between two checkpoints, so that memory stays bounded. */
const eventsPerCheckpoint = 100_000
/** The initial position of every new log. The first entry has index 2. */
const position = { index: 1, term: 1 }
const pastMs = 60_000

export interface SeedOptions {
  /** The data folder of each node, which must not be there yet. */
  readonly dataDirs: ReadonlyMap<number, string>
  /** The name of the cluster. */
  readonly cluster: string
  readonly auctions: number
  /** The minimum number of public events. */
  readonly events: number
  /** Entries with their own timestamps, which are applied first. */
  readonly history?: Iterable<{ readonly atMs: number; readonly commands: readonly Command[] }>
  readonly note: (text: string) => void
}

export interface Seeded {
  readonly events: number
  /** Bids so far: the next one is `seededBid(bids, …)`. */
  readonly bids: number
}

/**
 * Builds the nth bid. Bids go round-robin over all auctions, and each is accepted if all earlier ones were.
 */
export function seededBid(number: number, auctions: number): Command {
  const round = Math.floor(number / auctions)
  return {
    type: 'place_bid',
    subject: `bidder-${round % bidderCount}` as SubjectId,
    requestId: `seed-bid-${number}` as RequestId,
    auctionId: auctionIdOf((number * 7) % auctions),
    amount: 1_000_000 + round * 20_000,
    kind: 'max',
  }
}

const auctionIdOf = (number: number): AuctionId => `seeded-${number}` as AuctionId

function createAuction(number: number): Command {
  return {
    type: 'create_auction',
    subject: 'seller' as SubjectId,
    requestId: `seed-create-${number}` as RequestId,
    auctionId: auctionIdOf(number),
    serverId,
    terms: {
      title: `Lot ${number}`,
      tags: ['seeded'],
      format: 'english',
      currency: 'EUR',
      openingBid: 100,
      durationMs: 30 * 86_400_000,
      increments: [{ from: 0, step: 100 }],
    },
  }
}

/** `auctions` must not be a multiple of 7. */
export async function seedFolders(options: SeedOptions): Promise<Seeded> {
  const { dataDirs, cluster } = options
  const ids = [...dataDirs.keys()].sort((a, b) => a - b)
  const metaOf = (nodeId: number) => ({
    clusterId: clusterIdOf(cluster),
    nodeId,
    groupCount: 1,
    incarnation: newIncarnation(),
    isFounding: ids.length > 1,
  })
  const folderOf = (nodeId: number): string => dataDirs.get(nodeId) as string
  const [firstId = 1, ...others] = ids
  const store = await openData(folderOf(firstId))
  const confState = newConfState(ids)
  await makeBirth(store, { meta: metaOf(firstId), position: { ...position, confState }, members: new Map() })
  const applied = await AppliedState.open({ store, groupId, afterTurn: systemTiming.afterTurn })
  const seeded = await fill(applied, options)
  await store.commit(writesOfNewLog(groupId, applied.position))
  await store.close()
  for (const nodeId of others) {
    cpSync(join(folderOf(firstId), 'state'), join(folderOf(nodeId), 'state'), { recursive: true })
    const copy = await openData(folderOf(nodeId))
    await copy.commit([writeOfMeta(metaOf(nodeId))])
    await copy.close()
  }
  return seeded
}

async function fill(
  applied: AppliedState,
  { auctions, events, history = [], note }: SeedOptions,
): Promise<Seeded> {
  let { index } = applied.position
  let made = 0
  let unsaved = 0
  const put = async (commands: readonly Command[], atMs = Date.now() - pastMs): Promise<void> => {
    index += 1
    const data = pack(encodeEntry({ version: entryVersion, atMs, commands }))
    const outcome = applied.apply({ type: 'EntryNormal', term: position.term, index, data })
    const refused = outcome.replies.find(({ ok }) => !ok)
    if (refused !== undefined) throw new Error(`a seed was refused: ${JSON.stringify(refused)}`)
    const count = outcome.events.filter(isPublic).length
    made += count
    unsaved += count
    if (unsaved < eventsPerCheckpoint) return
    unsaved = 0
    await applied.checkpoint(() => undefined)
    note(`${made} events are there`)
  }
  for (const { atMs, commands } of history) await put(commands, atMs)
  await put([{ type: 'enlist_server', serverId, webhooksOnly: true }])
  for (let at = 0; at < auctions; at += commandsPerEntry) {
    const count = Math.min(commandsPerEntry, auctions - at)
    await put(Array.from({ length: count }, (_, i) => createAuction(at + i)))
  }
  const rounds = Math.max(0, Math.ceil((events - made) / auctions))
  for (const numbers of inPieces(bidsByAuction(auctions, rounds)))
    await put(numbers.map((number) => seededBid(number, auctions)))
  await applied.checkpoint(() => undefined)
  return { events: made, bids: rounds * auctions }
}

/**
 * Yields all bid numbers grouped by auction, so that each row and history block is written once. In round
 * order, every checkpoint would rewrite every row.
 */
function* bidsByAuction(auctions: number, rounds: number): Generator<number> {
  for (let place = 0; place < auctions; place++)
    for (let round = 0; round < rounds; round++) yield round * auctions + place
}

function* inPieces(numbers: Iterable<number>): Generator<readonly number[]> {
  let piece: number[] = []
  for (const number of numbers) {
    piece.push(number)
    if (piece.length < commandsPerEntry) continue
    yield piece
    piece = []
  }
  if (piece.length > 0) yield piece
}
