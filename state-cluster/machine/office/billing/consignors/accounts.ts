/**
 * Each consignor's account in a book: their live purchases, expenses, payouts and latest settlement, and the events for these.
 *
 * Source: docs/internals/spec.md CONSIGN3 to CONSIGN6.
 */
import {
  added,
  count,
  id,
  mark,
  optional,
  type RecordOf,
  text,
  type VariantOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type CommittedStatement, listCommittedExpenses } from '../../../../../protocol/ledger/statement.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import { placeOfLot } from '../../../../../protocol/sales/lots.ts'
import type { ByType } from '../../../core/command.ts'
import type { BookEvent } from '../../../core/domain.ts'
import { type ChargedTax, chargedTax, countShownTax } from '../../../engine/auctions/sales/charge-classes.ts'
import type { Book, BookPart, Purchase } from '../book.ts'
import { bookEvent } from '../events.ts'
import { recordId } from '../ids.ts'
import { received, signed } from '../invoices/events.ts'
import { type CommissionTerms, commissionTerms } from './register.ts'
import { keepSnapshot, type Snapshot } from './revisions.ts'

export const consignorId = id<SubjectId>()
const recorded = { id: recordId, consignorId, by: id<SubjectId>() }

export const expenseFields = { description: text(512), amount: count }
const methodCodes = { transfer: 1, cheque: 2, cash: 3, card: 4 }
export const payoutFields = {
  /** A repayment goes from the consignor to the auction house. */
  kind: word({ payout: 1, repayment: 2 }),
  amount: count,
  method: word(methodCodes),
  /** Empty if there is none. */
  reference: text(512),
}
export const expenseShape = { ...recorded, ...expenseFields }
export const payoutShape = { ...recorded, ...payoutFields, method: word({ ...methodCodes, set_off: 5 }) }
export const settlementShape = { consignorId, salt: text(64), commitment: text(64), by: id<SubjectId>() }

/** Precedes the first commission that is computed with these terms, so that corrections can use them too. */
export const termsApplied = bookEvent('commission_terms_applied', 288, {
  consignorId,
  terms: commissionTerms,
}).concerns({ people: ['consignorId'] })
export const expenseAdded = bookEvent('expense_added', 289, {
  ...expenseShape,
  tax: added(chargedTax),
  /** Staff gave the rate, so it does not follow the sale's. */
  hasOwnRate: added(mark),
}).concerns({ people: ['consignorId'] })
/** `id`, `amount` and `tax` are those of the expense. */
export const expenseRemoved = bookEvent('expense_removed', 290, {
  ...recorded,
  amount: count,
  tax: added(chargedTax),
}).concerns({ people: ['consignorId'] })
export const payoutRecorded = bookEvent('payout_recorded', 291, {
  ...payoutShape,
  received: added(received),
}).concerns({ people: ['consignorId'] })
/** A payout that was keyed wrongly no longer counts. `id` and the amounts are those of the payout. */
export const payoutUndone = bookEvent('payout_undone', 293, { ...payoutShape, reason: text(512) }).concerns({
  people: ['consignorId'],
})
/** The house no longer expects this much of what the consignor owes. A negative amount takes that back. */
export const statementWrittenOff = bookEvent('statement_written_off', 294, {
  consignorId,
  amount: signed,
  reason: text(512),
  by: optional(id<SubjectId>()),
}).concerns({ people: ['consignorId'] })
export const statementSettled = bookEvent('statement_settled', 292, settlementShape).concerns({
  people: ['consignorId'],
})
export const statementNumbered = bookEvent('statement_numbered', 737, {
  consignorId,
  series: text(),
  sequence: count,
}).concerns({ people: ['consignorId'] })

export const accountEvents = [
  termsApplied,
  expenseAdded,
  expenseRemoved,
  payoutRecorded,
  statementSettled,
  payoutUndone,
  statementWrittenOff,
] as const

declare module '../../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof accountEvents> {
    readonly statement_numbered: VariantOf<typeof statementNumbered>
  }
}

type Timed<Fields> = Fields & { readonly atMs: number }

export class ConsignorAccount {
  readonly consignorId: SubjectId
  /** The terms that were applied last. Each purchase also keeps its own. */
  terms: CommissionTerms | undefined = undefined
  /** The ids of the live purchases. */
  readonly purchaseIds = new Set<string>()
  readonly expenses = new Map<string, VariantOf<typeof expenseAdded>>()
  payouts: VariantOf<typeof payoutRecorded>[] = []
  settlement: Timed<RecordOf<typeof settlementShape>> | undefined = undefined
  sold = 0
  commission = 0
  expenseTotal = 0
  /** On commission and expenses. */
  tax = 0
  number: VariantOf<typeof statementNumbered> | undefined = undefined
  /** The statement as it was settled or sent, whenever that differed from the time before. */
  readonly snapshots: Snapshot[] = []
  /** Payouts less repayments. */
  paidOut = 0
  /** `paidOut` as it was when the statement was last e-mailed. */
  toldPaidOut = 0
  /** The latest event that may have made an e-mailed statement untrue. */
  lastChange: BookEvent | undefined = undefined
  /** It exceeds the debt only until the end of the log entry in which the debt fell. */
  writtenOff = 0

  constructor(id: SubjectId) {
    this.consignorId = id
  }

  get due(): number {
    return this.sold - this.commission - this.expenseTotal - this.tax
  }

  /** How much more can be sold or repaid, such that the balance stays an exact number even if every expense is removed. */
  get creditCapacity(): number {
    return amountMax - this.sold + Math.min(0, this.paidOut)
  }

  /** What the consignor owes, written off or not. */
  get debt(): number {
    return Math.max(0, this.paidOut - this.due)
  }

  get balance(): number {
    return this.due - this.paidOut + Math.min(this.writtenOff, this.debt)
  }
}

interface Share {
  readonly commissionTax?: ChargedTax
  readonly price: number
  readonly commission: number
  readonly consignorId?: SubjectId | undefined
}

interface OwnTerms {
  readonly consignorId: SubjectId
  readonly terms: CommissionTerms | undefined
}

/** A new rate of tax sets a commission again without applying any terms. A commission of nothing has no rate. */
function isOnlyRetaxed(before: Share, after: Omit<Share, 'price'>): boolean {
  const hasNewRate = before.commissionTax?.basisPoints !== after.commissionTax?.basisPoints
  return (
    before.consignorId === after.consignorId && hasNewRate && before.commission > 0 && after.commission > 0
  )
}

class Accounts {
  /** By the id of a purchase, live or void. They are folded from events that earlier releases wrote too. */
  readonly ownTerms = new Map<string, OwnTerms>()
  readonly byConsignor = new Map<SubjectId, ConsignorAccount>()
  /** By the id of a live purchase. */
  private readonly shares = new Map<string, Share>()

  /** The accounts that the event being folded names, each with its amounts from before. */
  private readonly opened = new Map<ConsignorAccount, Pick<ConsignorAccount, 'due' | 'paidOut'>>()

  fold(event: BookEvent): void {
    this.apply(event)
    if (this.opened.size === 0) return

    const isHammer = event.type === 'purchase_recorded' && event.by === undefined
    for (const [account, { due, paidOut }] of this.opened) {
      // An unsettled statement says that it is provisional, so further lots are news only at the settlement.
      if (isHammer && account.settlement === undefined) continue
      if (account.due !== due || account.paidOut !== paidOut || event.type === 'statement_settled')
        account.lastChange = event
    }
    this.opened.clear()
  }

  private apply(event: BookEvent): void {
    switch (event.type) {
      case 'purchase_recorded':
        this.setShare(event.id, event)
        this.keepTerms(event.id, event.consignorId, event.replaces)
        break
      case 'purchase_voided':
        this.setShare(event.purchaseId, undefined)
        break
      case 'commission_set': {
        const before = this.shares.get(event.purchaseId)
        if (before === undefined) break
        this.setShare(event.purchaseId, { ...event, price: before.price })
        if (!isOnlyRetaxed(before, event)) this.keepTerms(event.purchaseId, event.consignorId)
        break
      }
      case 'commission_terms_applied':
        this.open(event.consignorId).terms = event.terms
        break
      case 'expense_added':
        this.open(event.consignorId).expenses.set(event.id, event)
        this.open(event.consignorId).expenseTotal += event.amount
        this.open(event.consignorId).tax += countShownTax(event.tax)
        break
      case 'expense_removed':
        this.open(event.consignorId).expenses.delete(event.id)
        this.open(event.consignorId).expenseTotal -= event.amount
        this.open(event.consignorId).tax -= countShownTax(event.tax)
        break
      case 'payout_recorded':
        this.open(event.consignorId).payouts.push(event)
        this.open(event.consignorId).paidOut += event.kind === 'payout' ? event.amount : -event.amount
        break
      case 'payout_undone': {
        const account = this.open(event.consignorId)
        account.payouts = account.payouts.filter(({ id }) => id !== event.id)
        account.paidOut -= event.kind === 'payout' ? event.amount : -event.amount
        break
      }
      case 'statement_written_off':
        this.open(event.consignorId).writtenOff += event.amount
        break
      case 'statement_settled':
        this.open(event.consignorId).settlement = event
        this.noteIssued(event.consignorId, event.atMs)
        break
      case 'document_sent':
        if (event.consignorId !== undefined) this.noteSent(event.consignorId, event.atMs)
        break
      case 'statement_numbered':
        this.open(event.consignorId).number = event
        break
      default:
    }
  }

  takeSnapshot({ due, expenses, purchaseIds }: ConsignorAccount, atMs: number): Snapshot {
    const lots = [...purchaseIds].map((purchaseId) => {
      const { commission, commissionTax, price } = this.shares.get(purchaseId) as Share
      return { purchaseId, amount: price - commission - countShownTax(commissionTax) }
    })
    return { atMs, due, lots, expenses: [...expenses.values()] }
  }

  /** A purchase has the terms of the one that it replaces for the same consignor, or else those that were just applied. */
  private keepTerms(purchaseId: string, id: SubjectId | undefined, replaces = ''): void {
    const inherited = this.ownTerms.get(replaces)
    if (id === undefined) this.ownTerms.delete(purchaseId)
    else if (inherited?.consignorId === id) this.ownTerms.set(purchaseId, inherited)
    else this.ownTerms.set(purchaseId, { consignorId: id, terms: this.byConsignor.get(id)?.terms })
  }

  private noteIssued(id: SubjectId, atMs: number): void {
    const account = this.byConsignor.get(id)
    if (account !== undefined) keepSnapshot(account.snapshots, this.takeSnapshot(account, atMs))
  }

  private noteSent(id: SubjectId, atMs: number): void {
    const account = this.byConsignor.get(id)
    if (account !== undefined) account.toldPaidOut = account.paidOut
    this.noteIssued(id, atMs)
  }

  private open(id: SubjectId): ConsignorAccount {
    const account = this.byConsignor.getOrInsertComputed(id, () => new ConsignorAccount(id))
    if (!this.opened.has(account)) this.opened.set(account, { due: account.due, paidOut: account.paidOut })
    return account
  }

  private setShare(purchaseId: string, share: Share | undefined): void {
    this.count(purchaseId, this.shares.get(purchaseId), -1)
    this.count(purchaseId, share, 1)
    if (share === undefined) this.shares.delete(purchaseId)
    else this.shares.set(purchaseId, share)
  }

  private count(purchaseId: string, share: Share | undefined, sign: 1 | -1): void {
    if (share?.consignorId === undefined) return
    const account = this.open(share.consignorId)
    account.sold += sign * share.price
    account.commission += sign * share.commission
    account.tax += sign * countShownTax(share.commissionTax)
    if (sign === 1) account.purchaseIds.add(purchaseId)
    else account.purchaseIds.delete(purchaseId)
  }
}

const part: BookPart<Accounts> = {
  create: () => new Accounts(),
  fold: (accounts, event) => accounts.fold(event),
}

/** The accounts of everybody whom the book has named as a consignor, in order of appearance. */
export const listAccounts = (book: Book): Iterable<ConsignorAccount> => book.part(part).byConsignor.values()

/** An empty account if the book does not name this consignor. Get it again after writing to the book. */
export const findAccount = (book: Book, id: SubjectId): ConsignorAccount =>
  book.part(part).byConsignor.get(id) ?? new ConsignorAccount(id)

/** The terms under which a purchase was sold, or to which staff have repriced it. */
export const findOwnTerms = (book: Book, purchaseId: string): CommissionTerms | undefined =>
  book.part(part).ownTerms.get(purchaseId)?.terms

/** The events that changed what is due to a consignor, in order, each with the difference. */
export function* listDueChanges(book: Book, id: SubjectId): Iterable<readonly [BookEvent, number]> {
  if (!book.part(part).byConsignor.has(id)) return
  const replayed = new Accounts()
  let before = 0
  for (const event of book.events) {
    replayed.fold(event)
    const due = replayed.byConsignor.get(id)?.due ?? 0
    if (due !== before) yield [event, due - before]
    before = due
  }
}

export const takeSnapshot = (book: Book, account: ConsignorAccount): Snapshot =>
  book.part(part).takeSnapshot(account, 0)

/** In catalogue order, which does not depend on when a purchase was linked. */
export function listSold(book: Book, { purchaseIds }: ConsignorAccount): Purchase[] {
  return [...purchaseIds]
    .map((purchaseId) => book.purchase(purchaseId) as Purchase)
    .map((purchase) => ({ purchase, key: `${purchase.lot ? placeOfLot(purchase.lot) : ''} ${purchase.id}` }))
    .sort((one, other) => (one.key < other.key ? -1 : 1))
    .map(({ purchase }) => purchase)
}

/** What a settlement would commit to now. */
export function buildCommitted(book: Book, account: ConsignorAccount): CommittedStatement {
  return {
    saleId: book.id,
    consignorId: account.consignorId,
    currency: book.header.currency,
    lots: listSold(book, account).map(({ auctionId, commission, id: purchaseId, price }) => ({
      auctionId,
      purchaseId,
      price,
      commission,
    })),
    expenses: listCommittedExpenses([...account.expenses.values()], account.tax),
    due: account.due,
  }
}
