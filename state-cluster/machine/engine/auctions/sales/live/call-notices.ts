/**
 * Queues the notices that follow from the call of a live lot: that the sale has started, or that a lot is coming up.
 * The publisher finds their recipients.
 *
 * Source: docs/internals/spec.md CALL1.
 */
import type { AuctionId } from '../../../../../../protocol/ids.ts'
import { lotOfId, placeOfLot } from '../../../../../../protocol/sales/lots.ts'
import { saleBreakMs } from '../../../../../../protocol/sales/sale-kinds.ts'
import type { ApplyContext } from '../../../../core/domain.ts'
import type { Auction } from '../../auction.ts'
import { notify } from '../../publish.ts'
import type { Sale } from '../sales.ts'
import { termsOfSection } from '../sections/terms.ts'

declare module '../../../../core/domain.ts' {
  interface OutboxKinds {
    readonly SALE_STARTED: true
    readonly LOT_COMING_UP: true
  }
}

/** An auctioneer sells about one lot per minute. Fewer lots leave no time to read a message, and more are forgotten again. */
const lotsAhead = 3
/** A short detour from the catalogue's order repeats no notice. After a long one, the earlier notices are out of date. */
const lotsRemembered = 3 * lotsAhead
/** Silent and withdrawn lots may lie between the live ones. */
const lotsSearched = 100

export const callOutboxKinds = {
  SALE_STARTED: { code: 320, isReplaceable: false, isDroppable: true },
  LOT_COMING_UP: { code: 321, isReplaceable: false, isDroppable: true },
}

const findNumber = ({ id }: Auction): string => lotOfId(id)?.number ?? ''

function listNextLots(context: ApplyContext, sale: Sale, called: Auction): Auction[] {
  const ids = sale.lotsAfter(findNumber(called), lotsSearched)
  context.searched(ids.length)

  // The first lots of tomorrow's section are not coming up, however near they are in the catalogue.
  const findStart = ({ terms }: Auction): number => termsOfSection(sale.terms, terms.section).opensAtMs ?? 0
  const startedMs = Math.max(context.atMs, findStart(called))
  return ids
    .flatMap((id) => context.state.auctions.inMemory(id) ?? [])
    .filter((lot) => lot.terms.isLive && lot.status === 'scheduled' && findStart(lot) <= startedMs)
    .slice(0, lotsAhead)
}

/**
 * The announced lots that need no further notice after this call. When the sale goes on with an announced lot, those before it
 * have been skipped, and are announced again when they do come up. A jump to any other lot may be a short detour.
 */
function listRemembered({ state }: ApplyContext, announced: readonly string[], called: string): string[] {
  const skipsEarlier = state.group.has('waiting_book') && announced.includes(called)
  return announced.filter((number) =>
    skipsEarlier ? placeOfLot(number) > placeOfLot(called) : number !== called,
  )
}

/** Call when the auctioneer has opened a lot. */
export function queueCallNotices(context: ApplyContext, called: Auction): void {
  const { atMs, state } = context
  const sale = state.sales.ofLot(called)
  if (sale === undefined || !called.terms.isLive || !state.group.has('advance_bids')) return

  // A sale starts again on each of its days, and after it was put off.
  const isAfterBreak = atMs - (sale.lastCallMs ?? atMs) >= saleBreakMs
  const announced = isAfterBreak ? undefined : sale.comingUp
  const next = listNextLots(context, sale, called)
  const earlier = listRemembered(context, announced ?? [], findNumber(called))
  sale.comingUp = [...new Set([...next.map(findNumber), ...earlier])].slice(0, lotsRemembered)
  sale.lastCallMs = atMs
  state.changes.touchQuietly(sale)

  // The message about the start lists all of a person's lots, so the first few need no other.
  if (announced === undefined) {
    const auctionId = sale.id as string as AuctionId
    const none = { seq: undefined, recipient: undefined, price: undefined }
    context.queue({ owner: called.owner.id, kind: 'SALE_STARTED', atMs, auctionId, ...none })
    return
  }

  // The called lot itself is news if the auctioneer has jumped to it.
  for (const lot of [called, ...next])
    if (!announced.includes(findNumber(lot))) notify(context, 'LOT_COMING_UP', lot)
}
