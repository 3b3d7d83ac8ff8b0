/** Plays random acts of sale day and checkout over HTTP, and notes in `ExpectedBook`s each one that the server acknowledges. */
import { expect } from 'vitest'
import type { Random } from '../../../lib/runtime/random.ts'
import type { Json } from './auditor.ts'
import { type Consignor, ExpectedBook, formats, type Lot, type Terms } from './expected.ts'

/** Sends a request as a person. A body makes it a POST. */
export type Send = (
  person: string,
  path: string,
  body?: object,
  method?: string,
) => Promise<{ readonly status: number; readonly body: Json; readonly text: string }>

export const seller = 'sam'
export const clerk = 'cleo'
export const bidders = ['ann', 'bob', 'cy', 'di']
const methods = ['cash', 'cheque', 'transfer', 'card']

const ownTerms = {
  dutch: { floor: 100, fallBy: 9_000, fallEveryMs: 43_200_000 },
  multi_unit: { quantity: 3, pricing: 'pay_as_bid', whenShort: 'sell' },
}

function notePledge(
  book: ExpectedBook,
  id: string,
  personId: string,
  pledge: { amount: number; units: number },
): void {
  const { amount, units } = pledge
  book.pledges.set(id, pledge)
  book.extras.set(id, { personId, total: amount + (units === 0 ? 0 : book.taxOn(personId, amount)) })
}

export class Player {
  readonly books: ExpectedBook[] = []
  /** The kinds of act that the server has accepted at least once. */
  readonly accepted = new Set<string>()
  readonly #send: Send
  readonly #random: Random
  readonly #consignors: Consignor[] = []
  readonly #offers: { readonly book: ExpectedBook; readonly offer: Json; readonly replaced: Json }[] = []
  readonly #answered = new Set<string>()
  #count = 0

  constructor(send: Send, random: Random) {
    this.#send = send
    this.#random = random
  }

  #between(least: number, most: number): number {
    return least + this.#random.below(most - least + 1)
  }

  /** Resolves with the response's body, or with `undefined` if the request was refused. */
  async #try(act: string, ...request: Parameters<Send>): Promise<Json> {
    const { body, status, text } = await this.#send(...request)
    expect([200, 201, 204, 403, 409, 422], `${act}: ${text}`).toContain(status)
    if (status >= 300) return undefined
    this.accepted.add(act)
    return body
  }

  async #must(...request: Parameters<Send>): Promise<Json> {
    const { body, status, text } = await this.#send(...request)
    expect(status, `${request[1]}: ${text}`).toBeLessThan(300)
    return body
  }

  async setUp(): Promise<void> {
    const sliding = [
      { from: 0, basisPoints: 1_750 },
      { from: 5_000, basisPoints: 925 },
    ]
    for (const commission of [
      { bands: [{ from: 0, basisPoints: 1_250 }] },
      { bands: sliding, minimum: 900 },
    ]) {
      const name = `Consignor ${++this.#count}`
      const { id } = await this.#must(seller, '/consignors', { name, commission })
      this.#consignors.push({ id, name, commission })
    }
    for (const currency of ['USD', this.#random.pick(['JPY', 'KWD'])]) {
      const charges: Terms = {
        premium: this.#random.pick([sliding, [{ from: 0, basisPoints: 2_500 }]]),
        taxBasisPoints: this.#random.pick([887.5, 2_000, 662.5]),
        taxOn: this.#random.pick(['hammer', 'premium', 'both'] as const),
        feePerLot: this.#random.pick([0, 35]),
      }
      const deposit = { least: 1, multiple: 1_000 }
      const { id } = await this.#must(seller, '/sales', {
        title: 'A sale',
        currency,
        charges,
        deposit,
        auctioneers: [clerk],
      })
      const book = new ExpectedBook(id, seller, currency, charges)
      this.books.push(book)
      const item = { price: this.#between(100, 999), stock: 9 }
      book.item = {
        ...item,
        id: (await this.#must(seller, `${book.path}/items`, { title: 'Ticket', ...item })).id,
      }
      for (const bidderId of bidders) {
        await this.#must(bidderId, `${book.path}/paddle`, {})
        await this.#deposit(book, bidderId, 'received')
      }
    }
  }

  async playOne(): Promise<void> {
    const book = this.#random.pick(this.#random.chance(0.85) ? this.books.slice(0, 2) : this.books)
    const anywhere = [
      this.#close,
      this.#issue,
      this.#issue,
      this.#pay,
      this.#pay,
      this.#refund,
      this.#credit,
      this.#correct,
      this.#undo,
      this.#reissue,
    ]
    const resales = [this.#void, this.#offer, this.#offer, this.#answer, this.#relist]
    const inSales = [this.#addLot, this.#addLot, this.#reopen, this.#addLine, this.#exempt, this.#settle]
    const acts = [
      ...anywhere,
      ...resales,
      ...(book.terms ? [...inSales, this.#changeDeposit, this.#payAccount, this.#pledge, this.#pledge] : []),
    ]
    await this.#random.pick(acts).call(this, book)
  }

  async #addLot(sale: ExpectedBook): Promise<void> {
    const format = this.#random.pick(formats)
    const isAlone = format === 'multi_unit' || format === 'reverse' || this.#random.chance(0.15)
    const hasConsignor = !isAlone && this.#random.chance(0.7)
    const consignor = hasConsignor ? this.#random.pick(this.#consignors) : undefined
    const openingBid = format === 'reverse' ? 90_000 : this.#between(1_000, 9_000)
    const isEnglish = format === 'english'
    const reserve = isEnglish && this.#random.chance(0.3) ? openingBid + 1_500 : undefined
    const buyNow = isEnglish && this.#random.chance(0.4) ? 77_777 : undefined
    const terms = {
      title: `Lot ${++this.#count}`,
      format,
      openingBid,
      reserve,
      buyNow,
      durationMs: 86_400_000,
      formatTerms: ownTerms[format as keyof typeof ownTerms],
      ...(consignor && { private: { consignor: consignor.name } }),
    }
    const { id } = await (isAlone
      ? this.#must(seller, '/auctions', { ...terms, currency: sale.currency })
      : this.#must(seller, `${sale.path}/lots`, { ...terms, lot: String(this.#count) }))
    const book = isAlone ? new ExpectedBook(id, seller, sale.currency) : sale
    if (isAlone) this.books.push(book)
    await this.#run(book, { id, format, openingBid, reserve, buyNow, consignor, bids: [], isOpen: true })
  }

  /** Bids on a new lot, and usually closes it. */
  async #run(book: ExpectedBook, lot: Lot): Promise<void> {
    const { buyNow, format, id: auctionId } = lot
    book.lots.push(lot)
    const first = this.#between(0, 3)
    if (buyNow !== undefined && this.#random.chance(0.6)) {
      const bidderId = bidders[first] as string
      if (!(await this.#try('buy now', bidderId, `/auctions/${auctionId}/buy-now`, {}))) return
      lot.isOpen = false
      book.deals.push({ lot, bidderId, price: buyNow })
      return
    }
    let amount = lot.openingBid
    for (let left = this.#between(0, 3); left > 0 && lot.isOpen; left--) {
      const bidderId = bidders[(first + left) % bidders.length] as string
      const bid = format === 'multi_unit' ? { amount, quantity: 2 } : { amount, kind: 'exact' }
      if (await this.#try(format, bidderId, '/bids', { auctionId, ...bid }))
        lot.bids.push({ bidderId, amount })
      if (format === 'dutch' && lot.bids.length > 0) book.close(lot)
      amount += (format === 'reverse' ? -5 : 1) * this.#between(1_000, 3_000)
    }
    if (this.#random.chance(0.85)) await this.#close(book)
  }

  async #close(book: ExpectedBook): Promise<void> {
    const lot = book.lots.findLast(({ isOpen }) => isOpen)
    if (lot === undefined) return
    await this.#must(seller, `/auctions/${lot.id}/close`, {})
    book.close(lot)
  }

  async #reopen(book: ExpectedBook): Promise<void> {
    const lot = book.lots.findLast(({ buyNow, isOpen }) => !isOpen && buyNow === undefined)
    const body = { override: ['discounted', 'written_off', 'cancelled', 'corrected', 'offered', 'settled'] }
    if (lot === undefined || !(await this.#try('reopen', seller, `/auctions/${lot.id}/reopen`, body))) return
    lot.isOpen = true
    book.deals = book.deals.filter((deal) => deal.lot !== lot)
  }

  async #issue(book: ExpectedBook): Promise<void> {
    await this.#try('issue', seller, `${book.path}/invoices`, {})
  }

  async #pickOne(book: ExpectedBook, list: 'invoices' | 'purchases'): Promise<Json> {
    const one = this.#random.pick<Json>((await this.#must(seller, `${book.path}/${list}?limit=500`))[list])
    return one && { ...one, price: one.price ?? one.hammerPrice }
  }

  /** Two cashiers may take the same invoice at once, and each payment is sent twice. */
  async #pay(book: ExpectedBook): Promise<void> {
    const { invoices } = await this.#must(seller, `${book.path}/invoices?limit=500`)
    const open = invoices.filter(({ balance }: Json) => balance > 0)
    const invoice = this.#random.pick<Json>(this.#random.chance(0.9) ? open : invoices)
    if (invoice === undefined) return
    const owed = Math.max(1, invoice.balance)
    const path = `/invoices/${invoice.id}/payments`
    const amount = this.#random.pick([owed, owed + 1, this.#between(1, owed), this.#between(1, owed)])
    const method = this.#random.pick(methods)
    const take = async (by: string): Promise<number> => {
      const payment = { amount, method, reference: `R${++this.#count}` }
      if (!(await this.#try('payment', by, path, payment))) return 0
      book.takings.push({ personId: invoice.bidderId, by, ...payment })
      await this.#send(by, path, payment)
      return amount
    }
    const cashiers = book.terms !== undefined && this.#random.chance(0.4) ? [seller, clerk] : [seller]
    const [one = 0, other = 0] = await Promise.all(cashiers.map(take))
    expect(one + other, 'paid more than the balance').toBeLessThanOrEqual(Math.max(0, invoice.balance))
  }

  async #payAccount(book: ExpectedBook): Promise<void> {
    const bidderId = (await this.#pickOne(book, 'invoices'))?.bidderId
    const payment = { amount: this.#between(1, 20_000), method: 'cheque', reference: `R${++this.#count}` }
    const request = { ...payment, bidderId, keepCredit: this.#random.chance(0.5) }
    if (bidderId && (await this.#try('payment on account', clerk, `${book.path}/payments`, request)))
      book.takings.push({ personId: bidderId, by: clerk, ...payment })
  }

  /** A payment that is undone must leave no trace in the money, and a moved one must look as if it had been keyed rightly. */
  async #undo(book: ExpectedBook): Promise<void> {
    const { invoices } = await this.#must(seller, `${book.path}/invoices?limit=500`)
    const isTaken = ({ reference }: Json): boolean => /^R/.test(reference)
    const invoice = this.#random.pick<Json>(invoices.filter(({ payments }: Json) => payments.some(isTaken)))
    if (invoice === undefined) return
    const payment = this.#random.pick<Json>(invoice.payments.filter(isTaken))
    const path = `/invoices/${invoice.id}/payments/${payment.id}`
    const bidderId = this.#random.chance(0.5) ? this.#random.pick(bidders) : undefined
    const done = await (bidderId === undefined
      ? this.#try('undone payment', seller, `${path}/undo`, {
          reason: 'A slip',
          bounced: this.#random.chance(0.5),
        })
      : this.#try('moved payment', seller, `${path}/move`, { reason: 'A slip', bidderId, keepCredit: true }))
    if (done === undefined) return
    book.hadUndoing.add(invoice.bidderId)
    const [taken] = book.takings.splice(
      book.takings.findIndex(({ reference }) => reference === payment.reference),
      1,
    )
    if (taken && bidderId) book.takings.push({ ...taken, personId: bidderId })
  }

  async #reissue(book: ExpectedBook): Promise<void> {
    const old = this.#random.chance(0.4) ? await this.#pickOne(book, 'invoices') : undefined
    const next =
      old &&
      (await this.#try('reissue', seller, `/invoices/${old.id}/reissue`, {
        reason: 'Name',
        name: 'A company',
      }))
    if (next === undefined) return
    expect(next.total, 'a reissue changes the total').toBe(old.total - old.credited)
    const listExtras = ({ lines }: Json): Json[] =>
      lines.filter(({ credited, kind }: Json) => !credited && kind !== 'lot' && kind !== 'discount')
    for (const { id } of old.lines) book.extras.delete(id)
    for (const { id, kind, total } of next.lines)
      if (kind === 'discount') book.extras.set(id, { personId: old.bidderId, total })
    for (const [at, line] of listExtras(old).entries()) {
      const { id } = listExtras(next)[at]
      const { price: amount, total } = line.remaining ?? line
      const pledge = book.pledges.get(line.id)
      book.extras.set(id, { personId: old.bidderId, total })
      if (pledge) book.pledges.set(id, { ...pledge, amount })
    }
  }

  async #refund(book: ExpectedBook): Promise<void> {
    const invoice = await this.#pickOne(book, 'invoices')
    if (invoice === undefined) return
    const amount = invoice.balance < 0 ? -invoice.balance : this.#between(1, invoice.paid + 100)
    const method = this.#random.pick(methods)
    if (await this.#try('refund', seller, `/invoices/${invoice.id}/refunds`, { amount, method }))
      book.takings.push({ personId: invoice.bidderId, by: seller, method, amount: -amount })
  }

  async #credit(book: ExpectedBook): Promise<void> {
    const invoice = await this.#pickOne(book, 'invoices')
    if (invoice === undefined) return
    const path = `/invoices/${invoice.id}/credit-notes`
    if (this.#random.chance(0.3)) {
      const amount = this.#between(1, 2_000)
      const issued = await this.#try('credit of an amount', seller, path, {
        reason: 'Goodwill',
        amount,
        ...(this.#random.chance(0.5) && {
          lineId: this.#random.pick<Json>(invoice.lines).id,
          part: this.#random.pick([undefined, 'price', 'premium']),
        }),
      })
      if (issued) book.goodwill.set(issued.creditNote.id, amount)
      return
    }
    const line = this.#random.pick<Json>(invoice.lines)
    const { purchases } = await this.#must(seller, `${book.path}/purchases?limit=500`)
    if (!(await this.#try('credit of a line', seller, path, { reason: 'Returned', lines: [line.id] }))) return
    book.extras.delete(line.id)
    const purchase = purchases.find(({ id }: Json) => id === line.purchaseId)
    if (purchase) book.cancel({ ...purchase, price: line.price })
  }

  async #correct(book: ExpectedBook): Promise<void> {
    const purchase = await this.#pickOne(book, 'purchases')
    if (purchase === undefined) return
    const change = this.#random.chance(0.5)
      ? { bidderId: this.#random.pick(bidders) }
      : { price: this.#between(500, 20_000) }
    const body = { reason: 'Misheard', ...change }
    if (!(await this.#try('correction', seller, `/purchases/${purchase.id}/correction`, body))) return
    const deal = book.cancel(purchase)
    if (deal) book.deals.push({ ...deal, ...change })
  }

  async #void(book: ExpectedBook): Promise<void> {
    const purchase = this.#random.chance(0.4) ? await this.#pickOne(book, 'purchases') : undefined
    if (purchase && (await this.#try('void', seller, `/purchases/${purchase.id}/void`, { reason: 'Fake' })))
      book.cancel(purchase)
  }

  async #offer(book: ExpectedBook): Promise<void> {
    const replaced = this.#random.chance(0.6) ? await this.#pickOne(book, 'purchases') : undefined
    const lot = book.lots.find(({ id }) => id === replaced?.auctionId) ?? this.#random.pick(book.lots)
    if (lot === undefined) return
    let deal = { bidderId: this.#random.pick(bidders), price: this.#between(500, 20_000) }
    if (replaced !== undefined) {
      const { bidderId, none, price, quantity } = await this.#must(
        seller,
        `/purchases/${replaced.id}/second-chance`,
      )
      if (none !== undefined) return
      const bid = quantity * (lot.bids.findLast((one) => one.bidderId === bidderId)?.amount ?? Number.NaN)
      expect(bidderId).not.toBe(replaced.bidderId)
      expect(lot.format === 'reverse' ? price >= bid : price <= bid, 'the price is one that was bid').toBe(
        true,
      )
      deal = { bidderId, price }
    }
    const offer = await this.#try('offer', seller, `/auctions/${lot.id}/offers`, {
      ...deal,
      replaces: replaced?.id,
    })
    if (offer) this.#offers.push({ book, offer, replaced })
  }

  /** Answers an offer that later acts may have overtaken. */
  async #answer(): Promise<void> {
    const waiting = this.#offers.pop()
    if (waiting === undefined) return
    const { book, offer, replaced } = waiting
    const { auctionId, bidderId, id, price } = offer
    const { purchases } = await this.#must(seller, `${book.path}/purchases?limit=500`)
    const isLive = (purchaseId: string): boolean => purchases.some((one: Json) => one.id === purchaseId)
    const accept = this.#random.chance(0.8)
    const act = accept ? (replaced ? 'second chance' : 'sale after the close') : 'decline'
    const answered = await this.#try(act, bidderId, `/offers/${id}/answer`, { accept })
    if (!accept || answered === undefined || this.#answered.has(id)) return
    this.#answered.add(id)
    if (replaced && isLive(replaced.id)) book.cancel(replaced)
    const lot = book.lots.find((one) => one.id === auctionId) as Lot
    book.deals.push({ lot, bidderId, price })
    const sold = book.deals.filter((deal) => deal.lot === lot).length
    expect(sold, 'a unit is sold twice').toBeLessThanOrEqual(lot.format === 'multi_unit' ? 3 : 1)
  }

  async #relist(book: ExpectedBook): Promise<void> {
    const replaced = this.#random.chance(0.5) ? await this.#pickOne(book, 'purchases') : undefined
    const lot = book.lots.find(({ id }) => id === replaced?.auctionId) ?? this.#random.pick(book.lots)
    if (lot === undefined || lot.format === 'multi_unit') return
    const relisted = await this.#try('relist', seller, `/auctions/${lot.id}/relist`, {
      replaces: replaced?.id,
    })
    if (relisted === undefined) return
    if (replaced) book.cancel(replaced)
    const id = relisted.auctionId
    if (this.books.some(({ lots }) => lots.some((one) => one.id === id))) return
    expect(
      book.deals.filter((deal) => deal.lot === lot),
      'a sold lot is listed again',
    ).toEqual([])
    const next = book.terms === undefined ? new ExpectedBook(id, seller, book.currency) : book
    if (next !== book) this.books.push(next)
    await this.#run(next, { ...lot, id, bids: [], isOpen: true })
  }

  async #addLine(book: ExpectedBook): Promise<void> {
    const bidderId = this.#random.pick(bidders)
    const kind = this.#random.pick(['shipping', 'donation', 'discount'])
    const amount = this.#between(1, 3_000)
    const taxable = this.#random.chance(0.5)
    const line = await this.#try(kind, clerk, `${book.path}/invoice-lines`, {
      bidderId,
      kind,
      amount,
      taxable,
    })
    const total = (kind === 'discount' ? -1 : 1) * (amount + (taxable ? book.taxOn(bidderId, amount) : 0))
    if (line) book.extras.set(line.id, { personId: bidderId, total })
    if (line && kind === 'donation') book.pledges.set(line.id, { amount, units: 0 })
  }

  /** A guest or a clerk enters a donation or an order. Sometimes the clerk cancels an earlier one instead. */
  async #pledge(book: ExpectedBook): Promise<void> {
    const earlier = this.#random.chance(0.25) ? this.#random.pick([...book.pledges]) : undefined
    if (earlier !== undefined && book.extras.has(earlier[0])) {
      const [id, { units }] = earlier
      await this.#must(
        clerk,
        `${book.path}/${units === 0 ? 'donations' : 'item-orders'}/${id}`,
        undefined,
        'DELETE',
      )
      this.accepted.add('cancelled pledge')
      book.extras.delete(id)
      return
    }
    const bidderId = this.#random.pick(bidders)
    const by = this.#random.pick([bidderId, clerk])
    const units = this.#random.pick([0, 0, 1, 3])
    const amount = units === 0 ? this.#between(1, 5_000) : units * book.item.price
    const made = await (units === 0
      ? this.#try('pledge', by, `${book.path}/donations`, { bidderId, amount, again: true })
      : this.#try('order', by, `${book.path}/item-orders`, {
          bidderId,
          itemId: book.item.id,
          quantity: units,
          again: true,
        }))
    if (made !== undefined) notePledge(book, made.id, bidderId, { amount, units })
  }

  async #exempt(book: ExpectedBook): Promise<void> {
    const bidderId = this.#random.pick(bidders.slice(0, 2))
    const taxExempt = this.#random.chance(0.5)
    for (const { lines } of (await this.#must(seller, `${book.path}/invoices?limit=500`)).invoices)
      book.noteReductions(lines)
    const paddle = { bidderId, status: 'approved', taxExempt }
    if (!(await this.#try('exemption', seller, `${book.path}/paddles`, paddle))) return
    if (book.exempt.has(bidderId) === taxExempt) return
    book.exempt[taxExempt ? 'add' : 'delete'](bidderId)
    // Each order gets a new line, in the same order. Only the ids are taken from the server.
    const { orders } = await this.#must(bidderId, `${book.path}/item-orders`)
    const ids = orders.flatMap(({ id }: Json) => (book.pledges.has(id) ? [] : [id]))
    const gone = (id: string): boolean => !orders.some((one: Json) => one.id === id)
    for (const [id, pledge] of [...book.pledges]) {
      if (pledge.units === 0 || book.extras.get(id)?.personId !== bidderId) continue
      const amount = pledge.amount - (book.reduced.get(id) ?? 0)
      if (!gone(id)) continue
      book.extras.delete(id)
      notePledge(book, ids.shift(), bidderId, { ...pledge, amount })
    }
  }

  #changeDeposit(book: ExpectedBook): Promise<void> {
    return this.#deposit(book, this.#random.pick(bidders), this.#random.pick(['received', 'refunded']))
  }

  async #deposit(book: ExpectedBook, bidderId: string, kind: string): Promise<void> {
    const amount = this.#between(500, kind === 'received' ? 4_000 : 1_000)
    const deposit = { bidderId, kind, amount, reference: `D${++this.#count}` }
    if (await this.#try(`deposit ${kind}`, seller, `${book.path}/deposits`, deposit))
      book.deposits.push({
        personId: bidderId,
        method: 'deposit',
        amount: kind === 'received' ? amount : -amount,
      })
  }

  async #settle(book: ExpectedBook): Promise<void> {
    const personId = this.#random.pick(book.lots)?.consignor?.id
    if (personId === undefined) return
    const path = `${book.path}/statements/${personId}`
    const money = { personId, method: 'transfer', amount: this.#between(1, 2_000) }
    const { amount, method } = money
    if (this.#random.chance(0.3)) {
      if (await this.#try('expense', seller, `${path}/expenses`, { description: 'Framing', amount }))
        book.expenses.push(money)
      return
    }
    const payout = { amount, method, reference: `P${++this.#count}` }
    const paid = await this.#try('payout', seller, `${path}/payouts`, payout)
    if (paid === undefined) return
    // The repeat below then counts in its place.
    if (this.#random.chance(0.5))
      await this.#must(seller, `${path}/payouts/${paid.payout.id}/undo`, { reason: 'A slip' })
    book.payouts.push(money)
    await this.#must(seller, `${path}/payouts`, payout)
    await this.#try('settlement', seller, `${book.path}/settlement`, {})
  }
}
