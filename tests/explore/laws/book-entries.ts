/** Law 4 for a sale's book: a written or telephone bid on an unfinished lot stays until a request names it. */

import { uniq } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { Act } from '../stories/stage.ts'
import type { View } from '../stories/view.ts'
import type { Scene } from './episode.ts'
import { check, type Verdict } from './verdicts.ts'

export const bookEntryRules = {
  named: 'no entry leaves the book without a request that named it',
}

/** An entry of the book, as staff read it. */
interface Entry {
  readonly auctionId: string
  readonly lot: string
  readonly bidderId: string
  readonly paddle: number
}

/** The books at the end of each episode. */
const entriesAfter = new WeakMap<View, readonly Entry[]>()

const findTarget = ({ path }: Act): string => decodeURIComponent(path.split(/[/?]/)[2] ?? '')
const findSaleId = (auctionId: string): string => auctionId.split(':')[0] ?? ''

type Naming = (act: Act, entry: Entry, scene: Scene) => boolean

const namesLot: Naming = (act, { auctionId }) => findTarget(act) === auctionId
const namesSale: Naming = (act, { auctionId }) => findTarget(act) === findSaleId(auctionId)

/** An independent seller's edit is its own confirmation, because its response may not depend on the book (SELLER12). */
function confirms({ actor }: Act, edit: Json, { auctionId }: Entry, { after, cast }: Scene): boolean {
  const isIndependent = actor !== 'olga' && after.findLot(auctionId)?.sellerId === cast.findId('sol')
  return edit.voidWrittenBids === true || isIndependent
}

/** People who are joined keep one entry on each lot. */
const joinsPeople: Naming = (_act, { auctionId }, { after }) =>
  (entriesAfter.get(after) ?? []).some((one) => one.auctionId === auctionId)

/** The operations that may take an entry off the book, and whether a request of each names this one. */
const namings: Readonly<Record<string, Naming>> = {
  withdrawWrittenBid: (act, entry, scene) => namesLot(act, entry, scene) && act.body.paddle === entry.paddle,
  // A leader who takes back their maximum takes back the written bid that it contains.
  withdrawBid: namesLot,
  lowerMaximum: namesLot,
  // A correction also removes the bids of whoever would gain the lead and may not hold it.
  removeBids: namesLot,
  restartLot: namesLot,
  removeSaleBids: namesSale,
  editAuction: (act, entry, scene) => namesLot(act, entry, scene) && confirms(act, act.body, entry, scene),
  editSale: (act, entry, scene) => namesSale(act, entry, scene) && confirms(act, act.body, entry, scene),
  batchLots: (act, entry, scene) =>
    namesSale(act, entry, scene) &&
    act.body.lots.some((edit: Json) => edit.lot === entry.lot && confirms(act, edit, entry, scene)),
  mergePeople: joinsPeople,
  mergePaddles: joinsPeople,
  linkPeople: joinsPeople,
}

/** Reads only the sales in which the story has entered a bid. */
async function readBooks(scene: Scene): Promise<Entry[]> {
  const entered = [...scene.past, scene]
    .flatMap(({ acts }) => acts)
    .filter(({ name }) => name === 'enterWrittenBid')

  const entries: Entry[] = []
  for (const saleId of uniq(entered.map((act) => findSaleId(findTarget(act))))) {
    const { body } = await scene.stage.deployment.read(`/sales/${saleId}/written-bids`)
    entries.push(...(body.bids ?? []))
  }
  return entries
}

const isUnfinished = (view: View, lotId: string): boolean =>
  ['scheduled', 'open', 'paused'].includes(view.findLot(lotId)?.status)

export async function* entryLeavesOnRequest(scene: Scene): AsyncGenerator<Verdict> {
  const { acts, after, before, past } = scene
  const entries = await readBooks(scene)
  entriesAfter.set(after, entries)

  const last = past.at(-1)
  for (const entry of (last && entriesAfter.get(last.after)) ?? []) {
    const { auctionId, bidderId, paddle } = entry
    if (!isUnfinished(before, auctionId) || !isUnfinished(after, auctionId)) continue

    const stays = entries.some((one) => one.auctionId === auctionId && one.bidderId === bidderId)
    yield check(
      bookEntryRules.named,
      stays || acts.some((act) => namings[act.name]?.(act, entry, scene)),
      `the entry of paddle ${paddle} on ${auctionId} is gone after ${acts.map(({ name }) => name).join(', ')}`,
    )
  }
}
