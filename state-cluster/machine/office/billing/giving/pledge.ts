/**
 * donate, order_item and cancel_pledge: add a line to the giver's next invoice, or take it off.
 *
 * | command | rejections, in the order of the checks | events |
 * |---|---|---|
 * | donate, order_item | state_changed (`draft`) · not_the_seller · not_admitted · bidder_blocked · terms_invalid (`id`) · state_changed (`closed`, `price`, `stock`) · amount_invalid · limit_exceeded | invoice_line_added, or pledge_held |
 * | cancel_pledge | terms_invalid (`id`) · not_the_seller · state_changed (`invoiced`) | pledge_declined, invoice_line_removed, or credit_note_issued and payment_recorded |
 *
 * Source: docs/internals/spec.md GIVE2 to GIVE4.
 */

import { count, integer, optional } from '../../../../../lib/wire/codec.ts'
import {
  doubleTapMs,
  itemUnitsMax,
  pledgesPerPersonMax,
} from '../../../../../protocol/office/billing/giving-terms.ts'
import { waitingLinesMax } from '../../../../../protocol/office/billing/invoice-terms.ts'
import type { ApplyContext, CommandOf, Rejected, Reply } from '../../../core/domain.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import { refuseBlocked } from '../../../engine/auctions/sales/bidder-checks.ts'
import { join } from '../../../engine/auctions/sales/joining.ts'
import type { Paddle } from '../../../engine/auctions/sales/sales.ts'
import type { Book } from '../book.ts'
import { declareBookCommand } from '../book-commands.ts'
import { heldPledgesOf, holdPledge, isImplausible, pledgeDeclined } from '../guests/held-pledges.ts'
import { recordId } from '../ids.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { findBuyer, refuseField } from '../resale/purchase-checks.ts'
import { resolveParty } from '../shared-bills.ts'
import { giver } from './commands.ts'
import { givingOf, type Pledge } from './giving.ts'
import { cancelLine, chargeTax, type NewLine, writeLine } from './lines.ts'
import { withGivingBook } from './with-giving-book.ts'

type OrderItem = CommandOf<'order_item'>

type Donate = CommandOf<'donate'>

/** The pledges of a sale stay far enough below the largest amount for its totals and accounts to be computed. */
const pledgedAtMost = 2 ** 50
/** So one pledge, even from staff, cannot use up that sum. */
const pledgeAtMost = 2 ** 45

type Wanted = Pick<NewLine, 'kind' | 'price' | 'offeringId' | 'quantity'>

function findGiver({ state }: ApplyContext, book: Book, command: Donate | OrderItem): Paddle | Rejected {
  const { bidderId = command.subject, paddle: number, subject } = command
  if (book.sale?.stage === 'draft') return refuseState('draft')
  if (!book.hasStaff(command) && (number !== undefined || bidderId !== subject))
    return refuse('not_the_seller')
  const giverId = findBuyer(book, command) ?? subject
  if (typeof giverId !== 'string') return giverId
  const paddle = book.paddleOf(giverId)?.main
  if (state.erased.has(giverId)) return refuse('not_admitted')
  return refuseBlocked(state, giverId) ?? (paddle?.status === 'approved' ? paddle : refuse('not_admitted'))
}

/**
 * Finds an identical earlier pledge. For an appeal it may be of any age, because several clerks may record
 * one raised paddle. Other pledges are duplicates only within `doubleTapMs`.
 */
function findRepeat({ atMs }: ApplyContext, book: Book, giver: Paddle, wanted: Wanted): Reply | undefined {
  const isToAppeal = wanted.kind === 'donation' && wanted.offeringId !== undefined
  const isSame = ({ line, status }: Pledge): boolean =>
    status === 'live' &&
    (['kind', 'price', 'offeringId', 'quantity'] as const).every((name) => line[name] === wanted[name]) &&
    (isToAppeal || atMs - line.atMs < doubleTapMs)
  const earlier = givingOf(book).byPayer.get(giver.bidderId)?.findLast(isSame)
  return earlier && { ok: true, type: 'giving_record', id: earlier.line.id, isRepeat: true }
}

function addOrHold(
  context: ApplyContext,
  book: Book,
  giver: Paddle,
  command: Donate | OrderItem,
  line: NewLine,
): Reply {
  if (context.state.group.has('one_account')) {
    if (line.total > pledgeAtMost) return refuse('amount_invalid')
    if (!book.hasStaff(command) && isImplausible(book, giver, line))
      return holdPledge(context, book, giver, line, command.again)
  }
  return addPledge(context, book, giver, line)
}

/** The units of an item that a person has ordered, including those that wait for staff. */
function countUnits(book: Book, { bidderId }: Paddle, itemId: string): number {
  const { byPayer, waiting } = heldPledgesOf(book)
  const live = (givingOf(book).byPayer.get(bidderId) ?? []).filter(({ status }) => status === 'live')
  return [
    ...live.map(({ line }) => line),
    ...(byPayer.get(bidderId) ?? []).filter(({ id }) => waiting.has(id)),
  ]
    .filter(({ offeringId }) => offeringId === itemId)
    .reduce((sum, { quantity = 1 }) => sum + quantity, 0)
}

/** `id` is that of a pledge which has waited for staff. */
export function addPledge(
  context: ApplyContext,
  book: Book,
  giver: Paddle,
  line: NewLine,
  id?: string,
): Reply {
  const { byPayer, totals } = givingOf(book)
  const { bidderId } = giver
  if (line.total > pledgedAtMost - totals.donation.amount - totals.item.amount)
    return refuse('amount_invalid')
  if ((invoicesOf(book).byPayer.get(bidderId)?.lines.size ?? 0) >= waitingLinesMax)
    return { ok: false, code: 'limit_exceeded', field: 'waiting' }
  // A guest could otherwise fill the book by pledging and cancelling.
  const isOwn = giver.party.some((one) => one.bidderId === line.by)
  if (isOwn && (byPayer.get(bidderId)?.length ?? 0) >= pledgesPerPersonMax)
    return { ok: false, code: 'limit_exceeded', field: 'pledges' }
  if (isOwn) join(context.state, giver)
  return { ok: true, type: 'giving_record', id: writeLine(context, book, giver, line, id), isRepeat: false }
}

const donateCommand = declareBookCommand('donate', 340, {
  ...giver,
  amount: integer(1),
  appealId: optional(recordId),
}).inBook(withGivingBook('guests'), {
  run(context, book, command) {
    const { again, amount: price, appealId, subject: by } = command
    const giver = findGiver(context, book, command)
    if ('ok' in giver) return giver
    const { appeals, donations } = givingOf(book)
    const appeal = appealId === undefined ? undefined : appeals.get(appealId)
    if (appealId !== undefined && appeal === undefined) return refuseField('id')
    const wanted = { kind: 'donation', price, ...(appeal && { offeringId: appeal.id }) } as const
    const repeat = again ? undefined : findRepeat(context, book, giver, wanted)
    if (repeat !== undefined) return repeat
    if ((appeal?.open ?? donations) === false && !book.hasStaff(command)) return refuseState('closed')
    const description = appeal?.title ?? 'Donation'
    return addOrHold(context, book, giver, command, {
      ...wanted,
      description,
      tax: 0,
      taxBasisPoints: 0,
      total: price,
      by,
    })
  },
})

const orderItemCommand = declareBookCommand('order_item', 341, {
  ...giver,
  itemId: recordId,
  quantity: integer(1, itemUnitsMax),
  /** The unit price that the buyer saw. */
  price: optional(count),
}).inBook(withGivingBook('guests'), {
  run(context, book, command) {
    const { again, itemId: offeringId, quantity, subject: by } = command
    const giver = findGiver(context, book, command)
    if ('ok' in giver) return giver
    const giving = givingOf(book)
    const item = giving.items.get(offeringId)
    if (item === undefined) return refuseField('id')
    const wanted = { kind: 'item', price: item.price * quantity, offeringId, quantity } as const
    const repeat = again ? undefined : findRepeat(context, book, giver, wanted)
    if (repeat !== undefined) return repeat
    if (!item.open && !book.hasStaff(command)) return refuseState('closed')
    if ((command.price ?? item.price) !== item.price) return refuseState('price')
    if (item.stock !== undefined && quantity > item.stock - giving.tallyOf(offeringId).count)
      return refuseState('stock')
    const { perPerson } = item
    if (
      perPerson !== undefined &&
      !book.hasStaff(command) &&
      quantity > perPerson - countUnits(book, giver, offeringId)
    )
      return { ok: false, code: 'limit_exceeded', field: 'perPerson' }
    const value = item.value === undefined ? undefined : item.value * quantity
    const taxed =
      Math.max(wanted.price, value ?? 0) <= pledgedAtMost && chargeTax(giver, item.taxable, wanted.price)
    if (!taxed) return refuse('amount_invalid')
    const described = { description: item.title, ...(value !== undefined && { value }) }
    return addOrHold(context, book, giver, command, { ...wanted, ...described, ...taxed, by })
  },
})

/** Guests cancel only what they entered themselves, and only until it is invoiced. A repeat changes nothing. */
const cancelPledgeCommand = declareBookCommand('cancel_pledge', 342, { id: recordId }).inBook(
  withGivingBook('guests'),
  {
    run(context, book, command) {
      const { id, subject: by } = command
      const isStaff = book.hasStaff(command)
      const party = resolveParty(book, by)
      const pledge = givingOf(book).byId.get(id)
      const { byId, waiting } = heldPledgesOf(book)
      const held = pledge === undefined ? byId.get(id) : undefined
      if (held !== undefined && (isStaff || party.has(held.payerId))) {
        if (waiting.has(id)) book.write(context, pledgeDeclined, { id, payerId: held.payerId, by })
        return { ok: true, type: 'done' }
      }
      if (
        pledge === undefined ||
        pledge.status === 'replaced' ||
        !(isStaff || party.has(pledge.line.payerId))
      )
        return refuseField('id')
      if (pledge.status === 'cancelled') return { ok: true, type: 'done' }
      if (!isStaff && !party.has(pledge.line.by)) return refuse('not_the_seller')
      if (!isStaff && invoicesOf(book).placements.has(id)) return refuseState('invoiced')
      const reason = pledge.line.kind === 'item' ? 'The order was cancelled' : 'The donation was cancelled'
      cancelLine(context, book, pledge.line, { by, reason })
      return { ok: true, type: 'done' }
    },
  },
)

export const pledgeCommands = [donateCommand, orderItemCommand, cancelPledgeCommand] as const
