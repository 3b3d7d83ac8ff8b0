/**
 * relist_auction: puts the unsold or unpaid units of an ended auction up for bids again, as a new auction that opens now.
 *
 * A lot stays in its sale under a new number, so the paddles, the charges and the consignor still apply. Because the new lot
 * opens, the old one can no longer be reopened.
 * Replies: auction · auction_not_found · state_changed · sale_not_found (the sale was removed) · terms_invalid · auction_exists ·
 * limit_exceeded. Events: those of a void and of a new auction, lot_relisted, an audit event.
 *
 * Source: docs/internals/spec.md RESALE6.
 */

import { count, id, mark, optional, text } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, ServerId } from '../../../../../protocol/ids.ts'
import { isLotNumber, lotIdOf, lotOfId, placeOfLot } from '../../../../../protocol/sales/lots.ts'
import type { CommandOf, DomainState, Rejected } from '../../../core/domain.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { type AuctionTerms, bySchedule } from '../../../engine/auctions/commands.ts'
import { addAuction, hasCapacity } from '../../../engine/auctions/new-auction.ts'
import { refusePrivate } from '../../../engine/auctions/sales/drafts/private-fields.ts'
import { refuseLot } from '../../../engine/auctions/sales/lots.ts'
import type { Sale } from '../../../engine/auctions/sales/sales.ts'
import { withSaleDefaults } from '../../../engine/auctions/sales/schedule.ts'
import { termsFault } from '../../../engine/auctions/terms.ts'
import { automatic, findActor, publishStaffAct } from '../../../engine/house/acts.ts'
import { type Book, isLive } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { bindLot } from '../consignors/bind-lots.ts'
import { purchaseHeld } from '../handovers/events.ts'
import { recordId } from '../ids.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { voidPurchase } from '../purchases.ts'
import { withCorrectedClass } from '../tax/classes.ts'
import { reason } from './commands.ts'
import { listVoidedAmounts } from './corrections.ts'
import { withCorrectedUnits } from './lot-units.ts'
import { findLot } from './offer-lot.ts'
import { listRelistings, lotRelisted } from './offers.ts'
import { countFreeUnits, refuseField, refuseUnits } from './purchase-checks.ts'
import { withdrawOvertaken } from './resell.ts'

type RelistAuction = CommandOf<'relist_auction'>

/** For a lot that followed its sale's schedule, and so has no duration of its own. */
const durationMsDefault = 24 * 3_600_000

export const relistAuctionCommand = declareBookCommand(
  'relist_auction',
  277,
  {
    auctionId: id<AuctionId>(),
    /** The id for a new standalone auction. It must map to the same group. A lot gets a number in its sale instead. */
    newId: id<AuctionId>(),
    serverId: id<ServerId>(),
    replaces: optional(recordId),
    lot: optional(text(16)),
    openingBid: optional(count),
    reserve: optional(count),
    dropsReserve: optional(mark),
    durationMs: optional(count),
    reason: optional(reason),
  },
  automatic,
).inBook(withStaffBook, {
  ignored: ['serverId', 'isAutomatic'],
  run(context, book, command) {
    const { atMs, state } = context
    const { auctionId: oldId, reason, replaces, serverId, subject: by } = command
    const old = findLot(state, book, oldId)
    if (old === undefined) return refuse('auction_not_found')
    if (!old.hasEnded) return refuseState('not_ended')
    const earlier = listRelistings(book, old).find(
      (one) => replaces !== undefined && one.replaces === replaces,
    )
    if (earlier !== undefined) return { ok: true, type: 'auction', auctionId: earlier.newId, seq: 1 }
    const taken = refuseUnits(book, old, 1, replaces)
    if (taken !== undefined) return taken
    const auctionId = chooseId(state, book, old, command)
    if (typeof auctionId !== 'string') return auctionId

    const replaced = replaces === undefined ? undefined : book.purchase(replaces)
    const quantity = countFreeUnits(book, old, replaced)
    const terms = withSaleDefaults(
      withCorrectedClass(
        book,
        oldId,
        withCorrectedUnits(book, old, buildTerms(old, command, quantity, atMs)),
      ),
      book.sale,
    )
    const fault = termsFault(terms, state.limits)
    if (fault !== undefined) return refuseField(/^[\w.]+/.exec(fault)?.[0] ?? 'terms')
    const fields = state.privates.get(oldId)
    const creation = {
      ...command,
      type: 'create_auction',
      auctionId,
      terms,
      subject: book.header.sellerId,
    } as const
    const refusal = refuseLot(state, creation) ?? refusePrivate(state, auctionId, fields)
    if (refusal !== undefined) return refusal
    const owner = hasCapacity(state, 1, terms.tags) ? state.servers.ownerFor(serverId, atMs) : undefined
    if (owner === undefined) return refuse('limit_exceeded')

    const voided = replaced !== undefined && isLive(replaced) ? replaced : undefined
    if (voided !== undefined)
      voidPurchase(context, book, voided, {
        ...findActor(command),
        reason: reason ?? 'Not paid, and listed again',
      })
    const { seq } = addAuction(context, creation, owner, () =>
      publishStaffAct(context, command, auctionId, voided && listVoidedAmounts(voided)),
    )
    bindLot(state, oldId)
    state.privates.copy(oldId, auctionId)
    if (owner.id !== serverId) context.gain(owner.id)
    const relisting = { auctionId: oldId, lotSeq: old.seq, newId: auctionId, quantity, by }
    book.write(context, lotRelisted, { ...relisting, ...(replaces !== undefined && { replaces }) })
    // A standalone copy has a book of its own, whose header must wait until the terms can no longer be edited.
    if (old.lot === undefined) {
      const copy = state.books.getAny(auctionId)
      copy.append(context, lotRelisted, relisting)
      const hold = state.group.has('lasting_holds') ? invoicesOf(book).staffHolds.find(oldId) : undefined
      if (hold?.type === 'purchase_held') copy.append(context, purchaseHeld, { ...hold, lotId: auctionId })
    }
    withdrawOvertaken(context, book, old, by)
    return { ok: true, type: 'auction', auctionId, seq }
  },
})

function chooseId(
  { auctions, books }: DomainState,
  { sale }: Book,
  old: Auction,
  command: RelistAuction,
): AuctionId | Rejected {
  const { lot, newId } = command
  const isFree = (id: AuctionId): boolean =>
    auctions.get(id) === undefined && auctions.endOfRemoved(id) === undefined
  if (old.lot === undefined) {
    if (lot !== undefined || lotOfId(newId) !== undefined) return refuseField('lot')
    return isFree(newId) && books.get(newId) === undefined ? newId : refuse('auction_exists')
  }
  if (sale === undefined) return refuse('sale_not_found')
  if (lot !== undefined && !isLotNumber(lot)) return refuseField('lot')
  const digits = lotOfId(old.id)?.number.replace(/[A-Z]$/, '')
  const numbers =
    lot === undefined ? [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'].map((letter) => digits + letter) : [lot]
  const number = numbers.find((one) => !isDraft(sale, one) && isFree(lotIdOf(sale.id, one)))
  return number === undefined ? refuse('auction_exists') : lotIdOf(sale.id, number)
}

const isDraft = ({ drafts }: Sale, number: string): boolean => drafts.has(placeOfLot(number))

function buildTerms(old: Auction, command: RelistAuction, quantity: number, opensAtMs: number): AuctionTerms {
  // The new lot runs for days, and would keep its former group open for as long.
  const { closingGroup: _, reserve: before, ...terms } = old.terms.asRequested()
  const { dropsReserve, openingBid = terms.openingBid, reserve = before } = command
  const durationMs = command.durationMs ?? terms.durationMs
  return {
    ...terms,
    openingBid,
    opensAtMs,
    durationMs: durationMs === bySchedule ? durationMsDefault : durationMs,
    ...(reserve !== undefined && !dropsReserve && { reserve }),
    ...(old.format.hasUnits === true && { formatTerms: { ...terms.formatTerms, quantity } }),
  }
}
