/** Draws the request of a move: plausible values, about the move's guest and sale. Other fields come from their schemas. */
import { Random } from '../../../lib/runtime/random.ts'
import { httpBodies } from '../../../protocol/http/http-bodies.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { type Pool, toKind } from '../pool.ts'
import { type Json, receiverUrl } from '../steps.ts'
import { Values } from '../values.ts'
import { type Cast, type Guest, staffWords } from './cast.ts'
import type { Move } from './moves.ts'
import { isPractice, type View } from './view.ts'

/**
 * Optional fields that a story leaves out. Most would only be refused. With `send` and `holdsMail`, staff choose not to
 * tell somebody, and with the rest the observer could not follow a lot or read a message.
 */
const omitted = new Set(
  [
    'after balance conditionsVersion coverPicture credited currency deposit dryRun expect invoiceId issuedUntil limit',
    'outsideSubject overrides owed platformPaddle related requiresCard ttlSeconds unsold version videoUrl',
    'send holdsMail draft format formatTerms language mode opensAt private reserveVisibility section sections timeZone',
    'addressVersion allLots holds otherPurchaseIds sendAgain',
  ].flatMap((line) => line.split(' ')),
)

export class StoryValues extends Values {
  readonly #move: Move
  readonly #cast: Cast
  readonly #view: View
  readonly #saleId: string
  readonly #guestId: string
  /** The records that the move is about. They belong to its guest, if the guest has any. */
  readonly invoice: Json
  readonly purchase: Json
  readonly lot: Json
  #operation: Operation | undefined

  /** `seen` has the ids that the view lacks, such as those of pledges. */
  constructor(move: Move, cast: Cast, view: View, seen: Pool, fullness = 0.35) {
    super(new Random(move.seed), [seen], Date.now(), fullness)
    this.#move = move
    this.#cast = cast
    this.#view = view
    this.#saleId = cast.findId(move.sale)
    this.#guestId = this.#findPerson(move.guest)
    const { invoices = [], lots = [], purchases = [] } = view.findSale(this.#saleId) ?? {}
    const isOwn = ({ bidderId }: Json): boolean => view.shareBill(this.#saleId, bidderId, this.#guestId)
    this.invoice = this.#prefer(invoices, isOwn, (one) => one.total > one.credited || one.balance !== 0)
    this.purchase = this.#prefer(purchases, isOwn, ({ status }) => status === 'live')
    const hasEnded = this.random.chance(0.5)
    this.lot = this.#prefer(
      // A lot whose timer beat its only bid is there by chance.
      lots.filter(({ bidCount, title }) => bidCount > 0 || !title.startsWith('Timed')),
      ({ id, status }) => (hasEnded ? id === this.purchase?.auctionId : status === 'open'),
    )
    if (move.lot === undefined) return

    this.lot = lots.find(({ id }) => id.endsWith(`:${move.lot}`))
    this.purchase = purchases.find(({ auctionId, status }) => auctionId === this.lot?.id && status === 'live')
    this.invoice = view.findInvoice(this.purchase?.invoiceId)
  }

  /** A practice sale has copies of the guests. Staff mostly name those, and sometimes the real person. */
  #findPerson(name: Guest): string {
    const { people = [] } = this.#view.findSale(this.#saleId) ?? {}
    const copy = people.find((one) => isPractice(one.id) && one.name === this.#cast.describe(name).name)
    return (this.#move.seed % 3 > 0 && copy?.id) || this.#cast.findId(name)
  }

  /** Narrows the records by each test that some of them pass, and mostly takes the latest. */
  #prefer(records: readonly Json[], ...tests: readonly ((record: Json) => boolean)[]): Json {
    let left = records
    for (const test of tests) if (this.random.chance(0.9) && left.some(test)) left = left.filter(test)
    const isLatest = this.random.chance(0.6)
    const place = this.random.unit()
    return left.at(isLatest ? -1 : Math.floor(place * left.length))
  }

  /** In a live sale, the lot may still wait for the auctioneer. */
  findOpenLot(wanted = 'Clock'): Json {
    const lots = this.#view.findSale(this.#saleId)?.lots ?? []
    return lots.find(
      ({ live, status, title }) =>
        title.startsWith(wanted) && (status === 'open' || (live && status === 'scheduled')),
    )
  }

  findOffer(): Json {
    const { offers = [] } = this.#view.findSale(this.#saleId) ?? {}
    return this.#prefer(offers.toReversed(), ({ status }) => status === 'open')
  }

  /** A move without a lot of its own sometimes turns to an order that is stuck, or on its way back. */
  findOrder(): Json {
    const { orders, parked } = this.#view
    const stuck = orders.find(({ id, state }) => state === 'returning' || parked.some((one) => one.id === id))
    if (stuck !== undefined && this.#move.lot === undefined && this.random.chance(0.5)) return stuck
    const own = orders.filter(({ purchaseId }) => purchaseId === this.purchase?.id)
    return own.find(({ state }) => state !== 'cancelled') ?? own[0]
  }

  drawRequest(operation: Operation): { method: string; path: string; body: Json } {
    this.#operation = operation
    const path = operation.path.replace(/(?<=([^/]*)\/):(\w+)/g, (_, before: string, name: string) => {
      const choices = operation.parts?.[name]
      return encodeURIComponent(choices ? this.random.pick(choices) : (this.recall(before, name) ?? 'none'))
    })
    const body = operation.body && { ...this.drawFrom(httpBodies[operation.body]), ...this.#move.fixed }
    // An amount is refused unless it comes with its lot's multiplier.
    if (/^\/bids$|\/(buy-now|floor-bid|written-bid|paper-result)$/.test(path) && body)
      Object.assign(body, { multiplier: this.lot?.multiplier })
    return { method: operation.method, path, body }
  }

  override recall(...names: readonly string[]): Json {
    for (const name of names) {
      const id = this.#findRecord(toKind(name))
      if (id !== undefined) return id
    }
    return super.recall(...names)
  }

  #findRecord(kind: string): Json {
    const findConsignor = (): string =>
      this.#view.findSale(this.#saleId)?.statements[0]?.consignorId ?? this.#cast.findId('consignor')
    const records: Record<string, () => Json> = {
      sale: () => this.#saleId,
      buyer: () => this.#guestId,
      link: () => this.#guestId,
      arrival: () => this.#guestId,
      staff: () => this.#cast.findId(this.#move.colleague),
      auction: () => this.lot?.id,
      invoice: () => this.invoice?.id,
      offer: () => this.findOffer()?.id,
      order: () => this.findOrder()?.id,
      purchase: () => this.purchase?.id,
      payment: () => this.#prefer(this.invoice?.payments ?? [], ({ method }) => method !== 'credit')?.id,
      line: () => this.#prefer(this.invoice?.lines ?? [])?.id,
      paymentProblem: () => this.#view.findSale(this.#saleId)?.problems.at(-1)?.id,
      statement: findConsignor,
      consignor: findConsignor,
      endpoint: () => 'second',
    }
    return Object.hasOwn(records, kind) ? records[kind]?.() : undefined
  }

  override draw(schema: Json, name: string): Json {
    if (omitted.has(name)) return undefined
    const fields = this.#listFields(schema)
    return Object.hasOwn(fields, name) ? fields[name]?.() : super.draw(schema, name)
  }

  #drawAmount(): number {
    const { invoice, lot, random } = this
    const path = this.#operation?.path ?? ''
    if (/^\/(auctions|bids)/.test(path)) return (lot?.askingBid ?? 0) + random.pick([0, 1_000, 5_000])
    if (path.includes('/statements/')) return random.pick([700, 2_000])
    const owed = this.#view.invoices
      .filter(({ balance, bidderId }) => balance > 0 && bidderId === this.#guestId)
      .reduce((sum, { balance }) => sum + balance, 0)
    const whole = path.startsWith('/people') ? owed : Math.abs(invoice?.balance ?? 0) || invoice?.total
    return (whole && random.pick([whole, whole, whole, Math.ceil(whole / 2), whole + 700, 0])) || 700
  }

  /** A platform's file repeats a lot that is sold, or sells an open one. */
  #drawResult(): Json {
    const { purchase } = this
    if (purchase !== undefined && this.#move.fixed === undefined && this.random.chance(0.7))
      return { lot: purchase.lot, hammerPrice: purchase.price }
    return { lot: this.findOpenLot()?.id.split(':')[1] ?? '1', hammerPrice: 12_000 }
  }

  #listFields(schema: Json): Record<string, () => Json> {
    const { random } = this
    const { guest, other, sale } = this.#move
    const cast = this.#cast
    const { email, name } = cast.describe(guest)
    const path = this.#operation?.path ?? ''
    const findNumber = (who: Guest): number =>
      this.#view.findPaddle(this.#saleId, this.#findPerson(who))?.paddle ?? 77
    // An operation on a record that has an owner names its next owner.
    const named = /^\/(purchases|invoices)|\/(offers|second)$/.test(path) ? other : guest
    const lotNumber = (): string => this.lot?.id.split(':')[1] ?? '1'
    const earlierDay = new Date(Date.now() - 3 * 86_400_000).toISOString().slice(0, 10)
    const isNewDate = path === '/sales/:id/move'
    const fromMs = Date.UTC(2030, 0, 1)
    const isRefund = path.endsWith('/refunds')
    return {
      amount: () => this.#drawAmount(),
      expectedAmount: () => (path.endsWith('/release') ? undefined : this.#drawAmount()),
      price: () => random.pick([4_000, 15_000]),
      openingBid: () => 10_000,
      multiplier: () => random.pick([1, 2, 4]),
      quantity: () =>
        path.endsWith('/correction') && this.purchase?.quantity > 1 ? random.pick([1, 3, 5]) : undefined,
      bidderId: () => this.#findPerson(named),
      auctionId: () => this.lot?.id,
      paddle: () => (/^\/people|arrivals/.test(path) ? 100 + random.below(900) : findNumber(named)),
      paidBy: () => this.#findPerson(random.pick([guest, other])),
      withId: () => this.#findPerson(other),
      withPaddle: () => findNumber(other),
      move: () =>
        random.chance(0.3) ? [] : [random.pick([this.purchase?.id, this.recall('donation')]) ?? 'none'],
      duplicateId: () => this.#findPerson(other),
      from: () => (isNewDate ? fromMs : findNumber(guest)),
      into: () => findNumber(other),
      subject: () =>
        path.includes('/letters/') ? staffWords : cast.findId(random.pick([guest, this.#move.colleague])),
      jobs: () => random.pick([[], ['manager'], ['manager'], ['cashier'], ['door']]),
      roles: () => ['bidder'],
      saleId: () => this.#saleId,
      to: () =>
        isNewDate
          ? fromMs + random.pick([-1, 1, 28]) * 86_400_000
          : cast.findId(sale === 'gala' ? 'spring' : 'gala'),
      // A card that a cashier records is from the house's own terminal, which no story has.
      method: () => random.pick(isRefund ? ['card', 'card', 'cash'] : ['cash', 'cheque', 'transfer']),
      receivedOn: () => earlierDay,
      paidOn: () => earlierDay,
      reason: () => 'A mistake',
      title: () => cast.createTitle('Vase'),
      text: () => staffWords,
      description: () => 'Brass',
      name: () => random.pick([name, name, `${name} Ltd`]),
      // A consignor keeps the address to which their statements went.
      email: () =>
        path.startsWith('/consignors') ? undefined : random.pick([email, email.replace('.', '.new.')]),
      phone: () => `+1303${5_000_000 + random.below(10 ** 6)}`,
      postalAddress: () => '1 Other Street',
      url: () => `${receiverUrl}/${cast.serial}/${guest}`,
      status: () =>
        random.pick(
          path.endsWith('/mark') ? schema.enum : ['approved', 'approved', 'approved', ...schema.enum],
        ),
      blocked: () => random.chance(0.3),
      auctioneers: () => [cast.findId(this.#move.colleague)],
      lot: () => String(10 + random.below(90)),
      lots: () => (schema.enum ? random.pick(schema.enum) : [lotNumber()]),
      people: () => [{ name, email, notes: 'Needs a ramp' }],
      results: () => [{ ...this.#drawResult(), buyer: { name, email } }],
      premiumBasisPoints: () => random.pick([500, 2_500]),
      charges: () =>
        path.startsWith('/sales')
          ? { premium: [{ from: 0, basisPoints: random.pick([1_000, 3_000]) }], taxBasisPoints: 500 }
          : undefined,
      endedWithinMs: () => 3_600_000,
      byMs: () => 3_600_000,
    }
  }
}
