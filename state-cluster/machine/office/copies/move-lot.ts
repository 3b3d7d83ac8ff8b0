/**
 * The steps that take a lot from one sale to another, which may be in another group.
 *
 *   there   release_lot (old sale) ──► receive_lot (new sale) ── refused ──► restore_lot (old sale)
 *   back    recall_lot (new sale)  ──► restore_lot (old sale)
 *
 * A plain copy needs only receive_lot. Replies: done · state_changed · auction_not_found · sale_not_found. Events: those of
 * moves.ts, those of a new lot, and an audit event.
 *
 * Invariant: at most one of the two sales can sell a moved lot, however often and however late a step is repeated.
 * Source: docs/internals/spec.md MOVE1 to MOVE3.
 */

import { added, count, id, optional, text } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { findClass } from '../../../../protocol/sales/charges.ts'
import { isLotNumber, lotIdOf, lotOfId, placeOfLot } from '../../../../protocol/sales/lots.ts'
import { declareCommand } from '../../core/command.ts'
import { compact } from '../../core/compact.ts'
import type { ApplyContext, CommandOf, DomainState, Reply } from '../../core/domain.ts'
import { refuse, refuseState } from '../../core/refuse.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { auctionTerms, privateFields } from '../../engine/auctions/commands.ts'
import { createAuction } from '../../engine/auctions/create-auction.ts'
import { formerTexts } from '../../engine/auctions/sales/drafts/private-fields.ts'
import { lotFault } from '../../engine/auctions/sales/lots.ts'
import type { Sale } from '../../engine/auctions/sales/sales.ts'
import { placeFault } from '../../engine/auctions/sales/schedule.ts'
import { publishStaffAct } from '../../engine/house/acts.ts'
import type { Book } from '../billing/book.ts'
import { withAnyBook, withBook } from '../billing/book-commands.ts'
import { alignText } from '../billing/consignors/lot-texts.ts'
import { bookIdOfAuction } from '../billing/ids.ts'
import { invoicesOf } from '../billing/invoices/invoice.ts'
import {
  keyOfMove,
  lotReceived,
  lotReleased,
  lotRestored,
  type Receipt,
  readMoves,
} from '../billing/lot-moves.ts'
import { findLot } from '../billing/resale/offer-lot.ts'
import { countFreeUnits } from '../billing/resale/purchase-checks.ts'
import { withdrawOvertaken } from '../billing/resale/resell.ts'
import { lotId, moveId, saleId, sender } from './commands.ts'

type ReceiveLot = CommandOf<'receive_lot'>

const done: Reply = { ok: true, type: 'done' }

/** Whether the lot has ended, and is still this sale's to dispose of. */
export const isLeftOver = (book: Book, lot: Auction): boolean => lot.hasEnded && countFreeUnits(book, lot) > 0

export const findStaffHold = ({ group }: DomainState, book: Book, lotId: AuctionId) =>
  group.has('lasting_holds') ? invoicesOf(book).staffHolds.find(lotId) : undefined

/** Without `to`, the lot has gone back to its owner. */
const releaseLotCommand = declareCommand('release_lot', 674, {
  auctionId: lotId,
  sender,
  moveId,
  to: optional(saleId),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { auctionId: lotId, moveId, sender, to } = command
    return withBook(context, { bookId: bookIdOfAuction(lotId) }, (book) => {
      if (readMoves(book).everReleased.has(keyOfMove(moveId, lotId))) return done
      const lot = findLot(context.state, book, lotId)
      if (lot === undefined) return refuse('auction_not_found')
      if (!isLeftOver(book, lot)) return refuseState('not_unsold')
      book.write(context, lotReleased, { lotId, lotSeq: lot.seq, moveId, ...(to && { to }) })
      withdrawOvertaken(context, book, lot, sender.subject)
      publishStaffAct(context, { ...sender, type: to ? 'move_lot' : 'return_lot' }, lotId)
      return done
    })
  },
})

/** A refusal is recorded too, because the old sale gets the lot back on the strength of it. */
const receiveLotCommand = declareCommand('receive_lot', 675, {
  saleId,
  sender,
  moveId,
  from: lotId,
  serverId: id<ServerId>(),
  /** The lot gets the first free number from this one. Absent: it keeps its number if that is free. */
  firstLot: optional(count),
  terms: auctionTerms,
  private: privateFields,
  /** Why staff hold the lot in its old sale. */
  holdReason: added(text()),
  /** The lot's consignor in its old sale, whomever its field would name today. */
  consignorId: added(id<SubjectId>()),
  formerTexts: added(formerTexts),
}).as({
  feature: (command) => command.formerTexts && 'counted_book',
  mayRepeat: true,
  run(context, command) {
    const { from, holdReason, moveId, saleId } = command
    const move = compact({ moveId, from, holdReason })
    return withAnyBook(context, { bookId: saleId }, (book) => {
      const { lotId, refusal = 'recalled' } =
        readMoves(book).receipts.get(keyOfMove(moveId, from)) ??
        book.append(context, lotReceived, { ...move, ...addLot(context, book.sale, command) })
      return lotId === undefined ? refuseState(refusal) : done
    })
  },
})

function addLot(
  context: ApplyContext,
  sale: Sale | undefined,
  command: ReceiveLot,
): Pick<Receipt, 'lotId' | 'refusal'> {
  if (sale === undefined) return { refusal: 'sale_not_found' }
  const { sender, serverId, terms } = command
  // Staff read this refusal beside the lot, and did not type the field that `lotFault` names.
  if (terms.chargeClass !== undefined && !findClass(sale.terms.charges, terms.chargeClass))
    return { refusal: `the other sale has no charge class "${terms.chargeClass}": add it to that sale first` }
  const fault = lotFault(terms, sale.terms) ?? placeFault(terms, sale)
  if (fault !== undefined) return { refusal: fault }
  const number = chooseNumber(context, sale, command)
  if (!isLotNumber(number)) return { refusal: 'limit_exceeded' }
  const lotId = lotIdOf(sale.id, number)
  const reply = createAuction(context, {
    type: 'create_auction',
    subject: sender.subject,
    requestId: sender.requestId,
    serverId,
    auctionId: lotId,
    terms,
    private: command.private,
    staffRole: sender.operator ? 'operator' : 'seller',
  })
  if (!reply.ok) return { refusal: reply.code }

  context.state.privates.bindConsignor(lotId, command.consignorId)
  context.state.privates.inheritFormerTexts(lotId, command.formerTexts)
  alignText(context.state, lotId)
  return { lotId }
}

function chooseNumber(context: ApplyContext, { lots }: Sale, { firstLot, from }: ReceiveLot): string {
  const own = lotOfId(from)?.number
  if (firstLot === undefined && own !== undefined && !lots.has(placeOfLot(own))) return own
  let number = firstLot ?? lots.size + 1
  for (; lots.has(placeOfLot(String(number))); number++) context.searched(1)
  return String(number)
}

/** Whether a received lot no longer exists, because it or its draft sale was deleted. */
export function isDeleted({ auctions, sales }: DomainState, lotId: AuctionId | undefined): boolean {
  return (
    lotId === undefined ||
    (sales.draftOf(lotId) ?? auctions.get(lotId) ?? auctions.endOfRemoved(lotId)) === undefined
  )
}

/** Gives up a lot that is a draft, withdrawn or unsold. If the lot has not arrived yet, it never will. */
const recallLotCommand = declareCommand('recall_lot', 676, { saleId, sender, moveId, from: lotId }).as({
  mayRepeat: true,
  run(context, { from, moveId, saleId, sender }) {
    const { state } = context
    return withAnyBook(context, { bookId: saleId }, (book) => {
      const receipt = readMoves(book).receipts.get(keyOfMove(moveId, from))
      const lotId = receipt?.lotId
      if (receipt !== undefined && lotId === undefined) return done
      if (lotId !== undefined && !isDeleted(state, lotId)) {
        const lot = state.auctions.get(lotId)
        if (book.sale?.stage === 'draft') {
          state.sales.deleteLot(book.sale, lotId)
          state.privates.set(lotId, [])
        } else if (lot !== undefined && isLeftOver(book, lot)) {
          // The old sale does not know of a hold that staff have put on the lot here.
          if (findStaffHold(state, book, lotId)?.type === 'purchase_held') return refuseState('held')
          const to = bookIdOfAuction(from) as SaleId
          book.append(context, lotReleased, { lotId, lotSeq: lot.seq, moveId, to, isRecalled: true })
          withdrawOvertaken(context, book, lot, sender.subject)
        } else return refuseState('in_use')
        publishStaffAct(context, { ...sender, type: 'move_lot' }, saleId)
      }
      book.append(context, lotReceived, { moveId, from })
      return done
    })
  },
})

const restoreLotCommand = declareCommand('restore_lot', 677, { lotId, sender, moveId }).as({
  mayRepeat: true,
  run(context, { lotId, moveId, sender }) {
    return withBook(context, { bookId: bookIdOfAuction(lotId) }, (book) => {
      const release = readMoves(book).releases.get(lotId)
      if (release?.moveId !== moveId) return done
      if (release.isRecalled) return refuseState('recalled')
      book.write(context, lotRestored, { lotId })
      publishStaffAct(context, { ...sender, type: 'restore_lot' }, lotId)
      return done
    })
  },
})

export const moveLotCommands = [
  releaseLotCommand,
  receiveLotCommand,
  recallLotCommand,
  restoreLotCommand,
] as const
