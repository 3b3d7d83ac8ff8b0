/** `martillo invoice`: issues, lists and prints invoices, and records payments, refunds and credit notes. */

import { type Command, Option } from 'commander'
import type { SubjectId } from '../../protocol/ids.ts'
import {
  type InvoiceStatus,
  invoiceStatuses,
  type PaymentMethod,
  paymentMethods,
} from '../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceBody, InvoiceLineBody } from '../../protocol/office/billing/invoices.ts'
import { formatPercent } from '../../protocol/sales/charges.ts'
import { buildPath } from '../core/api/call.ts'
import { apiOf } from '../core/api/index.ts'
import { downloadFile } from '../core/billing/documents.ts'
import { listAllInvoices, recordPayment } from '../core/billing/invoices.ts'
import type { HouseHttp } from '../core/index.ts'
import { formatAmount } from './amounts.ts'
import { collect } from './buyer.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { print } from './sale-shared.ts'
import { saveFile } from './save-file.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { bidderText, clip, facts, momentText, plain } from './text.ts'
import { readAmount, readSaleId } from './values.ts'

interface ListOptions extends TargetOptions {
  readonly bidder?: string
  readonly status?: InvoiceStatus
  readonly send?: true
}

interface InvoiceOptions extends TargetOptions {
  readonly sale?: string
}

interface MoneyOptions extends InvoiceOptions {
  readonly method: PaymentMethod
  readonly reference?: string
  readonly reason?: string
  readonly payment?: string
  readonly again?: true
  readonly keepCredit?: true
  readonly receivedOn?: string
}

interface CreditOptions extends InvoiceOptions {
  readonly reason: string
  readonly amount?: string
  readonly line?: readonly string[]
}

interface PdfOptions extends InvoiceOptions {
  readonly out?: string
  readonly receipt?: true
  readonly creditNote?: string
  readonly language?: string
}

type AddVerb = (words: string, description: string, example: string) => Command

export function registerInvoiceVerbs(program: Command, io: Io): void {
  const verbs = program.command('invoice').description('issue invoices and record payments')
  const add: AddVerb = (words, description, example) =>
    withTargetOptions(verbs.command(words).description(description)).addHelpText(
      'after',
      `\nExample:\n  $ martillo invoice ${example}`,
    )
  add(
    'issue <sale>',
    'issue one invoice to each buyer of a sale or auction; a repeat issues only what is new',
    'issue SALE --send',
  )
    .option('--bidder <id>', 'only this buyer')
    .option('--send', 'also send each new invoice by e-mail')
    .action((id: string, options: ListOptions) => issue(id, options, io))
  add('list <sale>', 'list the invoices of a sale or auction', 'list SALE --status open')
    .option('--bidder <id>', 'only this buyer')
    .addOption(new Option('--status <status>', 'only invoices with this status').choices(invoiceStatuses))
    .action(async (id: string, options: ListOptions) => {
      const target = new Target(options, io)
      await printInvoices(target, target.http(await target.requireManagingToken()), id, options, io)
    })
  add(
    'charge-all <sale>',
    "charge every invoice that has a balance to its buyer's saved card",
    'charge-all SALE',
  ).action(async (id: string, options: TargetOptions) => {
    const target = new Target(options, io)
    const counts = await apiOf(target.http(await target.requireManagingToken())).chargeInvoices({
      id: readSaleId(id),
    })
    print(target, io, counts, () =>
      facts(Object.entries(counts).map(([name, count]) => [name, String(count)] as const)),
    )
  })
  registerSingleInvoiceVerbs(add, io)
}

function registerSingleInvoiceVerbs(add: AddVerb, io: Io): void {
  const addForInvoice: AddVerb = (words, description, example) =>
    add(words, description, example).option(
      '--sale <id>',
      'look the invoice up by its number in this sale, instead of by its id',
    )
  const addForMoney: AddVerb = (words, description, example) =>
    addForInvoice(words, description, example)
      .addOption(
        new Option('--method <method>', 'how the money moved').choices(paymentMethods).makeOptionMandatory(),
      )
      .option('--reference <text>', 'cheque or transfer number; an identical command counts only once')
      .option('--again', 'count it even if an identical one is recorded')

  addForInvoice(
    'show <invoice>',
    'show an invoice with its payments and credit notes',
    'show INV-000017 --sale SALE',
  ).action(async (id: string, options: InvoiceOptions) => {
    const { invoice, target } = await openInvoice(id, options, io)
    print(target, io, invoice, formatInvoice)
  })
  addForMoney(
    'pay <invoice> [amount]',
    'record a payment; default: the whole balance',
    'pay INVOICE 120.50 --method cheque --reference 4711',
  )
    .option('--received-on <date>', 'as YYYY-MM-DD; default: today')
    .option('--keep-credit', "keep an overpayment for the buyer's other invoices in the sale")
    .action((id: string, amount: string | undefined, options: MoneyOptions) =>
      recordMoney('payment', id, amount, options, io),
    )
  addForInvoice('charge <invoice>', "charge the balance to the buyer's saved card", 'charge INVOICE').action(
    (id: string, options: InvoiceOptions) => charge(id, options, io),
  )
  addForMoney(
    'refund <invoice> [amount]',
    'record a refund, or with --method card return a Stripe payment; default: what was paid too much',
    'refund INVOICE --method transfer',
  )
    .option('--reason <text>', 'why the money is returned')
    .option(
      '--payment <id>',
      'the card payment to refund, by its id or reference; default: the latest that is large enough',
    )
    .action((id: string, amount: string | undefined, options: MoneyOptions) =>
      recordMoney('refund', id, amount, options, io),
    )
  addForInvoice(
    'credit <invoice>',
    "issue a credit note; crediting a lot's line voids its purchase",
    'credit INVOICE --line 2 --reason "Returned"',
  )
    .requiredOption('--reason <text>', 'printed on the credit note')
    .option('--line <number>', 'cancel this line, as numbered by `invoice show`; repeatable', collect)
    .addOption(new Option('--amount <amount>', 'credit an amount instead of lines').conflicts('line'))
    .action((id: string, options: CreditOptions) => credit(id, options, io))
  addForInvoice(
    'pdf <invoice>',
    'save an invoice, its receipt or a credit note as PDF',
    'pdf INVOICE --out invoice.pdf',
  )
    .option('--out <file>', "default: the document's own name, in the current folder")
    .option('--receipt', 'save the receipt instead')
    .addOption(new Option('--credit-note <number>', 'save this credit note instead').conflicts('receipt'))
    .addOption(new Option('--language <code>', 'language of the document').choices(['en', 'es']))
    .action((id: string, options: PdfOptions) => savePdf(id, options, io))
}

async function issue(id: string, options: ListOptions, io: Io): Promise<void> {
  const { bidder, send } = options
  const target = new Target(options, io)
  const http = target.http(await target.requireManagingToken())
  const { issued, unreached = [] } = await apiOf(http).issueInvoices({
    id: readSaleId(id),
    body: {
      ...(bidder !== undefined && { bidderId: bidder as SubjectId }),
      ...(send && { send }),
    },
  })
  note(io, `new invoices: ${issued}`)
  for (const { bidderId, name, obstacle = 'no e-mail' } of unreached)
    note(io, `not reached: ${name ?? bidderId} (${obstacle.replace('_', ' ')})`)
  await printInvoices(target, http, id, options, io)
}

async function printInvoices(
  target: Target,
  http: HouseHttp,
  id: string,
  { bidder, status }: ListOptions,
  io: Io,
): Promise<void> {
  const invoices = await listAllInvoices(http, readSaleId(id), {
    ...(bidder !== undefined && { bidderId: bidder }),
    ...(status && { status }),
  })
  if (target.isJson) for (const one of invoices) printJson(io, one)
  else if (invoices.length === 0) printLine(io, 'no invoices')
  else {
    const amounts = ['PADDLE', 'TOTAL', 'BALANCE'].map((title) => ({ title, isRight: true }))
    const rows = invoices.map((one) => [
      ...[
        one.number,
        String(one.paddle ?? ''),
        formatSigned(one.total, one.currency),
        formatSigned(one.balance, one.currency),
      ],
      ...[formatStatus(one), one.id, bidderText(one)],
    ])
    printLine(
      io,
      table(
        [{ title: 'NUMBER' }, ...amounts, { title: 'STATUS' }, { title: 'ID' }, { title: 'BUYER' }],
        rows,
      ),
    )
  }
}

async function openInvoice(
  id: string,
  options: InvoiceOptions,
  io: Io,
): Promise<{ target: Target; http: HouseHttp; invoice: InvoiceBody }> {
  const target = new Target(options, io)
  if (options.sale === undefined && /^INV(-[A-Z\d]+)+$/.test(id))
    throw usageFailure(
      `${id} is an invoice number: add --sale SALE, or give the id that \`martillo invoice list\` shows`,
    )
  const http = target.http(await target.requireManagingToken())
  if (options.sale === undefined) return { target, http, invoice: await apiOf(http).getInvoice({ id }) }
  const invoice = (await listAllInvoices(http, readSaleId(options.sale))).find(
    (one) => one.number === id || one.id === id,
  )
  if (invoice === undefined)
    throw new CliFailure(exitCodes.refused, `the sale has no invoice ${id}`, { code: 'not_found' })
  return { target, http, invoice }
}

async function recordMoney(
  kind: 'payment' | 'refund',
  id: string,
  text: string | undefined,
  options: MoneyOptions,
  io: Io,
): Promise<void> {
  const { again, keepCredit, method, payment, reason, receivedOn, reference } = options
  const { http, invoice, target } = await openInvoice(id, options, io)
  const { balance, currency, payments, position } = invoice
  // A command that is run again must be an identical repeat, although the balance has changed.
  const earlier =
    reference === undefined || again
      ? undefined
      : payments.find((one) => one.reference === reference && one.kind === kind && one.method === method)
  const amount =
    text === undefined
      ? (earlier?.tenderAmount ??
        earlier?.amount ??
        (kind === 'payment' ? position.toAsk : position.toRefund))
      : readAmount(text, currency)
  if (text === undefined && amount <= 0)
    throw new CliFailure(
      exitCodes.refused,
      kind === 'payment'
        ? `nothing is owed on ${invoice.number}`
        : `no refund is due on ${invoice.number}: give an amount`,
    )
  // The server refuses this too, but states the limit in minor units.
  const [most, limit] =
    kind === 'payment' ? [balance, 'the balance'] : [invoice.paid - invoice.refunded, 'what was paid']
  if (earlier === undefined && amount > most && !keepCredit)
    throw new CliFailure(
      exitCodes.refused,
      `the amount is more than ${limit}, which is ${formatSigned(most, currency)}`,
      { code: 'over_balance' },
    )
  const request = {
    amount,
    method,
    ...(reference !== undefined && { reference }),
    ...(again && { again }),
    ...(keepCredit && { keepCredit }),
    ...(receivedOn !== undefined && { receivedOn }),
    ...(text === undefined && earlier === undefined && { balance }),
  }
  const paymentId = payment && (payments.find((one) => one.reference === payment)?.id ?? payment)
  const recorded = await (kind === 'payment'
    ? recordPayment(http, invoice.id, request)
    : apiOf(http).recordRefund({
        id: invoice.id,
        body: {
          ...request,
          ...(reason !== undefined && { reason }),
          ...(paymentId && { paymentId }),
        },
      }))
  if (payments.some((one) => one.id === recorded.payment.id))
    note(io, `this ${kind} was already recorded, and is counted once`)
  print(target, io, recorded, formatInvoice)
}

async function charge(id: string, options: InvoiceOptions, io: Io): Promise<void> {
  const { http, invoice, target } = await openInvoice(id, options, io)
  const charged = await apiOf(http).chargeInvoice({ id: invoice.id })
  print(target, io, charged, formatInvoice)
  const { outcome } = charged
  if (outcome === 'pending') note(io, 'the charge is not decided yet; the server finishes it by itself')
  else if (outcome !== 'charged')
    throw new CliFailure(
      exitCodes.refused,
      `${invoice.number} was not charged: ${outcome.replace('_', ' ')}`,
      { code: 'card_refused' },
    )
}

async function credit(id: string, options: CreditOptions, io: Io): Promise<void> {
  const { amount, line: numbers = [], reason } = options
  if (amount === undefined && numbers.length === 0) throw usageFailure('give --line or --amount')
  const { http, invoice, target } = await openInvoice(id, options, io)
  const lines = numbers.map((text) => {
    const line = invoice.lines.find((one, at) => String(at + 1) === text || one.id === text)
    if (line === undefined)
      throw usageFailure(`${invoice.number} has no line ${text} (1 to ${invoice.lines.length})`)
    return line.id
  })
  const what = amount === undefined ? { lines } : { amount: readAmount(amount, invoice.currency) }
  print(
    target,
    io,
    await apiOf(http).issueCreditNote({ id: invoice.id, body: { reason, ...what } }),
    formatInvoice,
  )
}

async function savePdf(id: string, options: PdfOptions, io: Io): Promise<void> {
  const { creditNote, language, out, receipt } = options
  const { http, invoice, target } = await openInvoice(id, options, io)
  const chosen = invoice.creditNotes.find((one) => one.number === creditNote || one.id === creditNote)
  if (creditNote !== undefined && chosen === undefined)
    throw usageFailure(`${invoice.number} has no credit note ${creditNote}`)
  const path = chosen
    ? buildPath('/invoices/:id/credit-notes/:noteId/pdf', { id: invoice.id, noteId: chosen.id })
    : buildPath(`/invoices/:id/${receipt ? 'receipt' : 'pdf'}`, { id: invoice.id })
  const { bytes, missingGlyphs, name } = await downloadFile(http, path, { language })
  const file = out ?? name
  saveFile(file, bytes)
  if (missingGlyphs.length > 0)
    note(io, `no configured font has these characters, so the PDF shows boxes: ${missingGlyphs.join(' ')}`)
  print(target, io, { file, missingGlyphs }, () => `saved ${file}`)
}

export const formatSigned = (amount: number, currency: string): string =>
  `${amount < 0 ? '-' : ''}${formatAmount(Math.abs(amount), currency)}`

function describeLine({ credited, description, lot, quantity = 1 }: InvoiceLineBody): string {
  return [
    lot !== undefined && `lot ${lot}:`,
    quantity > 1 && `${quantity} ×`,
    clip(plain(description), 60),
    credited && '(credited)',
  ]
    .filter(Boolean)
    .join(' ')
}

const formatStatus = ({ payments, status }: InvoiceBody): string =>
  payments.some(({ livemode }) => livemode === false) ? `${status} (test)` : status

function formatInvoice(invoice: InvoiceBody): string {
  const { creditNotes, lines, paddle, payments } = invoice
  const money = (amount: number): string => formatSigned(amount, invoice.currency)
  const columns = ['LINE', 'PRICE', 'PREMIUM', 'FEE', 'TAX', 'RATE', 'TOTAL'].map((title) => ({
    title,
    isRight: true,
  }))
  const rows = lines.map((line, at) => [
    ...[String(at + 1), ...[line.price, line.premium, line.fee, line.tax].map(money)],
    ...[`${formatPercent(line.taxBasisPoints)}%`, money(line.total), describeLine(line)],
  ])
  const join = (...parts: readonly (string | undefined)[]): string => plain(parts.filter(Boolean).join(', '))
  return [
    facts([
      ['invoice', `${invoice.number} (${invoice.id})`],
      ['buyer', `${bidderText(invoice)}${paddle === undefined ? '' : `, paddle ${paddle}`}`],
      ['issued', momentText(invoice.issuedAt)],
    ]),
    table([...columns, { title: 'WHAT' }], rows),
    facts([
      ['total', money(invoice.total)],
      ...creditNotes.map(
        ({ at, number, reason, total }) =>
          ['credit note', join(money(total), number, momentText(at), reason)] as const,
      ),
      ...payments.map(
        ({ amount, at, by, byName = by, kind, method, provider, reference, status, livemode }) =>
          [
            kind,
            join(
              money(amount),
              method,
              provider,
              livemode === false ? 'test: no money has moved' : undefined,
              status,
              reference,
              momentText(at),
              byName && `by ${byName}`,
            ),
          ] as const,
      ),
      ['balance', money(invoice.balance)],
      ['status', formatStatus(invoice)],
      ...(invoice.position?.withheld
        ? [['withheld', `${money(invoice.position.withheld)}, until the bank decides`] as const]
        : []),
      ...(invoice.payUrl ? [['pay link', invoice.payUrl] as const] : []),
      ...(invoice.card ? [['card', join(invoice.card.status, invoice.card.reason)] as const] : []),
      ...(invoice.disputes ?? []).map(
        ({ amount, reason, status }) => ['dispute', join(money(amount), status, reason)] as const,
      ),
    ]),
  ].join('\n\n')
}
