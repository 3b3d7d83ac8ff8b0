/** The content of an invoice, a receipt and a credit note. Every charge is copied from the invoice, never computed again. */

import type { Block, Column, Row, Sheet, Total } from '../../../../lib/pdf/index.ts'
import { splitLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import type {
  CreditNoteBody,
  FundBody,
  InvoiceLineBody,
  PaymentBody,
} from '../../../../protocol/office/billing/invoices.ts'
import { nextStepWords } from '../../../../protocol/office/billing/next-step.ts'
import type { PayerInvoice } from '../../../../protocol/office/billing/payer-view.ts'
import { computeTax, type PremiumBand } from '../../../../protocol/sales/charges.ts'
import { placeOfLot } from '../../../../protocol/sales/lots.ts'
import { parseLocalTime } from '../../../../protocol/values/local-time.ts'
import { describeRefundOwners, listBalance } from './mailed-balance.ts'
import { describeClass, describePremium, listClassTaxes } from './rate-words.ts'
import { ReceiptPayers } from './receipt-payers.ts'
import type { Receipt } from './receipts.ts'
import { type Stationery, sum } from './stationery.ts'
import type { Words } from './words.ts'

/** `premium` has the sale's present rates. */
export function composeInvoice(
  paper: Stationery,
  invoice: PayerInvoice,
  premium: readonly PremiumBand[] = [],
  collection?: string,
): Sheet {
  const { words } = paper
  const { balance, creditNotes, lines, number, paid, payments, payUrl, total } = invoice
  const rates = new Set(
    lines.filter(({ kind }) => kind === 'lot').map((line) => describePremium(paper, line, premium)),
  )
  const [commonRate] = rates.size === 1 ? rates : []
  const hasHistory = payments.length + creditNotes.length > 0
  const totals = [...listTaxes(paper, lines), paper.total(words.total, total)]
  const state = paid > 0 && invoice.status === 'paid' ? words.paidInFull : words.nothingDue
  const notes = [
    lines.some(({ chargeClass }) => chargeClass?.marginScheme) && words.marginNote,
    isSimulated(invoice) ? words.noMoneyMoved : balance === 0 && state,
    ...describeRefundOwners(words, invoice),
    invoice.position.withheld && words.whyWithheld,
    ...describeUndone(words, invoice, paper.formatAmount),
    hasHistory && words.asOf(paper.formatDate(paper.nowMs)),
  ]
  return {
    ...composeHead(paper, invoice, words.invoice, words.billTo, [
      [words.number, number],
      [words.date, paper.formatDate(invoice.issuedAt)],
      ...(invoice.dueAt ? [[words.dueDate, paper.formatDate(invoice.dueAt)] as const] : []),
      ...(['replaces', 'replacedBy'] as const).flatMap((name) =>
        invoice[name] ? [[words[name], invoice[name].number] as const] : [],
      ),
      ...(commonRate ? [[words.premiumRate, commonRate] as const] : []),
    ]),
    blocks: [
      tabulateLines(paper, lines, creditNotes, commonRate ? undefined : premium),
      { totals: hasHistory ? [...totals, ...listHistory(paper, invoice)] : totals },
      ...(invoice.position.toAsk > 0 ? [explainPayment(paper, invoice)] : []),
      ...(payUrl === undefined ? [] : [{ heading: words.payByCard, text: words.scanToPay, url: payUrl }]),
      ...(collection === undefined
        ? []
        : [{ heading: nextStepWords[paper.language].whereToCollect, text: collection }]),
      { text: notes.filter(Boolean).join(' ') },
    ],
  }
}

/** The date that staff gave, or else that of the record. */
export const formatDay = (paper: Stationery, day: string | undefined, atMs: number): string =>
  paper.formatDate(
    (day === undefined ? undefined : parseLocalTime(`${day} 12:00`, paper.issuer.timeZone ?? 'UTC'))?.atMs ??
      atMs,
  )

/** Each payment once, with its own date and method, however its money reached the invoice. Refunds follow. */
function listReceived(
  paper: Stationery,
  { invoice: { funds = [], payments }, origins }: Receipt,
  payers: ReceiptPayers,
): Row[] {
  const { words } = paper
  const describeOrigin = ({ at, method }: FundBody): string =>
    `${words.methods[method]}, ${paper.formatDate(at)}`
  const received = funds
    .filter(({ amount, returned }) => amount + returned > 0)
    .sort((one, other) => one.at - other.at)
    .map(
      ({ amount, at, method, paymentId, reference, returned, simulated, ...fund }): Row => ({
        cells: [paper.formatDate(at), words.methods[method], paper.formatAmount(amount + returned)],
        detail: payers.describe(
          fund,
          simulated
            ? words.simulated
            : (reference ?? origins.get(paymentId)?.map(describeOrigin).join(' · ') ?? ''),
        ),
      }),
    )
  const returns = payments.filter(({ kind, method }) => kind === 'refund' && method !== 'credit')
  const isTraced =
    received.length > 0 &&
    sum(funds.map(({ returned }) => returned)) ===
      sum(returns.map(({ amount, status }) => (status === 'failed' ? 0 : amount))) &&
    funds.every(({ amount, returned }) => amount + returned >= 0)
  // An invoice that has passed all its money on, or has given back more than it got, shows its own records.
  const rows = (isTraced ? returns : payments)
    .filter(({ status }) => status !== 'failed')
    .map((payment): Row => {
      const { amount, at, kind, receivedOn, reference, simulated } = payment
      const cells = [
        formatDay(paper, receivedOn, at),
        describePayment(words, payment),
        paper.formatAmount(kind === 'refund' ? -amount : amount),
      ]
      return { cells, detail: payers.describe(payment, simulated ? words.simulated : (reference ?? '')) }
    })
  return isTraced ? [...received, ...rows] : rows
}

/** Money that moved to another invoice or sale is still with the house, so it does not count. */
const isGivenBack = ({ kind, method, status }: PaymentBody): boolean =>
  kind === 'refund' && method !== 'credit' && method !== 'set_off' && status !== 'failed'

/** A receipt is corrected once some of its money has gone back, and void once all of it has. */
export function judgeReceipt({
  invoice: { paid, payments, refunded },
}: Receipt): 'corrected' | 'void' | undefined {
  if (!payments.some(isGivenBack)) return undefined
  const isSetOff = payments.some(({ kind, method }) => kind === 'refund' && method === 'set_off')
  return paid > refunded || isSetOff ? 'corrected' : 'void'
}

export function composeReceipt(paper: Stationery, receipt: Receipt): Sheet {
  const { words } = paper
  const { invoice } = receipt
  const { balance, issuedAt, lines, number, paid, payments, refunded, total } = invoice
  const payers = new ReceiptPayers(paper, invoice)
  const rows = listReceived(paper, receipt, payers)
  const gifts = explainGifts(paper, invoice)
  const change = judgeReceipt(receipt)
  // If nothing was added or taken off, the table of gifts says all that the table of lines would.
  const isListedAsGifts =
    invoice.credited === 0 &&
    gifts.some((block) => 'rows' in block && block.rows.length === lines.length) &&
    lines.every((line) => line.price === line.total && (line.quantity ?? 1) === 1)
  const title = change === 'void' ? words.voidReceipt : words.receipt
  const head = composeHead(paper, invoice, title, words.receivedFrom, [
    [words.invoice, number],
    [words.date, paper.formatDate(payments.at(-1)?.at ?? issuedAt)],
  ])
  return {
    ...payers.address(head),
    blocks: [
      ...(change === undefined ? [] : [{ text: words.receiptIs[change] }]),
      ...(isListedAsGifts ? [] : [tabulateLines(paper, lines, invoice.creditNotes)]),
      tabulateEntries(paper, words.payments, rows),
      {
        totals: [
          ...listTaxes(paper, lines),
          paper.subtotal(words.invoiceTotal, total),
          ...listCredits(paper, invoice),
          ...payers.listTotals(),
          paper.total(words.totalReceived, paid - refunded),
          ...(balance === 0 ? [] : describeBalance(paper, invoice)),
        ],
      },
      ...describeRefundOwners(words, invoice).map((text) => ({ text })),
      ...(invoice.position.withheld ? [{ text: words.whyWithheld }] : []),
      ...gifts,
      ...(payers.areSeveral && gifts.length > 0 ? [{ text: words.sharedGifts }] : []),
      ...(isSimulated(invoice)
        ? [{ text: words.noMoneyMoved }]
        : invoice.status === 'paid'
          ? [{ text: words.paidInFull }]
          : []),
    ],
  }
}

export function composeCreditNote(paper: Stationery, invoice: PayerInvoice, note: CreditNoteBody): Sheet {
  const { words } = paper
  const credited = new Set(note.lines.map(({ appliesTo, id }) => appliesTo ?? id))
  const schemes = new Set(
    invoice.lines.flatMap(({ chargeClass, id }) =>
      credited.has(id) && chargeClass?.marginScheme ? words.margin[chargeClass.marginScheme.goods] : [],
    ),
  )
  return {
    ...composeHead(paper, invoice, words.creditNote, words.issuedTo, [
      [words.number, note.number],
      [words.date, paper.formatDate(note.at)],
      [words.invoice, `${invoice.number}\n${paper.formatDate(invoice.issuedAt)}`],
    ]),
    blocks: [
      tabulateLines(paper, note.lines),
      {
        totals: [
          ...listTaxes(paper, note.lines, invoice.lines),
          paper.total(words.totalCredited, note.total),
        ],
      },
      { heading: words.reason, text: note.reason },
      ...(schemes.size > 0 ? [{ text: [...schemes, words.marginNote].join('. ') }] : []),
    ],
  }
}

/** A table of dated amounts. Each row has a date, a description and an amount. */
export function tabulateEntries({ words }: Stationery, heading: string, rows: readonly Row[]): Block {
  return {
    heading,
    columns: [
      { heading: words.date, kind: 'label' },
      { heading: words.description, kind: 'text' },
      { heading: words.amount, kind: 'amount' },
    ],
    rows,
  }
}

/** The default description of an extra line is the name of its kind in English, so that one is translated. */
export function describeLine(words: Words, { description, kind }: InvoiceLineBody): string {
  return description === '' || description.toLowerCase() === kind ? words.kinds[kind] : description
}

export const isSimulated = ({ funds = [], payments }: Pick<PayerInvoice, 'funds' | 'payments'>): boolean =>
  [...payments, ...funds].some(({ simulated }) => simulated)

/** One sentence for each of the latest payments that no longer count. */
export function describeUndone(
  words: Words,
  { undonePayments = [] }: PayerInvoice,
  formatAmount: (amount: number) => string,
): string[] {
  return undonePayments.slice(-5).map((one) => {
    const name = [describePayment(words, one), one.reference].filter(Boolean).join(' ')
    // The books have `mistake` also for a set-off whose money was taken back.
    const cause = one.method === 'set_off' ? 'setOff' : (one.undone?.cause ?? 'mistake')
    const amount = formatAmount(one.amount)
    // The bank returned the whole payment, which may have covered other invoices too.
    return words.undone[cause](`${name} (${cause === 'bounced' ? words.onThisInvoice(amount) : amount})`)
  })
}

/** Money that went to another invoice, or that a bank took back, was not refunded, so it is shown apart. */
export function listMoney(
  words: Words,
  { paid, payments, refunded }: PayerInvoice,
): (readonly [label: string, amount: number])[] {
  const sumOf = (kind: PaymentBody['kind'], method: PaymentBody['method']): number =>
    Number(sum(payments.map((one) => (one.kind === kind && one.method === method ? one.amount : 0))))
  const moved = sumOf('refund', 'credit')
  const setOff = sumOf('refund', 'set_off')
  const reversed = Number(
    sum(payments.map(({ amount, chargeback, status }) => (chargeback && status !== 'failed' ? amount : 0))),
  )
  // Credit that came and went, or went and came back, was not paid twice.
  const passing = Math.min(moved, sumOf('payment', 'credit'))
  const rows = [
    [words.paid, passing - paid],
    [words.methods.credit, moved - passing],
    [words.methods.set_off, setOff],
    [words.chargeback, reversed],
    [words.refunded, refunded - moved - setOff - reversed],
  ] as const
  return rows.filter(([, amount]) => amount !== 0)
}

function describePayment(words: Words, { chargeback, kind, method, status }: PaymentBody): string {
  const refund = chargeback ? words.chargeback : status === 'pending' ? words.refundPending : words.refund
  return kind === 'refund' && method !== 'credit' && method !== 'set_off'
    ? `${refund}: ${words.methods[method]}`
    : words.methods[method]
}

/** The first of `facts` is the document's number. */
function composeHead(
  paper: Stationery,
  invoice: PayerInvoice,
  title: string,
  label: string,
  facts: Sheet['facts'],
): Omit<Sheet, 'blocks'> {
  const { words } = paper
  const { bidderId, currency, paddle, payeeId, saleId } = invoice
  return {
    title,
    reference: `${title} ${facts[0]?.[1]}`,
    issuer: paper.letterhead,
    recipient: paper.address(label, bidderId, invoice.recipient ?? invoice),
    facts: [
      ...facts,
      [saleId === undefined ? words.auction : words.sale, invoice.title],
      ...(paddle === undefined ? [] : [[words.paddle, String(paddle)] as const]),
      ...(payeeId === undefined
        ? []
        : [[words.supplier, invoice.payee?.name ?? words.account(payeeId)] as const]),
      [words.currency, currency],
    ],
  }
}

/** Lots in catalogue order, and then the other lines as they were added. */
export function sortLines(lines: readonly InvoiceLineBody[]): InvoiceLineBody[] {
  const place = ({ lot }: InvoiceLineBody): string => (lot === undefined ? '1' : `0${placeOfLot(lot)}`)
  return lines.toSorted((one, other) => (place(one) < place(other) ? -1 : Number(place(one) > place(other))))
}

/** A discount's `price` includes what it takes off the premium and the fee. This moves those parts to their own fields. */
function splitDiscount({ discounted, ...line }: InvoiceLineBody): InvoiceLineBody {
  const { fee = 0, premium = 0 } = discounted ?? {}
  return { ...line, price: line.price + premium + fee, premium: line.premium - premium, fee: line.fee - fee }
}

/** Columns that would be empty or zero on every line are left out. */
function tabulateLines(
  paper: Stationery,
  lines: readonly InvoiceLineBody[],
  creditNotes: readonly CreditNoteBody[] = [],
  premium?: readonly PremiumBand[],
): Block {
  const cancelledBy = new Map(creditNotes.flatMap((note) => note.lines.map(({ id }) => [id, note.number])))
  const { words } = paper
  const charge = (name: 'price' | 'premium' | 'fee' | 'levy' | 'tax' | 'total') => {
    const read = (line: InvoiceLineBody): number => {
      const levy = line.chargeClass?.levy?.amount ?? 0
      const parts = splitDiscount(line)
      return { ...parts, levy, fee: parts.fee - levy }[name]
    }
    const showsZero = name === 'price' || name === 'total'
    return {
      heading: words[name],
      kind: 'amount' as const,
      subtotal: paper.formatAmount(sum(lines.map(read))),
      write: (line: InvoiceLineBody) =>
        read(line) === 0 && !showsZero ? '' : paper.formatAmount(read(line)),
    }
  }
  const all: readonly (Column & { readonly subtotal?: string; write(line: InvoiceLineBody): string })[] = [
    { heading: words.lot, kind: 'label', write: ({ lot = '' }) => lot },
    {
      heading: words.description,
      subtotal: words.subtotal,
      kind: 'text',
      write: (line) => describeLine(words, line),
    },
    charge('price'),
    charge('premium'),
    charge('fee'),
    charge('levy'),
    {
      heading: words.rate,
      kind: 'amount',
      write: ({ chargeClass, taxBasisPoints: rate }) =>
        rate === 0 || chargeClass ? '' : paper.formatRate(rate),
    },
    charge('tax'),
    charge('total'),
  ]
  const columns = all.filter(({ kind, write }) => kind === 'text' || lines.some((line) => write(line) !== ''))
  const rows = sortLines(lines).map((line): Row => {
    const { kind } = line
    const rate = premium && describePremium(paper, line, premium)
    const note = cancelledBy.get(line.id)
    const reduced = kind === 'discount' ? lines.find(({ id }) => id === line.appliesTo) : undefined
    const isNamed = ['lot', 'item', 'other'].includes(kind) || describeLine(words, line) === words.kinds[kind]
    const details = [
      !isNamed && words.kinds[kind],
      reduced && describeLine(words, reduced),
      describeUnits(paper, line),
      rate && `${words.premiumRate} ${rate}`,
      ...describeClass(paper, line),
      note && words.cancelledBy(note),
      line.lost && words.lost,
    ]
    return { cells: columns.map(({ write }) => write(line)), detail: details.filter(Boolean).join(' · ') }
  })
  if (lines.length > 1 && lines.some(({ price, total }) => price !== total))
    rows.push({ kind: 'sum', cells: columns.map(({ subtotal = '' }) => subtotal) })
  return { columns: columns.map(({ heading, kind }) => ({ heading, kind })), rows }
}

/** The number of units. A lot of a sale also gets the bid for each, which is the figure that its buyer knows. */
export function describeUnits(
  { formatAmount, words }: Stationery,
  { lot, price, quantity = 1 }: Pick<InvoiceLineBody, 'lot' | 'price' | 'quantity'>,
): string | undefined {
  if (quantity === 1) return undefined
  const unit = splitLotTotal(price, quantity)
  return lot && unit.multiplier
    ? `${words.units(quantity)} × ${formatAmount(unit.price)}`
    : words.units(quantity)
}

/** Names the part of the lines that was taxed, if it is not the whole. Otherwise the rate and the sum would seem to disagree. */
function nameTaxBase({ taxOn }: Words, lines: readonly InvoiceLineBody[]): string {
  const fits = (base: (line: InvoiceLineBody) => number): boolean =>
    lines.map(splitDiscount).every((line) => {
      const sign = line.total < 0 ? -1 : 1
      const taxed = sign * base(line)
      return taxed >= 0 && computeTax(BigInt(taxed), line.taxBasisPoints) === BigInt(sign * line.tax)
    })
  if (fits(({ premium, price }) => price + premium)) return ''
  const parts = (['premium', 'price'] as const).filter((part) => fits((line) => line[part]))
  return parts.length === 1 && parts[0] !== undefined ? ` ${taxOn[parts[0]]}` : ''
}

/** The total before tax, and the tax at each rate. */
function listTaxes(
  paper: Stationery,
  lines: readonly InvoiceLineBody[],
  invoiced: readonly InvoiceLineBody[] = lines,
): Total[] {
  if (invoiced.some(({ chargeClass }) => chargeClass)) return listClassTaxes(paper, lines, invoiced)
  const { words } = paper
  const taxed = lines.filter(({ tax, taxBasisPoints }) => tax !== 0 || taxBasisPoints !== 0)
  if (taxed.length === 0 && paper.issuer.kind === 'charity') return []
  const rates = [...new Set(taxed.map(({ taxBasisPoints }) => taxBasisPoints))].sort((a, b) => a - b)
  const taxes = (rates.length === 0 ? [0] : rates).map((rate) => {
    const atRate = taxed.filter(({ taxBasisPoints }) => taxBasisPoints === rate)
    const tax = sum(atRate.map((line) => line.tax))
    // A purchase from an earlier release may have a tax whose rate is unknown.
    return paper.subtotal(
      rate === 0 && tax !== 0n
        ? tax < 0n
          ? words.taxOnReductions
          : words.tax
        : `${words.tax} ${paper.formatRate(rate)}${nameTaxBase(words, atRate)}`,
      tax,
    )
  })
  return [paper.subtotal(words.beforeTax, sum(lines.flatMap(({ tax, total }) => [total, -tax]))), ...taxes]
}

/** Many credit notes are summed, so that the totals stay together on one page. */
function listCredits(paper: Stationery, { credited, creditNotes }: PayerInvoice): Total[] {
  if (creditNotes.length > 5) return [paper.subtotal(paper.words.credited, -credited)]
  return creditNotes.map(({ number, total }) => paper.subtotal(`${paper.words.creditNote} ${number}`, -total))
}

function listHistory(paper: Stationery, invoice: PayerInvoice): Total[] {
  return [
    ...listCredits(paper, invoice),
    ...listMoney(paper.words, invoice).map(([label, amount]) => paper.subtotal(label, amount)),
    ...describeBalance(paper, invoice),
  ]
}

const describeBalance = (paper: Stationery, invoice: PayerInvoice): Total[] =>
  listBalance(paper.words, invoice).map(({ amount, isStrong, label }) =>
    isStrong ? paper.total(label, amount) : paper.subtotal(label, amount),
  )

function explainPayment({ issuer, words }: Stationery, { number }: PayerInvoice): Block {
  const text = [issuer.paymentInstructions, words.quote(number)].filter(Boolean).join('\n')
  return { heading: words.howToPay, text }
}

/** Says whether goods or services were given in return, and adds the organisation's own wording. */
function stateReturn(paper: Stationery, live: readonly InvoiceLineBody[]): Block {
  const { issuer, words } = paper
  const goods = live.filter(({ kind, lost }) => !lost && kind !== 'donation' && kind !== 'discount')
  // Shipping and other extras are worth what they cost.
  const values = goods.map(({ kind, price, value }) => (kind === 'lot' || kind === 'item' ? value : price))
  const sentences =
    goods.length === 0
      ? [words.nothingInReturn]
      : [
          words.goodsInReturn,
          values.includes(undefined)
            ? words.someNotValued
            : words.estimatedAt(paper.total('', sum(values.map(Number))).amount),
          live.some(({ kind }) => kind === 'donation') && words.nothingForDonations,
          goods.some(({ value }) => value !== undefined) && words.giftRule,
          goods.some(({ price, total }) => price !== total) && words.giftExcludes,
          paper.currency === 'USD' && issuer.kind !== 'saleroom' && words.deductionLimit,
        ]
  return {
    heading: words.forTax,
    text: `${sentences.filter(Boolean).join(' ')}\n${issuer.receiptWording ?? ''}`,
  }
}

/** A gift is a donation, or the part of a lot's price above its fair market value. Discounts and credits reduce it. */
function explainGifts(
  paper: Stationery,
  { balance, creditNotes, lines, paid, refunded }: PayerInvoice,
): Block[] {
  const { issuer, words } = paper
  const live = lines.filter(({ credited }) => !credited)
  const gifts = live
    .filter(({ kind }) => kind === 'donation' || kind === 'lot' || kind === 'item')
    .map((line) => ({ ...line, price: (line.remaining ?? line).price }))
    .map((line) => {
      const value = line.kind === 'donation' ? 0 : line.value
      return { line, value, gift: Math.max(0, line.price - (value ?? line.price)) }
    })
  if (gifts.length === 0 || paid <= refunded) return []
  const hasGifts = gifts.some(({ line, value }) =>
    issuer.kind === 'saleroom' ? line.kind === 'donation' : value !== undefined,
  )
  if (!hasGifts && issuer.kind === 'charity') return [stateReturn(paper, live)]
  if (!hasGifts) return issuer.receiptWording === undefined ? [] : [{ text: issuer.receiptWording }]
  const ids = new Set(lines.map(({ id }) => id))
  const reductions = sum([
    ...live.filter(({ kind }) => kind === 'discount').map(({ price }) => -price),
    ...creditNotes.flatMap((note) =>
      note.lines.filter(({ id }) => !ids.has(id)).map(({ tax, total }) => total - tax),
    ),
    // The part that belongs to a line is in that line's price already.
    ...live.map(({ remaining, tax, total }) =>
      remaining ? remaining.total - remaining.tax - (total - tax) : 0,
    ),
  ])
  const total = sum(gifts.map(({ gift }) => gift)) - reductions
  // A table of zeros under "Your gift" would read as a reproach.
  const isGift = gifts.some(({ gift }) => gift > 0)
  const headings = [words.price, words.value, ...(isGift ? [words.gift] : [])]
  const totals = [
    ...(reductions === 0n ? [] : [paper.subtotal(words.reductions, -reductions)]),
    paper.total(words.totalGift, total > 0n ? total : 0n),
  ]
  return [
    {
      heading: isGift ? words.gifts : words.purchases,
      columns: [
        { heading: words.lot, kind: 'label' },
        { heading: words.description, kind: 'text' },
        ...headings.map((heading) => ({ heading, kind: 'amount' as const })),
      ],
      rows: gifts.map(({ gift, line, value }) => ({
        cells: [
          line.lot ?? '',
          describeLine(words, line),
          paper.formatAmount(line.price),
          value === undefined ? words.notValued : paper.formatAmount(value),
          ...(isGift ? [value === undefined ? '–' : paper.formatAmount(gift)] : []),
        ],
      })),
    },
    ...(isGift ? [{ totals }] : []),
    stateReturn(paper, live),
    ...(isGift && balance > 0 ? [{ text: words.giftIsPending }] : []),
  ]
}
