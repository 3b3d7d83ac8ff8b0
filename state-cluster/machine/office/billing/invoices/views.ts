/** Builds the views of invoices and accounts. */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import { sumPositions } from '../../../../../protocol/office/billing/position-terms.ts'
import { toLotHold } from '../../../../../protocol/office/order-marks.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { compact } from '../../../core/compact.ts'
import type { DomainState } from '../../../core/domain.ts'
import { findOwnRow } from '../../../engine/auctions/sales/party.ts'
import { isKnownToBid } from '../../../engine/auctions/visibility.ts'
import type { Book, Purchase } from '../book.ts'
import { listUnapplied, prepaidBy, sumPayments } from '../cards/cover.ts'
import { viewCardsOn, viewFunds, viewSource } from '../cards/views.ts'
import { findDepositToRefund } from '../deposits/due.ts'
import { Clearances } from '../handovers/clearance.ts'
import { describeSharing, resolveParty } from '../shared-bills.ts'
import { holderIn } from '../view.ts'
import { viewCorrections } from './corrected-account.ts'
import type { CreditNoteIssued, PaymentRecorded } from './events.ts'
import { listFunds } from './funds.ts'
import { freeDepositOf, type Invoice, invoicesOf, isDiscount, type Line, Standing } from './invoice.ts'
import { findWhoPaid, listPaidPartners, viewPaidBy } from './paid-by.ts'
import { findInvoicePosition, findPosition } from './position.ts'
import { formatNumber } from './series.ts'
import { findTaxBase, type Share, sumGross, sumNet, sumShares, toShare } from './shares.ts'
import { sumTender } from './tenders.ts'
import type {
  CreditNoteView,
  InvoiceView,
  LineView,
  PayerAccountView,
  PayerView,
  PaymentView,
} from './view.ts'
import { findWriteOff } from './write-off.ts'

/** A document states a rate only beside an amount of which the tax is that rate. */
const findRate = (share: Share, taxBasisPoints = 0): number =>
  share.tax !== 0 &&
  [undefined, true as const].some((taxesFee) => findTaxBase({ ...share, taxBasisPoints, taxesFee }, 1))
    ? taxBasisPoints
    : 0

const viewShare = (share: Share) => ({ ...toShare(share), total: sumGross(share) })

export function viewLine(line: Line, credited = false, collectedAt?: number): LineView {
  const { id, price, quantity, tax, taxBasisPoints = 0, total, value } = line
  const shared = {
    price,
    tax,
    taxBasisPoints,
    total,
    credited,
    ...(quantity !== undefined && { quantity }),
    ...(value !== undefined && { value }),
  }
  if (line.type === 'invoice_line_added')
    return {
      id,
      ...shared,
      kind: line.kind,
      description: line.description,
      premium: 0,
      fee: 0,
      ...(line.appliesTo && {
        appliesTo: line.appliesTo.lineId,
        discounted: { premium: line.appliesTo.premium, fee: line.appliesTo.fee },
        taxBasisPoints: findRate(toShare(line), taxBasisPoints),
      }),
    }
  const { auctionId, bookId, fee, premium, title: description } = line
  const lot = auctionId === bookId ? undefined : lotOfId(auctionId)?.number
  return {
    id,
    ...shared,
    kind: 'lot' as const,
    description,
    purchaseId: id,
    auctionId,
    premium,
    fee,
    ...(lot !== undefined && { lot }),
    ...(collectedAt !== undefined && { collectedAt }),
    ...compact({
      chargeClass: line.chargeClass,
      premiumBasisPoints: line.premiumBasisPoints,
      taxesFee: line.taxesFee,
    }),
  }
}

function viewHandover(book: Book, clearances: Clearances, { id }: Line): Pick<LineView, 'handover'> {
  const handover = invoicesOf(book).lineages.describe(id)
  const isOvertaken = handover === 'released' && !clearances.find(book.purchase(id) as Purchase).isReleased
  return handover === undefined || isOvertaken ? {} : { handover }
}

function viewHeldLots(
  book: Book,
  clearances: Clearances,
  lines: readonly Line[],
): Pick<InvoiceView, 'heldLots'> {
  const heldLots = lines.flatMap(({ id: purchaseId }) => {
    const purchase = book.purchase(purchaseId)
    const { holdReason, refusal } = (purchase && clearances.find(purchase)) ?? {}
    const hold = toLotHold(refusal)
    return hold === undefined ? [] : compact({ purchaseId, hold, holdReason })
  })
  return heldLots.length === 0 ? {} : { heldLots }
}

function viewRemaining(invoice: Invoice, position: number): Pick<LineView, 'remaining'> {
  const line = invoice.lines[position] as Line
  if (invoice.reductions.length === 0 || isDiscount(line)) return {}
  const remaining = viewShare(invoice.leftOf(position))
  return remaining.total === line.total ? {} : { remaining }
}

function viewPayment(book: Book, payment: PaymentRecorded, standing: Standing): PaymentView {
  const { amount, atMs: at, by, id, kind, method, partOf = id, reason, received, reference } = payment
  const parts = invoicesOf(book).tenders.get(partOf) ?? []
  const undone = standing.undone.get(id)
  return {
    ...compact({ id, kind, amount, method, at, reference, reason, by, receivedOn: received?.day }),
    ...(parts.length > 1 && { tenderAmount: sumTender(parts) }),
    ...(undone && {
      undone: compact({ cause: undone.cause, reason: undone.reason, by: undone.by, at: undone.atMs }),
    }),
    ...viewSource(book, payment),
    ...viewPaidBy(book, payment),
  }
}

function viewPayments(book: Book, standing: Standing): Pick<InvoiceView, 'payments' | 'undonePayments'> {
  const all = standing.acts.flatMap((act) =>
    act.type === 'payment_recorded' && !act.undoes ? [viewPayment(book, act, standing)] : [],
  )
  const undonePayments = all.filter(({ method, undone }) => undone && method !== 'credit')
  return {
    payments: all.filter(({ undone }) => !undone),
    ...(undonePayments.length > 0 && { undonePayments }),
  }
}

/** What earlier credits and discounts took off the premiums and fees of cancelled lines. A discount that is cancelled too has its own line. */
function viewDeducted(
  { lines, reductions }: Invoice,
  positions: readonly number[],
): Pick<LineView, 'discounted'> {
  const ids = new Set(positions.map((position) => lines[position]?.id))
  const { fee, premium } = sumShares(
    reductions.filter(({ lineId, sourceId }) => ids.has(lineId) && !ids.has(sourceId)),
  )
  return premium + fee > 0 ? { discounted: { premium, fee } } : {}
}

function viewCreditNote(invoice: Invoice, note: CreditNoteIssued): CreditNoteView {
  const { atMs: at, by, id, positions, reason, total } = note
  const all = invoice.lines
  const lines = positions.map((position) => viewLine(all[position] as Line, true))
  const addLine = (
    share: Share,
    rate: number | undefined,
    about: Pick<LineView, 'description' | 'lot' | 'appliesTo' | 'discounted'>,
  ): void => {
    const ownId = lines.length === positions.length ? id : `${id}/${lines.length + 1}`
    lines.push({
      id: ownId,
      kind: 'other',
      ...about,
      ...viewShare(share),
      taxBasisPoints: findRate(share, rate),
      credited: true,
    })
  }
  const reductions = invoice.reductions.filter(({ sourceId }) => sourceId === id)
  for (const one of reductions) {
    const { description, lot, taxBasisPoints } = viewLine(all[one.position] as Line)
    addLine(one, taxBasisPoints, compact({ description, lot, appliesTo: one.lineId }))
  }
  const assigned = sumShares(reductions)
  const { price = 0, tax = 0 } = note.adjustment ?? {}
  const rest = toShare({ price: price - sumNet(assigned), tax: tax - assigned.tax })
  const description = lines.length === 0 ? reason : 'Less discounts and earlier credits'
  if (rest.price !== 0 || rest.tax !== 0)
    addLine(rest, all.find((line) => line.tax !== 0)?.taxBasisPoints, {
      description,
      ...viewDeducted(invoice, positions),
    })
  return { id, number: formatNumber(note), reason, lines, total, at, ...(by !== undefined && { by }) }
}

function viewWriteOff({ acts, writtenOff }: Standing): Pick<InvoiceView, 'writeOff' | 'writtenOff'> {
  const last = writtenOff > 0 ? findWriteOff(acts) : undefined
  return last ? { writtenOff, writeOff: compact({ reason: last.reason, by: last.by, at: last.atMs }) } : {}
}

function viewPosition(book: Book, invoice: Invoice): Pick<InvoiceView, 'position'> {
  const position = findInvoicePosition(book, invoice)
  const { carried, disputed = 0, waiting, withheld = 0 } = position
  return carried + disputed + waiting + withheld === 0 ? {} : { position }
}

const nameInvoice = (invoice: Invoice | undefined): InvoiceView['replaces'] =>
  invoice && { id: invoice.id, number: formatNumber(invoice.issued) }

function standingUpTo({ acts, lines, total }: Invoice, actId: string): Standing {
  const standing = new Standing(total, lines)
  for (const act of acts) {
    standing.apply(act)
    if ('id' in act && act.id === actId) break
  }
  return standing
}

/** The payer's own details need no consent, so the owner of a reverse auction is always shown. */
export function viewPayer(book: Book, bidderId: SubjectId): PayerView {
  if (bidderId === book.header.sellerId) return { bidderId, disclosure: 'contact' }
  return { bidderId, ...holderIn(book, bidderId) }
}

function viewContributors(book: Book, { id, issued }: Invoice): Pick<InvoiceView, 'contributors'> {
  const ids = new Set(listFunds(book, id).map(({ origin }) => findWhoPaid(origin)))
  ids.delete(issued.payerId)
  if (ids.size === 0) return {}

  const partnerIds = listPaidPartners(book, id)
  const contributors = [...ids].map((bidderId) => ({
    bidderId,
    disclosure: holderIn(book, bidderId).disclosure,
    wasPartner: partnerIds.includes(bidderId),
  }))
  return { contributors }
}

export function viewInvoice(state: DomainState, book: Book, invoice: Invoice, upTo?: string): InvoiceView {
  const { id, issued, total } = invoice
  const {
    atMs: issuedAt,
    by: issuedBy,
    currency,
    paddle,
    payeeId,
    payerId: bidderId,
    sequence,
    series,
  } = issued
  const standing = upTo === undefined ? invoice : standingUpTo(invoice, upTo)
  const { acts, balance, cancelled, credited, paid, refunded, status } = standing
  const recipient = state.recipients.get(bidderId, issued.recipient)
  const funds = viewFunds(book, invoice)
  const details = payeeId && state.recipients.get(payeeId, issued.supplier)
  const clearances = new Clearances(state, book)
  const liveLines = invoice.lines.filter((_, at) => upTo === undefined && !cancelled.has(at))
  return {
    id,
    number: formatNumber(issued),
    series,
    sequence,
    bidderId,
    currency,
    issuedAt,
    total,
    credited,
    paid,
    refunded,
    balance,
    status,
    ...describeSharing(resolveParty(book, bidderId)),
    ...(payeeId !== undefined && { payeeId }),
    ...(paddle !== undefined && { paddle }),
    ...(recipient !== undefined && { recipient }),
    ...(issued.issuer && { issuer: issued.issuer }),
    ...(details && {
      supplier: { bidderId: payeeId, disclosure: holderIn(book, payeeId).disclosure, details },
    }),
    ...(issuedBy !== undefined && { issuedBy }),
    disclosure: viewPayer(book, bidderId).disclosure,
    lines: invoice.lines.map((line, at) =>
      Object.assign(
        viewLine(line, cancelled.has(at), invoice.findHandOver(at, standing)?.atMs),
        viewRemaining(invoice, at),
        upTo === undefined && !cancelled.has(at) && viewHandover(book, clearances, line),
        invoicesOf(book).lost.has(line.id) && { lost: true as const },
      ),
    ),
    ...viewHeldLots(book, clearances, liveLines),
    ...clearances.viewSetOffs(bidderId),
    ...viewPayments(book, standing),
    ...(funds.length > 0 && { funds }),
    ...viewContributors(book, invoice),
    ...viewWriteOff(standing),
    ...(acts.length === invoice.acts.length && viewPosition(book, invoice)),
    ...compact({
      replaces: nameInvoice(invoicesOf(book).byId.get(issued.replaces ?? '')),
      dueAt: issued.dueAtMs,
      replacedBy: nameInvoice(invoice.replacedBy),
    }),
    ...viewCardsOn(book, invoice),
    creditNotes: acts
      .filter((act) => act.type === 'credit_note_issued')
      .map((note) => viewCreditNote(invoice, note)),
  }
}

export function viewAccount(
  state: DomainState,
  book: Book,
  payerId: SubjectId,
): PayerAccountView | undefined {
  const account = invoicesOf(book).byPayer.get(payerId)
  const paddle = book.paddleOf(payerId)
  if (account === undefined && paddle === undefined) return undefined
  const clearances = new Clearances(state, book)
  const uninvoiced = account?.waiting() ?? []
  const waiting = uninvoiced.map((line) =>
    Object.assign(viewLine(line), viewHandover(book, clearances, line)),
  )
  // A sealed or absentee bid must not show, because staff may not learn of it before the close.
  const stillBidding = (paddle?.party ?? [])
    .flatMap(({ claims }) => [...claims.keys()])
    .some((lot) => {
      const bidder = findOwnRow(state, lot, payerId)
      return bidder !== undefined && !lot.hasEnded && isKnownToBid(bidder)
    })
  const depositToRefund = findDepositToRefund(state, book, payerId)
  const unapplied = sumPayments(listUnapplied(book, payerId))
  const { bidderId, ...payer } = viewPayer(book, payerId)
  return {
    bidderId,
    ...payer,
    taxExempt: paddle?.isTaxExempt === true,
    ...(state.exemptions.find(payerId, book.header.sellerId)?.isExempt && { taxExemptLater: true }),
    stillBidding,
    deposit: freeDepositOf(book, payerId),
    prepaid: prepaidBy(book, payerId),
    purchases: waiting.filter(({ kind }) => kind === 'lot'),
    lines: waiting.filter(({ kind }) => kind !== 'lot'),
    ...viewHeldLots(book, clearances, uninvoiced),
    ...clearances.viewSetOffs(payerId),
    invoices: account?.invoices.map((invoice) => viewInvoice(state, book, invoice)) ?? [],
    ...(account && viewCorrections(state, book, account)),
    position: sumPositions([findPosition(book, payerId)]),
    ...(depositToRefund > 0 && { depositToRefund }),
    ...(unapplied > 0 && { unapplied }),
  }
}
