/**
 * A book: the record of who owes what in one sale, or in one auction outside a sale.
 *
 * It is the fold of its stream of events, and can be dropped from memory and read again at any time (books.ts). So change it
 * only with `write`, and keep no reference to it beyond one command or read.
 *
 * Source: docs/internals/spec.md PURCHASE1, PURCHASE5.
 */
import type { Plain, Variant } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { Amount } from '../../../../protocol/money.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { fail } from '../../core/assert.ts'
import type { ApplyContext, BookEvent } from '../../core/domain.ts'
import type { Sales } from '../../engine/auctions/sales/sale-store.ts'
import { isLedBy, type Paddle, type Sale } from '../../engine/auctions/sales/sales.ts'
import { type BookHeader, bookDescribed, type PurchaseFacts } from './events.ts'
import type { BookId } from './ids.ts'

export interface Purchase extends Omit<PurchaseFacts, 'consignorId' | 'commission'> {
  readonly bookId: BookId
  /** The lot number, in a sale. */
  readonly lot: string | undefined
  consignorId: SubjectId | undefined
  commission: Amount
  /** Absent while the purchase is live. */
  voided: { readonly atMs: number; readonly by: SubjectId | undefined; readonly reason: string } | undefined
}

/**
 * A sub-domain's state in a book. `book.part(…)` creates it on first use and folds in every event of the book, purchases
 * included, in order. The fold must depend on nothing but the events, because it runs again whenever the book is read from disk.
 */
export interface BookPart<Part> {
  create(): Part
  fold(part: Part, event: BookEvent): void
}

/** Collects what the books write during one log entry. */
export interface BookWriter {
  readonly isTraced: boolean
  readonly hasPositions: boolean
  readonly hasOnePosition: boolean
  readonly hasTimedSales: boolean
  queue(context: ApplyContext, event: BookEvent, joined: readonly SubjectId[]): void
}

type Fields<Event> = Omit<Event, 'type' | 'bookId' | 'atMs'>

export const isLive = ({ voided }: Purchase): boolean => voided === undefined

export function headerOfSale({ listedAs, sellerId, terms }: Sale): BookHeader {
  const { auctioneers, charges, currency, staff, title } = terms
  return {
    kind: 'sale',
    sellerId,
    auctioneers,
    currency,
    title,
    charges,
    ...(staff && { staff }),
    ...(listedAs && { listedAs }),
  }
}

/** Lists every field, because copying with a spread makes objects that are several times slower and larger. */
function toPurchase(bookId: BookId, facts: PurchaseFacts): Purchase {
  return {
    id: facts.id,
    auctionId: facts.auctionId,
    title: facts.title,
    quantity: facts.quantity,
    via: facts.via,
    bidderId: facts.bidderId,
    payerId: facts.payerId,
    payeeId: facts.payeeId,
    paddle: facts.paddle,
    disclosure: facts.disclosure,
    currency: facts.currency,
    price: facts.price,
    premium: facts.premium,
    tax: facts.tax,
    taxBasisPoints: facts.taxBasisPoints,
    fee: facts.fee,
    total: facts.total,
    hasUnknownCharges: facts.hasUnknownCharges,
    consignorId: facts.consignorId,
    commission: facts.commission,
    value: facts.value,
    hasConsent: facts.hasConsent,
    soldAtMs: facts.soldAtMs,
    seq: facts.seq,
    epoch: facts.epoch,
    replaces: facts.replaces,
    by: facts.by,
    reason: facts.reason,
    chargeClass: facts.chargeClass,
    commissionTax: facts.commissionTax,
    premiumBasisPoints: facts.premiumBasisPoints,
    taxesFee: facts.taxesFee,
    bookId,
    lot: facts.auctionId === bookId ? undefined : lotOfId(facts.auctionId)?.number,
    voided: undefined,
  } satisfies Record<keyof Purchase, unknown> as Purchase
}

const none: readonly never[] = []
const personFields = ['bidderId', 'payerId', 'consignorId'] as const

export class Book {
  readonly id: BookId
  /** In order, including those of the current log entry. */
  readonly events: BookEvent[] = []
  /** Live and void, in order of recording. */
  readonly purchases: Purchase[] = []
  /** The header that the book has recorded, or else the one that `BillingBooks` has found for it. */
  described: BookHeader | undefined = undefined
  /** Whether its events have a header. A provider can report a payment for a sale that a restore has forgotten. */
  hasHeader = false
  hasProviderEvents = false
  hasConsignorWriteOffs = false
  private readonly byId = new Map<string, Purchase>()
  private readonly byAuction = new Map<AuctionId, Purchase[]>()
  /** Has an entry for everybody whom the book names. */
  private readonly byPerson = new Map<SubjectId, Purchase[]>()
  /** The auctions that are copies of relisted ones. */
  private copies: Set<AuctionId> | undefined = undefined
  private changedSeqs: Map<AuctionId, number> | undefined = undefined
  private parts: Map<BookPart<unknown>, { readonly part: unknown; folded: number }> | undefined = undefined
  private readonly sales: Sales
  private readonly writer: BookWriter

  constructor(id: BookId, sales: Sales, writer: BookWriter) {
    this.id = id
    this.sales = sales
    this.writer = writer
  }

  /** `undefined` for an auction outside a sale, and once the sale is removed. */
  get sale(): Sale | undefined {
    return this.sales.get(this.id as SaleId)
  }

  get header(): BookHeader {
    const { described, id, sale } = this
    return sale === undefined ? (described ?? fail('a book has a header', { id })) : headerOfSale(sale)
  }

  /** Whether the feature `traced_money` is on. No fold may depend on it. */
  get isTraced(): boolean {
    return this.writer.isTraced
  }

  /** Whether the feature `one_answer` is on, so that commands follow the payer's position. No fold may depend on it. */
  get hasPositions(): boolean {
    return this.writer.hasPositions
  }

  /** Whether the feature `one_position` is on. No fold may depend on it. */
  get hasOnePosition(): boolean {
    return this.writer.hasOnePosition
  }

  /** Whether the feature `timed_sales` is on. No fold may depend on it. */
  get hasTimedSales(): boolean {
    return this.writer.hasTimedSales
  }

  hasStaff({ operator, subject }: { readonly operator: boolean; readonly subject: SubjectId }): boolean {
    const { header } = this
    return operator || isLedBy({ sellerId: header.sellerId, terms: header }, subject)
  }

  paddleOf(bidderId: SubjectId): Paddle | undefined {
    return this.sale?.paddleOf(bidderId)
  }

  purchase(id: string): Purchase | undefined {
    return this.byId.get(id)
  }

  /** Live and void, in order. */
  purchasesOfLot(auctionId: AuctionId): readonly Purchase[] {
    return this.byAuction.get(auctionId) ?? none
  }

  /** The purchases that a person won or pays for, live and void, in order. */
  purchasesOf(personId: SubjectId): readonly Purchase[] {
    return this.byPerson.get(personId) ?? none
  }

  /** The highest `seq` that a void or a purchase after the hammer has used for this lot in the `sales` stream. */
  changedSeqOf(auctionId: AuctionId): number {
    return this.changedSeqs?.get(auctionId) ?? 0
  }

  isCopy(auctionId: AuctionId): boolean {
    return this.copies?.has(auctionId) === true
  }

  part<Part>(definition: BookPart<Part>): Part {
    this.parts ??= new Map()
    const kept = this.parts.getOrInsertComputed(definition, () => ({ part: definition.create(), folded: 0 }))
    while (kept.folded < this.events.length)
      definition.fold(kept.part as Part, this.events[kept.folded++] as BookEvent)
    return kept.part as Part
  }

  /** Adds an event, which takes effect at once. Throws `CodecError` if a field does not fit its codec. */
  write<Event extends BookEvent>(
    context: ApplyContext,
    variant: Variant<Event>,
    fields: Fields<Event>,
  ): Event {
    if (!this.hasHeader && variant.type !== bookDescribed.type)
      this.append(context, bookDescribed, this.header)
    return this.append(context, variant, fields)
  }

  /** Like `write`, for an event that makes sense without the book's header. */
  append<Event extends BookEvent>(
    context: ApplyContext,
    variant: Variant<Event>,
    fields: Fields<Event>,
  ): Event {
    const { type, fields: codec } = variant
    // Going through the codec makes the event exactly what a replica would read from disk. `atMs` is its first field.
    const tuple = codec.encode(fields as unknown as Event) as Plain[]
    tuple[0] = context.atMs
    const event = codec.take(tuple, 0, { type, bookId: this.id })
    this.writer.queue(context, event, this.fold(event))
    return event
  }

  /** For `write` and `BillingBooks`. Returns the people whom the book had not named before. */
  fold(event: BookEvent): readonly SubjectId[] {
    this.events.push(event)
    let joined: readonly SubjectId[] = none
    for (const name of personFields) {
      const personId = (event as Partial<Record<typeof name, SubjectId>>)[name]
      if (personId === undefined || this.byPerson.has(personId)) continue
      this.byPerson.set(personId, [])
      joined = [...joined, personId]
    }
    if (event.type === 'book_described') {
      this.described = event
      this.hasHeader = true
    } else if (event.type === 'attempt_recorded' || event.type === 'provider_payment_recorded')
      this.hasProviderEvents = true
    else if (event.type === 'statement_written_off') this.hasConsignorWriteOffs = true
    else if (event.type === 'lot_relisted') this.copies = (this.copies ?? new Set()).add(event.newId)
    else if (event.type === 'purchase_recorded') this.add(event)
    else if (event.type === 'purchase_voided') {
      const purchase = this.known(event.purchaseId)
      purchase.voided = { atMs: event.atMs, by: event.by, reason: event.reason }
      this.noteChange(purchase.auctionId, event.seq)
    } else if (event.type === 'commission_set') {
      const { commission, commissionTax, consignorId } = event
      Object.assign(this.known(event.purchaseId), { commission, commissionTax, consignorId })
    }
    return joined
  }

  private add(facts: PurchaseFacts): void {
    const { auctionId, bidderId, id, payerId, seq, via } = facts
    const purchase = toPurchase(this.id, facts)
    this.purchases.push(purchase)
    this.byId.set(id, purchase)
    if (this.byAuction.get(auctionId)?.push(purchase) === undefined) this.byAuction.set(auctionId, [purchase])
    this.byPerson.get(bidderId)?.push(purchase)
    if (payerId !== bidderId) this.byPerson.get(payerId)?.push(purchase)
    if (via !== 'hammer' && via !== 'relisting' && via !== 'derived') this.noteChange(auctionId, seq)
  }

  private noteChange(auctionId: AuctionId, seq: number): void {
    this.changedSeqs ??= new Map()
    this.changedSeqs.set(auctionId, Math.max(seq, this.changedSeqOf(auctionId)))
  }

  private known(id: string): Purchase {
    return this.byId.get(id) ?? fail('a book has the purchases that its events name', { id })
  }
}

/** Why the purchases of a reopened lot are void. */
export const reopenedReason = 'The lot was reopened'
