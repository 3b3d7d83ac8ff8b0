/**
 * The auditor's model of sales, paddles and bidding limits. It shares no code with the state machine.
 *
 * What a bidder owes is recomputed from all lots each time. The lots themselves are in model/.
 *
 * Source: docs/internals/spec.md SALE1 to SALE6, PADDLE1 to PADDLE8.
 */
import { billOf, chargesOn } from '../../protocol/sales/charges.ts'
import type { Command, Reply } from '../../state-cluster/machine/index.ts'
import type { Twin, TwinLot } from './twins.ts'

type Terms = Extract<Command, { type: 'create_sale' }>['terms']
type Refusal = Extract<Reply, { readonly ok: false }>

/** What sales need to know of a lot. */
export interface SaleLot extends TwinLot {
  readonly id: string
  readonly isLot?: true
  readonly terms: Extract<Command, { type: 'create_auction' }>['terms']
  readonly twin: Twin
  readonly status: string
  readonly endedAt: number | undefined
  /** Absentee maximums by bidder, in the order in which they were left. */
  readonly left: ReadonlyMap<string, number>
  readonly winner: string | undefined
  readonly hammerPrice: number | undefined
}

interface ModelPaddle {
  readonly bidder: string
  readonly deposits: Extract<Command, { type: 'record_deposit' }>[]
  status: string
  limit: number | undefined
  /**
   * Staff gave this bidder a lead, which is checked at public prices, so their hidden maximums may now exceed
   * their limit.
   */
  isLedByStaff?: true
}

export interface ModelSale {
  readonly id: string
  readonly seller: string
  readonly terms: Terms
  readonly paddles: ModelPaddle[]
  readonly lots: SaleLot[]
  /** How many lots have opened. */
  opened: number
  /** The lot that ended most recently. Cleared when another lot opens. */
  lastOver: string | undefined
  /** The live lots that were coming up at the last call. */
  announced?: readonly string[]
  lastCallAt?: number
}

const refusal = (code: Refusal['code']): Refusal => ({ ok: false, code })

export class SaleBook {
  readonly #sales = new Map<string, ModelSale>()
  /** Bidders who are blocked from all sales. */
  readonly #blocked = new Set<string>()
  /** Whether a block covers standalone auctions too. */
  blocksEverywhere = false

  get all(): readonly ModelSale[] {
    return [...this.#sales.values()]
  }

  get(id: string): ModelSale | undefined {
    return this.#sales.get(id)
  }

  /** Returns a lot's sale, if it still exists. */
  ofLot({ id, isLot }: SaleLot): ModelSale | undefined {
    return isLot === true ? this.#sales.get(id.split(':')[0] as string) : undefined
  }

  /** Returns the lots that follow this one, in catalogue order. */
  after(lot: SaleLot): SaleLot[] {
    const order = new Intl.Collator('en', { numeric: true })
    const lots = this.ofLot(lot)?.lots.filter(({ id }) => order.compare(id, lot.id) > 0) ?? []
    return lots.sort((one, other) => order.compare(one.id, other.id))
  }

  /** Turned on by the feature `ledger` or `invoices`. */
  recordsCharges = false

  /** Returns the charges that are recorded when the lot sells at this price. */
  charged(lot: SaleLot, price: number): object {
    const sale = this.ofLot(lot)
    if (sale === undefined || !this.recordsCharges) return {}
    const { fee, premium, tax, total } =
      billOf(chargesOn(sale.terms.charges, lot.terms.lotTerms?.fee), price) ?? {}
    if (total === undefined) return { charged: {} }
    return total > price ? { charged: { premium, tax, fee } } : {}
  }

  create({ saleId, subject, terms }: Extract<Command, { type: 'create_sale' }>, onNew: () => void): Reply {
    const known = this.#sales.get(saleId)
    if (
      known !== undefined &&
      (known.seller !== subject || JSON.stringify(known.terms) !== JSON.stringify(terms))
    )
      return refusal('sale_exists')
    if (known === undefined) onNew()
    if (known === undefined)
      this.#sales.set(saleId, {
        id: saleId,
        seller: subject,
        terms,
        paddles: [],
        lots: [],
        opened: 0,
        lastOver: undefined,
      })
    return { ok: true, type: 'sale', saleId }
  }

  block({ bidderId, isBlocked }: Extract<Command, { type: 'block_bidder' }>): Reply {
    if (isBlocked) this.#blocked.add(bidderId)
    else this.#blocked.delete(bidderId)
    return { ok: true, type: 'done' }
  }

  deposit(command: Extract<Command, { type: 'record_deposit' }>): Reply | 'known' {
    const { amount, bidderId, kind, operator, reference, saleId, subject } = command
    const sale = this.#sales.get(saleId)
    if (sale === undefined) return refusal('sale_not_found')
    if (!operator && !mayLead(sale, subject)) return refusal('not_the_seller')
    if (sale.terms.deposit === undefined || amount === 0) return refusal('terms_invalid')
    const paddle = sale.paddles.find(({ bidder }) => bidder === bidderId)
    if (paddle === undefined) return refusal('not_admitted')
    const all = sale.paddles.flatMap(({ deposits }) => deposits)
    const known = all.find((one) => one.reference === reference)
    if (known !== undefined) {
      const isSame = known.bidderId === bidderId && known.kind === kind && known.amount === amount
      return isSame ? 'known' : refusal('exists_already')
    }
    if (kind !== 'received' && amount > paidBy(paddle)) return refusal('deposit_short')
    const limitBefore = limitOf(sale, paddle)
    paddle.deposits.push(command)
    if (
      limitOf(sale, paddle) < limitBefore &&
      sale.lots.some((lot) => claimOn(lot, bidderId) !== undefined)
    ) {
      paddle.deposits.pop()
      return refusal('over_limit')
    }
    return replyOf(sale, paddle)
  }

  /** The reply to a deposit that has already been recorded. */
  paddleReply(saleId: string, bidder: string): Reply {
    const sale = this.#sales.get(saleId) as ModelSale
    return replyOf(sale, paddleFor(sale, bidder, ''))
  }

  remove({ operator, saleId, subject }: Extract<Command, { type: 'remove_sale' }>): Reply {
    const sale = this.#sales.get(saleId)
    if (sale === undefined) return refusal('sale_not_found')
    if (!operator && sale.seller !== subject) return refusal('not_the_seller')
    if (sale.lots.some(({ endedAt }) => endedAt === undefined)) return refusal('sale_not_over')
    this.#sales.delete(saleId)
    return { ok: true, type: 'sale', saleId }
  }

  enter({ saleId, subject }: Extract<Command, { type: 'enter_sale' }>): Reply {
    const sale = this.#sales.get(saleId)
    if (sale === undefined) return refusal('sale_not_found')
    if (this.#blocked.has(subject)) return refusal('bidder_blocked')
    if (sale.seller === subject) return refusal('own_auction')
    return replyOf(sale, paddleFor(sale, subject, sale.terms.needsApproval ? 'waiting' : 'approved'))
  }

  admit(command: Extract<Command, { type: 'admit_bidder' }>): Reply {
    const { bidderId, limit, operator, saleId, status, subject } = command
    const sale = this.#sales.get(saleId)
    if (sale === undefined) return refusal('sale_not_found')
    if (!operator && !mayLead(sale, subject)) return refusal('not_the_seller')
    if (status === 'approved' && this.#blocked.has(bidderId)) return refusal('bidder_blocked')
    if (sale.seller === bidderId) return refusal('own_auction')
    const paddle = paddleFor(sale, bidderId, status)
    paddle.status = status
    paddle.limit = limit
    return replyOf(sale, paddle)
  }

  /**
   * Returns the refusal, if any, for creating an auction with this id. A lot must have its sale's seller and
   * currency.
   */
  refuseLot({
    auctionId,
    subject,
    terms,
  }: Extract<Command, { type: 'create_auction' }>): Refusal | undefined {
    if (!auctionId.includes(':'))
      return (terms.lotTerms ?? terms.closingGroup ?? terms.multiplier) === undefined
        ? undefined
        : refusal('terms_invalid')
    const sale = this.#sales.get(auctionId.split(':')[0] as string)
    if (sale === undefined) return refusal('sale_not_found')
    if (sale.seller !== subject) return refusal('not_the_seller')
    const isFit =
      terms.currency === sale.terms.currency &&
      !['reverse', 'multi_unit'].includes(terms.format) &&
      terms.formatTerms?.['revealForMs'] === undefined
    return isFit ? undefined : refusal('terms_invalid')
  }

  refuseStranger(lot: SaleLot, subject: string): Refusal | undefined {
    if (lot.isLot !== true)
      return this.blocksEverywhere && this.#blocked.has(subject) ? refusal('bidder_blocked') : undefined
    const sale = this.ofLot(lot)
    if (sale !== undefined && sale.seller !== subject && this.#blocked.has(subject))
      return refusal('bidder_blocked')
    if (
      sale !== undefined &&
      sale.seller !== subject &&
      (lot.terms.lotTerms?.related as string[] | undefined)?.includes(subject)
    )
      return refusal('related_account')
    const paddle = sale?.paddles.find(({ bidder }) => bidder === subject)
    return paddle?.status === 'approved' ? undefined : refusal('not_admitted')
  }

  /** Whether the bidder could owe more than it may if it wins this lot at this amount. */
  isBeyondLimit(lot: SaleLot, subject: string, amount: number): boolean {
    const sale = this.ofLot(lot)
    const paddle = sale?.paddles.find(({ bidder }) => bidder === subject)
    if (sale === undefined || paddle === undefined) return false
    return owed(sale, subject, lot) + amount * countUnits(lot) > limitOf(sale, paddle)
  }

  /** What the bidder's limit leaves for each unit of this lot when its other lots count at their public prices. */
  publicHeadroom(lot: SaleLot, subject: string, isLeftOut?: (other: SaleLot) => boolean): number {
    const sale = this.ofLot(lot)
    const paddle = sale?.paddles.find(({ bidder }) => bidder === subject)
    if (sale === undefined || paddle === undefined) return Number.MAX_SAFE_INTEGER
    const priceOf = (one: SaleLot): number => {
      if (isOver(one)) return one.winner === subject ? (one.hammerPrice ?? 0) : 0
      return !one.twin.isSealed && one.twin.highBid(one)?.bidder === subject ? (one.price ?? 0) : 0
    }
    const others = sale.lots.filter((one) => one !== lot && !isLeftOut?.(one))
    const total = others.reduce((left, one) => left - priceOf(one) * countUnits(one), limitOf(sale, paddle))
    return Math.floor(total / countUnits(lot))
  }

  /** Whether the staff may let the bidder lead this lot at this price. */
  admitsStaffLead(lot: SaleLot, subject: string, price: number): boolean {
    if (price > this.publicHeadroom(lot, subject)) return false
    const paddle = this.ofLot(lot)?.paddles.find(({ bidder }) => bidder === subject)
    if (paddle !== undefined) paddle.isLedByStaff = true
    return true
  }

  /**
   * Lists paddles that could owe more than their limit. Individual limits are skipped, because staff can set
   * one below what is already owed.
   */
  overdrawn(): string[] {
    return this.all.flatMap((sale) =>
      sale.paddles
        // Sales with deposits are skipped too: a deposit may be refunded once nothing more can be won.
        .filter(
          ({ isLedByStaff, limit }) =>
            !isLedByStaff && limit === undefined && sale.terms.deposit === undefined,
        )
        .filter((paddle) => owed(sale, paddle.bidder) > limitOf(sale, paddle))
        .map(({ bidder }) => `${bidder} owes ${owed(sale, bidder)} in ${sale.id}`),
    )
  }
}

export function mayLead({ seller, terms }: ModelSale, subject: string): boolean {
  return seller === subject || (terms.auctioneers as readonly string[]).includes(subject)
}

export const countUnits = ({ terms }: SaleLot): number => terms.multiplier ?? 1

const isOver = ({ endedAt }: SaleLot): boolean => endedAt !== undefined

function paidBy({ deposits }: ModelPaddle): number {
  return deposits.reduce((sum, { amount, kind }) => sum + (kind === 'received' ? amount : -amount), 0)
}

function limitOf({ terms }: ModelSale, paddle: ModelPaddle): number {
  const ofSale = terms.limit ?? Number.MAX_SAFE_INTEGER
  if (paddle.limit !== undefined) return paddle.limit
  if (terms.deposit === undefined) return ofSale
  const paid = paidBy(paddle)
  return paid < terms.deposit.least ? 0 : Math.min(ofSale, paid * terms.deposit.multiple)
}

function paddleFor({ paddles }: ModelSale, bidder: string, status: string): ModelPaddle {
  const known = paddles.find((one) => one.bidder === bidder)
  if (known !== undefined) return known
  const fresh = { bidder, status, limit: undefined, deposits: [] }
  paddles.push(fresh)
  return fresh
}

function replyOf({ id, paddles }: ModelSale, paddle: ModelPaddle): Reply {
  const number = paddles.indexOf(paddle) + 1
  return { ok: true, type: 'paddle', saleId: id, paddle: number, status: paddle.status } as Reply
}

/**
 * Adds up what the bidder has won and their maximums on lots they could still win, except their claim on
 * `without`.
 */
function owed({ lots }: ModelSale, subject: string, without?: SaleLot): number {
  let sum = 0
  for (const lot of lots) {
    if (lot.status === 'sold')
      sum += lot.winner === subject ? (lot.hammerPrice as number) * countUnits(lot) : 0
    if (lot !== without) sum += (claimOn(lot, subject) ?? 0) * countUnits(lot)
  }
  return sum
}

/** The most that the bidder pays for a lot that is not over; `undefined` if it cannot win as things stand. */
function claimOn(lot: SaleLot, subject: string): number | undefined {
  if (isOver(lot)) return undefined
  const own = lot.offers.find(({ bidder, reachedAt }) => bidder === subject && reachedAt > 0)
  const mayWin = lot.twin.isSealed === true || lot.twin.highBid(lot)?.bidder === subject
  return own !== undefined && mayWin ? own.max : lot.left.get(subject)
}
