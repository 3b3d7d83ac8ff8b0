/**
 * Seeds a cluster's data folders with archived lots: a few with very many bidders, and many with a few. The
 * large lots together exceed a node's archive cache.
 */
import { join } from 'node:path'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import { type Command, emptyState, knownFeatures } from '../../state-cluster/machine/index.ts'
import { seedFolders } from '../../state-cluster/node/seed-folder.ts'

const dayMs = 86_400_000
const commandsPerEntry = 1_000
const serverId = 'seed' as ServerId
const seller = 'seller' as SubjectId

const idsOf = (name: string, length: number): readonly AuctionId[] =>
  Array.from({ length }, (_, at) => `${name}-${at}` as AuctionId)

/** Large lots have 10,000 bidders each, and small lots 20. */
export const largeLots = idsOf('large', 4)
export const smallLots = idsOf('small', 1_500)

function* soldLot(auctionId: AuctionId, bidders: number): Generator<Command> {
  const requestId = auctionId as string as RequestId
  const terms = {
    title: auctionId,
    tags: [],
    format: 'english',
    currency: 'EUR',
    openingBid: 100,
    durationMs: dayMs,
    increments: [{ from: 0, step: 1 }],
  }
  yield { type: 'create_auction', subject: seller, requestId, auctionId, serverId, terms }
  for (let at = 0; at < bidders; at++) {
    const subject = `former-${at}` as SubjectId
    yield { type: 'place_bid', subject, requestId, auctionId, amount: 100 + 2 * at, kind: 'max' }
  }
  yield {
    type: 'close_auction',
    subject: seller,
    requestId: `end-${auctionId}` as RequestId,
    auctionId,
    operator: false,
  }
}

function* history() {
  const atMs = Date.now() - 40 * dayMs
  const commands: Command[] = [
    { type: 'configure_house', settings: emptyState().house.settings, features: knownFeatures },
    { type: 'enlist_server', serverId, webhooksOnly: true },
    ...largeLots.flatMap((id) => [...soldLot(id, 10_000)]),
    ...smallLots.flatMap((id) => [...soldLot(id, 20)]),
  ]
  for (let from = 0; from < commands.length; from += commandsPerEntry)
    yield { atMs, commands: commands.slice(from, from + commandsPerEntry) }
  // Each entry archives at least one lot.
  for (const _ of [...largeLots, ...smallLots]) yield { atMs: atMs + 35 * dayMs, commands: [] }
}

/** Creates `node-N` in a folder for each node. */
export async function seedArchive(folder: string, nodeIds: readonly number[]): Promise<void> {
  const dataDirs = new Map(nodeIds.map((nodeId) => [nodeId, join(folder, `node-${nodeId}`)]))
  await seedFolders({
    dataDirs,
    cluster: 'martillo',
    auctions: 1,
    events: 0,
    history: history(),
    note: () => undefined,
  })
}
