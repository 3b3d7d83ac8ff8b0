/**
 * Random commands on purchases, invoices, offers, consignors and card payments, in sales and auctions of every format.
 *
 * Most ids come from the books, so that commands are accepted. Some are of the wrong kind or book, and some amounts and texts
 * are extreme. The stream depends only on its seed and the state. It is separate from streams.ts, whose entries are recorded.
 */

import { Random } from '../../../lib/runtime/random.ts'
import { CodecError } from '../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, ServerId } from '../../../protocol/ids.ts'
import { amountMax } from '../../../protocol/money.ts'
import { noCharges } from '../../../protocol/sales/charges.ts'
import { laterWorkKinds } from '../../../protocol/sales/later-work.ts'
import { entryVersion } from '../apply.ts'
import { decodeEntry, encodeEntry } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import type { Book } from '../office/billing/book.ts'
import { findAccount } from '../office/billing/consignors/accounts.ts'
import { listDueDeposits } from '../office/billing/deposits/due.ts'
import { invoicesOf } from '../office/billing/invoices/invoice.ts'
import { CatalogueStream } from './catalogue-stream.ts'
import { type Sale as Scene, terms } from './sale.ts'

type Fields = Readonly<Record<string, unknown>>

export const bidders = ['ann', 'bob', 'eve']
export const consignorIds = ['cleo', 'carl']
const hugeAmounts = [amountMax, amountMax - 1, amountMax - 5_000, 2 ** 52, 2 ** 52 + 1, 3 * 2 ** 51, 2 ** 51]
const texts = ['', ' ', '__proto__', '\u0000\n\ud800', '=1+1', '語'.repeat(200), '語'.repeat(500)]
const serverId = 's1' as ServerId

/** A server refuses such a command before it proposes it. */
function fitsCodec(command: Command): boolean {
  try {
    decodeEntry(encodeEntry({ version: entryVersion, atMs: 0, commands: [command] }))
    return true
  } catch (error) {
    if (error instanceof CodecError) return false
    throw error
  }
}

export class BillingStream {
  /** Every book that an event has named. */
  readonly bookIds: string[] = []
  private readonly random: Random
  private readonly scene: Scene
  private readonly catalogue: CatalogueStream
  /** The share of amounts that are near 2^53. */
  private readonly hugeShare: number
  private readonly queued: Fields[] = []
  private readonly sent: Command[] = []
  private saleId = 'hall0' as SaleId
  private serial = 0

  constructor(seed: number, scene: Scene) {
    this.random = new Random(seed)
    this.scene = scene
    this.catalogue = new CatalogueStream(seed, scene)
    this.hugeShare = this.random.pick([0.01, 0.1, 0.5])
  }

  /** Applies the next entry. One in five is about drafts and edits, in sales of their own. */
  step(): ReturnType<Scene['apply']> {
    const applied = this.random.chance(0.2) ? this.catalogue.step() : this.applyOwn()
    for (const event of applied.events)
      if (event.type === 'book_described' && !this.bookIds.includes(event.bookId))
        this.bookIds.push(event.bookId)
    return applied
  }

  private applyOwn(): ReturnType<Scene['apply']> {
    const { random, scene } = this
    scene.pass(random.below(400))
    if (random.chance(0.004)) {
      const toMs = scene.atMs - random.below(20_000)
      const applied = scene.apply({ type: 'shift_clock', toMs, by: { subject: 'olga' } } as Command)
      scene.atMs = scene.state.group.lastAtMs
      return applied
    }
    const commands = Array.from({ length: 1 + random.below(4) }, () => this.next()).filter(fitsCodec)
    this.sent.push(...commands)
    const epoch = scene.state.servers.get(serverId)?.epoch ?? 1
    return scene.apply(...commands, { type: 'conduct', serverId, epoch })
  }

  private next(): Command {
    const { random, sent } = this
    if (sent.length > 0 && random.chance(0.03)) return random.pick(sent)
    const subject = random.chance(0.02) ? this.person() : 'sam'
    const base = { subject, requestId: `billing-${++this.serial}`, operator: false, serverId }
    return { ...base, ...(this.queued.shift() ?? this.draw()) } as unknown as Command
  }

  private draw(): Fields {
    const { bookIds, random, saleId, scene } = this
    if (scene.state.sales.get(saleId) === undefined) return this.createSale()
    const bookId = bookIds.length > 0 && random.chance(0.3) ? random.pick(bookIds) : saleId
    const book = scene.state.books.getAny(bookId)
    if (random.chance(0.12)) return { bookId, ...this.drawGiving(book) }
    if (random.chance(0.12)) return { bookId, ...this.drawMoneyCorrection(book) }
    if (random.chance(0.04)) return { bookId, ...this.drawLeg() }
    const roll = random.below(100)
    if (roll < 7) return this.sell()
    if (roll < 18) return this.drawSaleAct(book)
    if (roll < 48) return { bookId, ...this.drawInvoicing(book) }
    if (roll < 68) return { bookId, ...this.drawResale(book) }
    return { bookId, ...(roll < 80 ? this.drawConsigning(book) : this.drawCardAct(book)) }
  }

  private amount(): number {
    const { random } = this
    if (random.chance(this.hugeShare)) return random.pick(hugeAmounts)
    return random.chance(0.1) ? random.below(2) : random.below(3_000)
  }

  private person(): string {
    return this.random.pick(this.random.chance(0.05) ? ['sam', 'nobody', 'cleo'] : bidders)
  }

  private text(): string {
    return this.random.chance(0.15) ? this.random.pick(texts) : `text ${this.random.below(30)}`
  }

  /** Keeps each field with this probability. */
  private some(share: number, fields: Fields): Fields {
    return Object.fromEntries(Object.entries(fields).filter(() => this.random.chance(share)))
  }

  /** A field of one of the book's recent events of this type, or sometimes of any event of any book. */
  private recall(book: Book, type: string, field = 'id'): unknown {
    const { bookIds, random, scene } = this
    const isWrong = bookIds.length > 0 && random.chance(0.06)
    const { events } = isWrong && random.chance(0.5) ? scene.state.books.getAny(random.pick(bookIds)) : book
    const found = events.filter((event) => (isWrong ? field in event : event.type === type))
    if (found.length === 0) return `${book.id}:p1`
    return Reflect.get(random.pick(found.slice(-1 - random.below(8))), field)
  }

  private drawCharges(): Fields {
    const { random } = this
    const rate = [0, 2_000, 10_000][this.serial % 3]
    const levy = { name: 'royalty', bands: [{ from: 0, basisPoints: 400 }], threshold: 100 }
    return random.pick<object>([
      noCharges,
      {
        premium: [{ from: 0, basisPoints: random.pick([0, 2_500, 10_000]) }],
        taxBasisPoints: random.pick([0, 887.5, 10_000]),
        taxOn: random.pick(['premium', 'both']),
        feePerLot: random.pick([0, 0, 50, this.amount()]),
        commissionTaxBasisPoints: rate,
        classes: [
          {
            name: 'art',
            hammerTaxBasisPoints: 500,
            premiumTaxBasisPoints: rate,
            commissionTaxBasisPoints: rate,
            levy,
          },
          {
            name: 'used',
            hammerTaxBasisPoints: 0,
            premiumTaxBasisPoints: 0,
            commissionTaxBasisPoints: 0,
            marginScheme: { goods: 'second_hand', taxBasisPoints: rate, addsTax: true },
          },
        ],
      },
    ]) as Fields
  }

  private createSale(): Fields {
    const { random } = this
    if (random.chance(0.8)) this.saleId = `hall${this.serial}` as SaleId
    const { saleId } = this
    for (const subject of bidders) this.queued.push({ type: 'enter_sale', saleId, subject })
    const drawn = {
      title: 'Hall',
      currency: 'USD',
      needsApproval: false,
      auctioneers: [],
      charges: this.drawCharges(),
      ...this.some(0.4, { deposit: { least: 1, multiple: 1_000 } }),
      ...this.some(0.1, { limit: 20_000, requiresCard: true }),
    }
    if ('deposit' in drawn) for (const bidderId of bidders) this.queued.push(this.deposit(saleId, bidderId))
    return { type: 'create_sale', saleId, terms: drawn }
  }

  private deposit(saleId: string, bidderId: string, kind = 'received'): Fields {
    const reference = `deposit-${this.random.below(300)}`
    return { type: 'record_deposit', saleId, bidderId, kind, amount: this.amount(), reference }
  }

  /** Opens a lot or an auction, and queues its bids and its close. */
  private sell(): Fields {
    const { random, saleId, serial } = this
    const isLot = random.chance(0.75)
    const auctionId = isLot ? `${saleId}:${serial}` : `single${serial}`
    const openingBid = Math.max(1, this.amount())
    const format = random.pick<Fields>([
      {},
      { buyNow: Math.min(amountMax, openingBid + 2_000) },
      { format: random.pick(['sealed', 'vickrey']) },
      { format: 'dutch', formatTerms: { floor: 0, fallBy: 1, fallEveryMs: 1_000 } },
      isLot ? { reserve: this.amount() } : { format: 'reverse' },
      isLot ? {} : { format: 'multi_unit', formatTerms: { quantity: 3, whenShort: 'sell' } },
    ])
    const units = isLot && serial % 4 === 0 && this.scene.state.group.has('timed_sales') && { multiplier: 7 }
    const step = format['format'] === 'reverse' ? -300 : 300
    for (let bid = 0, bids = random.below(4); bid < bids; bid++) {
      const amount = Math.max(1, Math.min(amountMax, openingBid + bid * step))
      const quantity = format['format'] === 'multi_unit' && { quantity: 1 + random.below(2) }
      const type = 'buyNow' in format && bid === 0 && random.chance(0.5) ? 'buy_now' : 'place_bid'
      this.queued.push({
        type,
        auctionId,
        subject: this.person(),
        amount,
        kind: 'max',
        ...quantity,
        ...(units && { seen: units }),
      })
    }
    if (random.chance(0.9)) this.queued.push({ type: 'close_auction', auctionId })
    const title = random.chance(0.1) ? '語'.repeat(200) : 'A thing'
    const chargeClass = isLot && this.scene.state.sales.get(saleId)?.charges.classes?.[serial % 3]?.name
    const drawn = {
      ...terms,
      title,
      openingBid,
      durationMs: 5_000,
      ...(chargeClass && { chargeClass }),
      ...format,
      ...units,
    }
    return { type: 'create_auction', auctionId, terms: drawn, ...this.some(0.7, this.drawPrivate()) }
  }

  private drawPrivate(): Fields {
    return { private: [['consignor', this.random.pick([...consignorIds, 'nobody'])]] }
  }

  private drawLotId(book: Book): unknown {
    const ids = book.sale?.lotsAfter(undefined, 100) ?? []
    return ids.length > 0 && this.random.chance(0.6)
      ? this.random.pick(ids.slice(-4))
      : this.recall(book, 'purchase_recorded', 'auctionId')
  }

  private drawSaleAct(book: Book): Fields {
    const { random } = this
    const saleId = book.id
    const auctionId = this.drawLotId(book)
    const bidderId = this.person()
    const reason = 'A correction'
    if (random.chance(0.04)) {
      for (const lotId of book.sale?.lotsAfter(undefined, 100) ?? [])
        if (this.scene.state.auctions.inMemory(lotId as AuctionId)?.hasEnded === false)
          this.queued.push({ type: 'close_auction', auctionId: lotId })
      this.queued.push({ type: 'remove_sale', saleId })
    }
    if (random.chance(0.03)) return { type: 'begin_timeline', timeline: `restored${this.serial}` }
    const [due] = listDueDeposits(this.scene.state, book)
    if (due !== undefined && random.chance(0.3)) return { type: 'refund_deposits', bookId: book.id, ...due }
    const status = random.pick(['approved', 'approved', 'approved', 'refused', 'blocked'])
    return random.pick<Fields>([
      { type: 'reopen_lot', auctionId },
      { type: 'reopen_lot', auctionId, override: laterWorkKinds },
      { type: random.pick(['close_auction', 'cancel_auction', 'retract_bid']), auctionId },
      { type: 'place_bid', auctionId, subject: bidderId, amount: this.amount(), kind: 'max' },
      { type: 'edit_auction', auctionId, patch: {}, reason, ...this.drawPrivate() },
      { type: 'edit_auction', auctionId, patch: { lotFee: this.amount(), title: 'Edited' }, reason },
      {
        type: 'edit_sale',
        saleId,
        patch: this.some(0.6, { charges: this.drawCharges(), currency: 'KWD' }),
        reason,
      },
      { type: 'admit_bidder', saleId, bidderId, status, ...this.some(0.2, { number: 1 + random.below(5) }) },
      { type: 'admit_bidder', saleId, bidderId, status: 'approved' },
      this.deposit(saleId, bidderId, random.pick(['received', 'received', 'refunded', 'forfeited'])),
      { type: 'register_buyer', subject: bidderId, buyerId: bidderId, name: 'B', interests: [] },
      { type: 'remove_buyer', buyerId: bidderId },
    ])
  }

  private drawGiving(book: Book): Fields {
    const { random } = this
    const [appealId, itemId] = ['appeal_set', 'sale_item_set'].map((type) => this.recall(book, type))
    const terms = {
      title: this.text(),
      open: random.chance(0.9),
      ...this.some(0.5, { description: this.text() }),
    }
    const giver = {
      ...random.pick<Fields>([{ subject: this.person() }, { paddle: 1 + random.below(3) }]),
      again: random.chance(0.3),
    }
    const donation = { type: 'donate', ...giver, amount: this.amount(), ...this.some(0.3, { appealId }) }
    const order = { type: 'order_item', ...giver, itemId, quantity: 1 + random.below(3) }
    const item = { ...terms, price: this.amount(), taxable: random.chance(0.8) }
    return random.pick<Fields>([
      ...[donation, donation, order, order],
      { type: 'set_giving', ...this.some(0.5, { donations: random.chance(0.8), goal: this.amount() }) },
      {
        type: 'set_appeal',
        ...terms,
        levels: [{ amount: this.amount() }],
        ...this.some(0.3, { id: appealId }),
      },
      { type: 'set_sale_item', ...item, ...this.some(0.3, { id: itemId, stock: 4, value: this.amount() }) },
      { ...donation, subject: this.person(), amount: 2_000_000 },
      { type: random.pick(['approve_pledge', 'cancel_pledge']), id: this.recall(book, 'pledge_held') },
      { type: 'cover_card_fee', subject: this.person(), amount: this.amount() },
      {
        type: 'check_in',
        guestId: this.person(),
        hasArrived: random.chance(0.8),
        approves: true,
        again: giver.again,
      },
      { type: 'remove_offering', id: random.pick([appealId, itemId]) },
      { type: 'cancel_pledge', id: this.recall(book, 'invoice_line_added') },
    ])
  }

  private drawInvoicing(book: Book): Fields {
    const { random } = this
    const invoiceId = this.recall(book, 'invoice_issued', 'invoiceId') as string
    const { balance = 1, held = 1, lines = [] } = invoicesOf(book).byId.get(invoiceId) ?? {}
    const lineIds = [...lines.map(({ id }) => id), this.recall(book, 'invoice_line_added')].filter((_, at) =>
      random.chance(at < lines.length ? 0.5 : 0.05),
    )
    const payment = {
      type: 'record_payment',
      invoiceId,
      method: random.pick(['cash', 'card']),
      ...this.some(0.3, { reference: this.text(), reason: this.text(), balance }),
    }
    const payers = [...bidders, 'sam', 'ann']
      .filter(() => random.chance(0.7))
      .map((payerId) => ({ payerId, ...this.some(0.8, { recipient: { name: this.text() } }) }))
    const issue = { type: 'issue_invoices', groupId: 0, keepMs: random.below(30_000), payers }
    const line = { type: 'add_invoice_line', payerId: this.person(), description: this.text() }
    const purchaseId = this.recall(book, 'purchase_recorded')
    const priced = { amount: this.amount(), isTaxable: random.chance(0.5) }
    return random.pick<Fields>([
      issue,
      issue,
      { ...line, ...priced, kind: random.pick(['shipping', 'donation', 'other']) },
      { ...line, ...priced, kind: 'discount' },
      { type: 'remove_invoice_line', lineId: this.recall(book, 'invoice_line_added') },
      { ...payment, kind: 'payment', amount: balance },
      { ...payment, kind: 'payment', amount: this.amount() },
      { ...payment, kind: 'refund', amount: random.pick([held, this.amount()]) },
      { type: 'issue_credit_note', invoiceId, reason: this.text(), lineIds },
      { type: 'issue_credit_note', invoiceId, reason: this.text(), amount: this.amount() },
      { type: 'release_purchase', purchaseId, isReleased: random.chance(0.7) },
      { type: 'hold_purchase', purchaseId, isHeld: random.chance(0.6), reason: this.text() },
      { type: 'record_shipment', purchaseId, status: random.pick(['with_carrier', 'delivered', 'failed']) },
      { type: 'record_packing', purchaseId, addressVersion: random.pick(['first', 'second']) },
      { type: 'repeat_shipment', purchaseId, orderId: random.pick(['first', 'second']), by: 'sam' },
      {
        type: 'record_collection',
        invoiceId,
        isCollected: random.chance(0.7),
        ...this.some(0.3, { purchaseIds: lineIds }),
      },
    ])
  }

  private drawMoneyCorrection(book: Book): Fields {
    const { random } = this
    const { all, payments } = invoicesOf(book)
    const invoice = random.pick(all)
    const paid = random.pick(payments)
    const lot = random.pick(book.purchases)
    if (invoice === undefined || lot === undefined) return this.drawInvoicing(book)
    const invoiceId = invoice.id
    const payerId = invoice.issued.payerId
    const reason = this.text()
    const amount = this.amount()
    const part = this.some(0.5, { part: random.pick(['price', 'premium', 'fee']) })
    const credit = this.some(0.7, { keepsCredit: true })
    const consignorId = random.pick(consignorIds)
    return random.pick<Fields>([
      { type: 'pay_account', payerId, amount, method: 'cheque', collects: random.chance(0.5), ...credit },
      {
        type: 'undo_payment',
        invoiceId: paid?.invoiceId ?? invoiceId,
        paymentId: paid?.id ?? '',
        reason,
        cause: random.pick(['mistake', 'bounced', 'moved']),
        uncollects: random.chance(0.5),
        ...random.pick<Fields>([{ toPayerId: payerId }, { toInvoiceId: invoiceId }]),
        ...credit,
      },
      { type: 'reissue_invoice', invoiceId, reason, recipient: { name: this.text() }, keepMs: 30_000 },
      {
        type: 'issue_credit_note',
        invoiceId,
        reason,
        amount,
        lineId: random.pick(invoice.lines).id,
        ...part,
      },
      {
        type: 'add_invoice_line',
        kind: 'discount',
        payerId: lot.payerId,
        lineId: lot.id,
        amount,
        description: reason,
        isTaxable: true,
        ...part,
      },
      { type: 'write_off_invoice', invoiceId, isWrittenOff: random.chance(0.7), reason },
      { type: 'note_sent', invoiceIds: [invoiceId], ...this.some(0.5, { consignorId }) },
      {
        type: 'undo_payout',
        consignorId: this.recall(book, 'payout_recorded', 'consignorId'),
        payoutId: this.recall(book, 'payout_recorded'),
        reason,
      },
    ])
  }

  private drawLeg(): Fields {
    const { random } = this
    const leg = { transferId: 't', leg: random.below(12), by: 'sam' }
    if (random.chance(0.3)) return { type: 'undo_leg', ...leg, cause: 'bounced', reason: this.text() }
    const side = random.pick(['invoices', 'statement'])
    const personId = random.pick(side === 'invoices' ? bidders : consignorIds)
    return {
      type: 'post_leg',
      ...leg,
      side,
      personId,
      direction: random.pick(['pay', 'draw']),
      amount: this.amount(),
      method: 'set_off',
    }
  }

  private drawResale(book: Book): Fields {
    const { random } = this
    const purchaseId = this.recall(book, 'purchase_recorded') as string
    const replacing = random.chance(0.6) && book.purchase(purchaseId)
    const lot = replacing
      ? { auctionId: replacing.auctionId, replaces: purchaseId }
      : { auctionId: this.drawLotId(book) }
    const buyer = random.chance(0.8) ? { bidderId: this.person() } : { paddle: random.below(5) }
    const reason = this.text()
    const price = this.amount()
    const offerId = this.recall(book, 'offer_sent', 'offerId')
    const offer = {
      type: 'offer_lot',
      ...lot,
      ...buyer,
      price,
      expiresInMs: random.pick([0, 60_000, 60_000, amountMax]),
      ...this.some(0.2, { quantity: random.pick([0, 1, 2, amountMax]), isAccepted: true }),
    }
    const charges = { premium: this.amount(), tax: this.amount(), fee: 0 }
    const changes = { lot: random.pick(['7', '7B', '', 'x']), openingBid: price, reserve: this.amount() }
    return random.pick<Fields>([
      { type: 'correct_purchase', purchaseId, reason, price, ...this.some(0.1, { charges }) },
      { type: 'correct_purchase', purchaseId, reason, ...buyer, ...this.some(0.3, { price }) },
      { type: 'cancel_purchase', purchaseId, reason },
      { type: 'correct_value', purchaseId, reason, value: price },
      offer,
      offer,
      {
        type: 'answer_offer',
        offerId,
        subject: this.recall(book, 'offer_sent', 'bidderId'),
        accept: random.chance(0.8),
      },
      { type: 'withdraw_offer', offerId },
      {
        type: 'relist_auction',
        ...lot,
        newId: random.pick([`again${this.serial}`, `again${this.serial}`, ...this.bookIds.slice(-1)]),
        ...this.some(0.15, { ...changes, dropsReserve: true, durationMs: this.amount() }),
      },
      { type: 'merge_paddles', from: 1 + random.below(4), into: 1 + random.below(3), reason },
      {
        type: 'link_paddles',
        bidderId: this.person(),
        intoId: this.person(),
        ...this.some(0.3, { isMerge: true }),
      },
      { type: 'unlink_paddle', bidderId: this.person() },
      {
        type: 'set_buyer_premium',
        auctionId: lot.auctionId,
        bidderId: this.person(),
        basisPoints: price % 10_001,
      },
      { type: 'correct_purchase', purchaseId, reason, chargeClass: random.pick(['', 'art', 'used']) },
      { type: 'correct_purchase', purchaseId, reason, quantity: price % 9 },
      {
        type: 'set_standing_exemptions',
        personId: this.person(),
        decisions: [{ isExempt: price % 2 === 0, rank: this.serial }],
      },
      { type: 'set_tax_exempt', bidderId: this.person(), isExempt: random.chance(0.5) },
    ])
  }

  private drawConsigning(book: Book): Fields {
    const { random, scene } = this
    const consignorId = random.pick(consignorIds)
    const bands = [{ from: 0, basisPoints: random.pick([0, 1_000, 10_000]) }]
    const consignor = {
      id: consignorId,
      origin: consignorId,
      names: random.chance(0.9) ? [consignorId] : [],
      version: (scene.state.consignors.get(consignorId as never)?.version ?? 0) + 1,
      terms: { bands, ...this.some(0.3, { minimum: this.amount() }) },
      ...this.some(0.1, { code: this.text(), ownerId: 'sam' }),
    }
    const payout = { amount: this.amount(), method: 'transfer', reference: this.text() }
    // Random amounts rarely fit a statement, so some payouts are made to fit.
    const { balance, debt, payouts } = findAccount(book, consignorId as never)
    if (payouts[0] && random.chance(0.2))
      return { type: 'undo_payout', consignorId, payoutId: payouts[0].id, reason: '' }
    if (debt > 0 && random.chance(0.3))
      return { type: 'write_off_statement', consignorId, isWrittenOff: balance < 0, reason: this.text() }
    if (balance !== 0 && random.chance(0.3))
      return {
        type: 'record_payout',
        consignorId,
        ...payout,
        kind: balance > 0 ? 'payout' : 'repayment',
        amount: Math.abs(balance),
      }
    return random.pick<Fields>([
      { type: 'set_consignor', consignor },
      { type: 'link_consignors', ...this.some(0.5, { reprice: consignorId }) },
      { type: 'add_expense', consignorId, description: this.text(), amount: this.amount() },
      { type: 'remove_expense', consignorId, expenseId: this.recall(book, 'expense_added') },
      { type: 'record_payout', consignorId, kind: random.pick(['payout', 'payout', 'repayment']), ...payout },
      { type: 'record_payout', consignorId, kind: 'payout', ...payout, overpays: true },
      { type: 'settle_statement', consignorId, salt: 'a'.repeat(32), groupId: 0, by: 'sam' },
    ])
  }

  private drawCardAct(book: Book): Fields {
    const { random } = this
    const invoiceId = this.recall(book, 'invoice_issued', 'invoiceId') as string
    const purchaseId = this.recall(book, 'purchase_recorded') as string
    const target = random.chance(0.9)
      ? random.pick([{ invoiceId }, { purchaseId }])
      : this.some(0.5, { invoiceId, purchaseId })
    const owed =
      'invoiceId' in target ? invoicesOf(book).byId.get(invoiceId)?.issued : book.purchase(purchaseId)
    const payerId = (random.chance(0.9) && owed?.payerId) || this.person()
    const amount = (random.chance(0.5) && owed?.total) || this.amount()
    const provider = random.pick(['stripe', 'stripe', 'http', 'simulated', 'staff'])
    const attemptId = this.recall(book, 'attempt_recorded')
    const payment = this.recall(book, 'provider_payment_recorded', random.pick(['id', 'reference']))
    const paid = {
      type: 'record_provider_payment',
      ...target,
      payerId,
      provider,
      amount,
      method: 'card',
      reference: this.text(),
      currency: random.chance(0.95) ? 'USD' : 'EUR',
      lots: random.pick(['', book.purchase(purchaseId)?.lot ?? '', this.text()]),
      ...this.some(0.3, { attemptId }),
      ...(provider === 'stripe' && amount % 3 > 0 && { livemode: amount % 3 === 1 }),
      ...this.some(0.03, { bookId: 'forgotten' }),
    }
    const returned = {
      type: 'record_return',
      payment,
      amount,
      status: random.pick(['pending', 'succeeded', 'failed', 'open', 'won', 'lost']),
      ...this.some(0.6, {
        reference: `return ${random.below(6)}`,
        refundId: this.recall(book, 'return_recorded'),
      }),
    }
    const status = random.pick(['open', 'pending', 'declined', 'needs_buyer', 'no_card', 'cancelled'])
    const problemId = this.recall(
      book,
      random.pick(['attempt_recorded', 'provider_payment_recorded', 'return_recorded']),
    )
    return random.pick<Fields>([
      {
        type: 'begin_charge',
        ...target,
        provider,
        kind: random.pick(['charge', 'checkout']),
        hasLooked: random.chance(0.8),
      },
      {
        type: 'record_attempt',
        attemptId,
        status,
        ...this.some(0.4, { reference: this.text(), reason: this.text(), payByMs: this.amount() }),
      },
      paid,
      paid,
      { type: 'begin_refund', payment, request: this.text(), ...this.some(0.6, { amount }) },
      returned,
      returned,
      {
        type: 'save_card',
        payerId,
        ...this.some(0.8, { card: { customerId: 'cus_1', cardId: 'pm_1', brand: 'visa', last4: '4242' } }),
        ...(amount % 2 === 0 && { asksAgain: true }),
      },
      {
        type: 'resolve_problem',
        problemId: random.chance(0.2) ? invoiceId : problemId,
        action: random.pick(['apply', 'refund', 'refunded', 'dismiss']),
        ...this.some(0.6, { invoiceId, note: this.text() }),
      },
    ])
  }
}
