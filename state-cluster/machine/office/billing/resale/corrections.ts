/**
 * correct_purchase, cancel_purchase, merge_paddles and set_tax_exempt: staff replace or void purchases, at any later time.
 *
 * Replies: purchases_changed · sale_not_found · state_changed (the purchase is void) · terms_invalid · the refusals of
 * purchase-checks.ts · amount_invalid. Events: those of a void and a purchase; `won` and `lost` for the buyers; an audit event.
 * Outbox entries: WON_AUCTION for a new buyer.
 *
 * Source: docs/internals/spec.md RESALE1, RESALE8.
 */

import { added, count, flag, id, optional, record, text } from '../../../../../lib/wire/codec.ts'
import { multiplierMax } from '../../../../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Amount, addCapped, amountMax } from '../../../../../protocol/money.ts'
import { purchasesPerStep } from '../../../../../protocol/office/billing/resale-terms.ts'
import { findClass } from '../../../../../protocol/sales/charges.ts'
import type { ApplyContext, Rejected, Reply } from '../../../core/domain.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { limitOf, publicExposureOf } from '../../../engine/auctions/sales/bidder-checks.ts'
import { capAfterWin } from '../../../engine/auctions/sales/limit-cuts.ts'
import { type ActFacts, automatic, findActor, publishStaffAct } from '../../../engine/house/acts.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { moveDeposit, refuseDepositMove } from '../deposits/record-deposit.ts'
import { movePledges, retaxOrders } from '../giving/lines.ts'
import { recordId } from '../ids.ts'
import { asOneCorrection } from '../invoices/cancel.ts'
import { mergeAccounts } from '../invoices/carry.ts'
import { hasOtherExemption } from '../invoices/inherit.ts'
import { chargesFor, factsOfPurchase, type PurchaseCharges, voidPurchase } from '../purchases.ts'
import { resolveParty } from '../shared-bills.ts'
import { exemptRates } from '../tax/classes.ts'
import { buyer, reason } from './commands.ts'
import { wasMultiplied } from './lot-units.ts'
import { correctWinNotice, tellRegainedWins } from './notices.ts'
import { isTaxExempt, taxExemptionSet } from './offers.ts'
import { findBuyer, hasPayerConsent, refuseBuyer, refuseField, refuseOverLimit } from './purchase-checks.ts'
import { resell, withdrawOvertaken } from './resell.ts'

interface Change {
  readonly old: Purchase
  readonly bidderId: SubjectId
  readonly price: Amount
  readonly charges: PurchaseCharges
  /** Default: unchanged. */
  readonly quantity?: number
}

export function applyChanges(
  context: ApplyContext,
  book: Book,
  changes: readonly Change[],
  {
    by,
    isMerge = false,
    isNews = false,
    reason,
  }: {
    readonly by: SubjectId
    readonly reason: string
    readonly isMerge?: boolean
    readonly isNews?: boolean
  },
): Reply {
  const created = changes.map(({ bidderId, charges, old, price, quantity = old.quantity }) => {
    const auction = context.state.auctions.get(old.auctionId)
    const lot = { ...factsOfPurchase(old), ...(auction && { seq: auction.seq, epoch: auction.epoch }) }
    const isCovered = old.hasConsent && price <= old.price && (lot.isReverse || bidderId === old.bidderId)
    const hasConsent = isCovered || hasPayerConsent(book, auction, { bidderId, price, by })
    const replaces = old.id
    const sold = { lot, bidderId, price, quantity, charges, hasConsent, replaces, by, reason }
    const { id } = resell(context, book, { ...sold, isMerge, isNews, via: 'correction' })
    if (auction !== undefined) withdrawOvertaken(context, book, auction, by)
    return id
  })
  for (const bidderId of new Set(changes.map((change) => change.bidderId)))
    capAfterWin(context, book.paddleOf(bidderId))
  return { ok: true, type: 'purchases_changed', voided: changes.map(({ old }) => old.id), created }
}

/** The charges at a new price or for a new buyer. They are computed from the sale's terms, or kept, but never guessed. */
function findCharges(
  book: Book,
  old: Purchase,
  bidderId: SubjectId,
  price: Amount,
  className: string | undefined = old.chargeClass?.name,
): PurchaseCharges | Rejected {
  if (old.hasUnknownCharges) return refuseField('unknown_charges')
  if (hasTerms(book))
    return (
      chargesFor(book, { ...factsOfPurchase(old), className }, bidderId, price) ?? refuse('amount_invalid')
    )
  const { fee, premium, tax, taxBasisPoints } = old
  if (price !== old.price) return refuseField('unknown_charges')
  return { premium, tax, fee, ...(taxBasisPoints !== undefined && { taxBasisPoints }) }
}

/** The charges of a purchase that a merge or a link gives to another payer. Before `traced_money`, they are computed again. */
export const findMovedCharges = (
  book: Book,
  old: Purchase,
  bidderId: SubjectId,
): PurchaseCharges | Rejected =>
  book.isTraced && !old.hasUnknownCharges ? old : findCharges(book, old, bidderId, old.price)

const hasTerms = ({ header }: Book): boolean => header.kind === 'auction' || header.charges !== undefined

function checkStated(
  book: Book,
  old: Purchase,
  stated: PurchaseCharges,
  price: Amount,
): PurchaseCharges | Rejected {
  const wasStated = book.purchasesOfLot(old.auctionId).some(({ hasUnknownCharges }) => hasUnknownCharges)
  if (hasTerms(book) && !wasStated) return refuseField('charges')
  const { fee, premium, tax } = stated
  if (price + premium + tax + fee > amountMax) return refuse('amount_invalid')
  return { ...stated, ...(tax === 0 && { taxBasisPoints: 0 }) }
}

function findLive(book: Book, purchaseId: string): Purchase | Rejected {
  const purchase = book.purchase(purchaseId)
  if (purchase === undefined) return refuse('sale_not_found')
  return isLive(purchase) ? purchase : refuseState('void')
}

/** The price of all units after a correction. Unless it is stated, it follows their number, rounded down. */
function findCorrectedPrice(book: Book, old: Purchase, quantity: number, stated?: Amount): Amount | Rejected {
  if (quantity === old.quantity) return stated ?? old.price
  if (!wasMultiplied(book, old) || quantity < 1 || quantity > multiplierMax) return refuseField('quantity')

  const price = stated ?? Number((BigInt(old.price) * BigInt(quantity)) / BigInt(old.quantity))
  return price > amountMax ? refuse('amount_invalid') : price
}

/** Naming somebody for whom the buyer pays leaves the lot on the same bill, so it keeps its buyer and their terms. */
function findCorrectedBuyer(
  { state }: ApplyContext,
  book: Book,
  old: Purchase,
  namedId: SubjectId,
): SubjectId {
  const staysOnBill = book.paddleOf(namedId)?.main.bidderId === old.bidderId
  return staysOnBill && state.group.has('timed_sales') ? old.bidderId : namedId
}

const correctPurchaseCommand = declareBookCommand(
  'correct_purchase',
  272,
  {
    purchaseId: recordId,
    ...buyer,
    price: optional(count),
    /** Only for a purchase whose charges are unknown. */
    charges: optional(record('stated charges', { premium: count, tax: count, fee: count })),
    reason,
  },
  {
    /** The right charge class. Empty: none. */
    chargeClass: added(text()),
    /** The right number of units, for a lot with a multiplier. Without `price`, each unit keeps its price. */
    quantity: added(count),
  },
).inBook(withStaffBook, {
  run(context, book, command) {
    const old = findLive(book, command.purchaseId)
    if ('ok' in old) return old
    const namedId = findBuyer(book, command) ?? old.bidderId
    if (typeof namedId !== 'string') return namedId
    const bidderId = findCorrectedBuyer(context, book, old, namedId)
    const { charges: stated, quantity = old.quantity, reason, subject: by } = command
    const price = findCorrectedPrice(book, old, quantity, command.price)
    if (typeof price !== 'number') return price

    const isSameBuyer = bidderId === old.bidderId
    const oldClass = old.chargeClass?.name ?? ''
    const { chargeClass = oldClass } = command
    if (command.chargeClass && !findClass(book.header.charges, chargeClass)) return refuseField('chargeClass')
    if (
      namedId === old.bidderId &&
      price === old.price &&
      quantity === old.quantity &&
      chargeClass === oldClass &&
      stated === undefined
    )
      return refuseField('unchanged')
    // A buyer who has been blocked since can still be given a lower price.
    if (!isSameBuyer || price > old.price) {
      const auction: Auction | undefined = context.state.auctions.get(old.auctionId)
      const refusal =
        refuseBuyer(context.state, book, auction, bidderId) ??
        refuseOverLimit(book, bidderId, isSameBuyer ? price - old.price : price, 'staff')
      if (refusal !== undefined) return refusal
    }
    const charges = stated
      ? checkStated(book, old, stated, price)
      : findCharges(book, old, bidderId, price, chargeClass)
    if ('ok' in charges) return charges
    const reply = applyChanges(context, book, [{ old, bidderId, price, quantity, charges }], { by, reason })
    publishStaffAct(context, command, old.auctionId)
    return reply
  },
})

export const listVoidedAmounts = (purchase: Purchase): NonNullable<ActFacts['amounts']> =>
  (['price', 'total'] as const).map((name) => ({ name, before: purchase[name], after: 0 }))

const cancelPurchaseCommand = declareBookCommand(
  'cancel_purchase',
  273,
  { purchaseId: recordId, reason },
  automatic,
).inBook(withStaffBook, {
  ignored: ['isAutomatic'],
  run(context, book, command) {
    const purchase = findLive(book, command.purchaseId)
    if ('ok' in purchase) return purchase
    voidPurchase(context, book, purchase, { ...findActor(command), reason: command.reason })
    publishStaffAct(context, command, purchase.auctionId, listVoidedAmounts(purchase))
    return { ok: true, type: 'purchases_changed', voided: [purchase.id], created: [] }
  },
})

/** Moves up to `purchasesPerStep` purchases. The money follows them, but open bids stay with the paddle that is closed. */
const mergePaddlesCommand = declareBookCommand('merge_paddles', 278, {
  from: count,
  into: count,
  reason,
}).inBook(withStaffBook, {
  run(context, book, command) {
    const { state } = context
    const [from, into] = [command.from, command.into].map((number) => book.sale?.paddleNumbered(number))
    if (book.sale === undefined) return refuse('sale_not_found')
    if (from === undefined || into === undefined) return { ok: false, code: 'not_admitted', field: 'paddle' }
    if (from === into) return refuseField('into')
    const { bidderId } = into
    const all = book.purchasesOf(from.bidderId).filter(isLive)
    const sum = all.reduce((total, { price }) => addCapped(total, price), 0)
    const limit = limitOf(into, addCapped(into.deposit, from.deposit))
    const refusal =
      refuseBuyer(state, book, undefined, bidderId) ??
      (sum > 0 && sum > limit - publicExposureOf(into) ? refuse('over_limit') : undefined) ??
      refuseDepositMove(state, from, into)
    if (refusal !== undefined) return refusal
    const changes: Change[] = []
    for (const old of all.slice(0, purchasesPerStep)) {
      const charges =
        refuseBuyer(state, book, state.auctions.get(old.auctionId), bidderId) ??
        findMovedCharges(book, old, bidderId)
      if ('ok' in charges) return charges
      changes.push({ old, bidderId, price: old.price, charges })
    }

    // The purchases that move get their own notices, so a later step of a long merge must not announce them again.
    if (from.status !== 'refused') tellRegainedWins(context, book, from.bidderId, bidderId)
    // The two accounts stay apart, so the first one no longer has these lots.
    if (book.hasOnePosition) for (const { old } of changes) correctWinNotice(context, book, 'WIN_UNDONE', old)

    if (from.status !== 'blocked') from.status = 'refused'
    state.changes.touch(from)
    const { reason, subject: by } = command
    const isNews = state.group.has('timed_sales') && from.main !== into.main
    const reply = asOneCorrection(context, book, () => {
      const moved = applyChanges(context, book, changes, { by, reason, isMerge: true, isNews })
      moveDeposit(
        context,
        from,
        into,
        () => `merge-${state.books.newId(book, 'd').slice(book.id.length + 1)}`,
      )
      movePledges(context, book, from, into, { by, reason })
      return moved
    })
    mergeAccounts(context, book, { payerId: from.bidderId, intoId: bidderId, by })
    publishStaffAct(context, command, `${book.id}/${from.number}`)
    return reply
  },
})

/** Corrects up to `purchasesPerStep` purchases. One whose charges are unknown waits for its own correction. */
const setTaxExemptCommand = declareBookCommand('set_tax_exempt', 279, {
  bidderId: id<SubjectId>(),
  isExempt: flag,
  reason: optional(reason),
}).inBook(withStaffBook, {
  run(context, book, command) {
    const { isExempt, subject: by } = command
    const bidderId = resolveParty(book, command.bidderId).billedId
    const paddle = book.paddleOf(bidderId)
    if (paddle === undefined) return refuse('not_admitted')
    const isChanged = isTaxExempt(book, bidderId) !== isExempt || hasOtherExemption(book, bidderId, isExempt)
    if (isChanged) {
      paddle.isTaxExempt = isExempt || undefined
      context.state.changes.touch(paddle)
      book.write(context, taxExemptionSet, { bidderId, isExempt, by })
      publishStaffAct(context, command, `${book.id}/${paddle.number}`)
    }
    const changes = book
      .purchasesOf(bidderId)
      .filter(
        (old) => isLive(old) && !old.hasUnknownCharges && (isExempt ? old.tax > 0 : old.taxBasisPoints === 0),
      )
      .flatMap((old): Change[] => {
        const { chargeClass, price } = old
        const charges = isExempt
          ? {
              ...old,
              tax: 0,
              taxBasisPoints: 0,
              ...(chargeClass && { chargeClass: { ...chargeClass, ...exemptRates } }),
            }
          : chargesFor(book, factsOfPurchase(old), bidderId, price)
        return charges === undefined || charges.tax === old.tax ? [] : [{ old, bidderId, price, charges }]
      })
    const reason =
      command.reason ?? (isExempt ? 'The buyer is exempt from tax' : 'The buyer is not exempt from tax')
    return asOneCorrection(context, book, () => {
      if (isChanged) retaxOrders(context, book, paddle, { by, reason })
      return applyChanges(context, book, changes.slice(0, purchasesPerStep), { by, reason })
    })
  },
})

export const correctionCommands = [
  correctPurchaseCommand,
  cancelPurchaseCommand,
  mergePaddlesCommand,
  setTaxExemptCommand,
] as const
