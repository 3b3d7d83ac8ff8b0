/** Law 6 for amounts: what PDFs, pages, letters and card charges ask for or promise, against the observer's arithmetic. */

import { escapeRegExp, sum, sumBy, uniq, uniqBy } from 'es-toolkit'
import type { ReceivedMail } from '../../support/mail-server.ts'
import type { PageNode } from '../pages/dom.ts'
import type { Json } from '../steps.ts'
import {
  addWrittenOffFloor,
  type Bill,
  checkWithin,
  findBill,
  formatRange,
  listBills,
  listChangedBills,
  nameBill,
  type Range,
  sumCredit,
  sumElsewhere,
  sumInvoice,
  sumTotals,
} from './bills.ts'
import { isCarried, listNew, listPayments, type Scene } from './episode.ts'
import { isMail } from './mail-kinds.ts'
import { findAmount, findBalance, linksTo, readPdf, visitAs } from './reading.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

/** What all invoices of a bill may ask for together. They leave out what is not invoiced yet, but not what is written off. */
function findInvoiced({ unexplained }: Scene, bill: Bill): Range {
  const open = sumBy(bill.invoices, (one) => Math.max(0, sumInvoice(one)))
  const waiting = unexplained.findWaiting(bill)
  return {
    min: Math.max(0, open - sumCredit(bill) - waiting.max),
    max: Math.max(0, open - waiting.min),
  }
}

/** `balances` are those that the bill's invoices state, each in one `medium`. */
function* checkInvoices(
  scene: Scene,
  bill: Bill,
  medium: string,
  balances: readonly number[],
): Generator<Verdict> {
  const asked = sum(balances.filter((balance) => balance > 0))
  const invoiced = findInvoiced(scene, bill)
  yield* checkWithin(
    `invoice ${medium} ask for what is owed`,
    asked,
    invoiced,
    `those of ${nameBill(bill)} ask for ${asked}, and ${formatRange(invoiced)} is owed`,
  )

  const promised = -sum(balances.filter((balance) => balance < 0))
  const due = scene.unexplained.findDue(bill)
  const refundable = { min: Math.min(sumCredit(bill), Math.max(0, -due.max)), max: Math.max(0, -due.min) }
  yield* checkWithin(
    `invoice ${medium} promise the refund that is due`,
    promised,
    refundable,
    `those of ${nameBill(bill)} promise ${promised}, and ${formatRange(refundable)} is due`,
  )
}

/** An invoice that was settled before the episode, and still is, has been read already. */
const listWorthReading = ({ before }: Scene, { invoices }: Bill): Json[] =>
  invoices.filter((one) => {
    const earlier = before.findInvoice(one.id)
    return earlier === undefined || sumInvoice(earlier) !== 0 || sumInvoice(one) !== 0
  })

async function* checkPdfs(scene: Scene, bill: Bill): AsyncGenerator<Verdict> {
  const balances: number[] = []
  for (const { id, lines } of listWorthReading(scene, bill)) {
    const bytes = await scene.stage.deployment.download(`/invoices/${encodeURIComponent(id)}/pdf`)
    if (bytes === undefined) return yield exempt('invoice PDFs ask for what is owed', 'an invoice has no PDF')
    const text = await readPdf(bytes)
    const total = findAmount(text, 'Total')
    yield check(
      "an invoice's PDF adds up its lines",
      total === sumTotals(lines),
      `${id} has lines of ${sumTotals(lines)}, and says: ${text}`,
    )
    balances.push(findBalance(text) ?? total ?? 0)
  }
  yield* checkInvoices(scene, bill, 'PDFs', balances)
}

async function* checkPages(scene: Scene, bill: Bill): AsyncGenerator<Verdict> {
  const { after } = scene
  const { family, saleId } = bill
  const invoices = listWorthReading(scene, bill)
  const balances = new Map<string, number>()
  for (const { bidderId, id } of invoices)
    await visitAs(scene, after.resolve(bidderId), `invoice/${encodeURIComponent(id)}`, ({ text }) => {
      const balance = findBalance(text)
      if (balance !== undefined) balances.set(id, balance)
      return []
    })
  if (balances.size > 0 && balances.size === invoices.length)
    yield* checkInvoices(scene, bill, 'pages', [...balances.values()])
  else if (invoices.length > 0)
    yield exempt('invoice pages ask for what is owed', 'the payer has no device, or a page states no balance')

  // A linked guest sees the shared bill, and no longer their own.
  const holderIds = uniq(family.map((id) => after.findBillHolder(saleId, id)))
  if (holderIds.every((id) => family.includes(id)))
    for (const holderId of holderIds) yield* await checkMyBids(scene, bill, holderId)
}

/** A single item has no bill under "My bids", which lists its invoices instead. */
function* checkListedInvoices(page: PageNode, { invoices }: Bill): Generator<Verdict> {
  for (const { id } of invoices.filter((one) => sumInvoice(one) !== 0))
    yield check(
      '"My bids" lists an open invoice',
      linksTo(page, 'invoice', id),
      `it lacks ${id}: ${page.text}`,
    )
}

function checkMyBids(scene: Scene, bill: Bill, holderId: string): Promise<Verdict[]> {
  const { saleId } = bill
  const isSingleItem = scene.cast.singleItems.has(saleId)
  // A write-off releases nobody, so the payer still reads the debt.
  const due = scene.unexplained.findDue({ ...bill, writtenOff: 0 })
  const { balance, writtenOff } = sumElsewhere(scene.after, bill, holderId)
  const elsewhere = balance + writtenOff
  const here = { min: due.min - elsewhere, max: due.max - elsewhere }
  const owed = addWrittenOffFloor(scene.after, bill, holderId, here)

  return visitAs(scene, holderId, 'bids', function* (page) {
    if (isSingleItem) return yield* checkListedInvoices(page, bill)
    const [panel] = page.findAll(
      (node) =>
        node.getAttribute('aria-label')?.startsWith('Your bill') === true && linksTo(node, 'sale', saleId),
    )
    const shown = findBalance(panel?.text ?? '') ?? 0
    yield* checkWithin(
      '"My bids" shows what is owed',
      shown,
      owed,
      `${nameBill(bill)} reads ${shown}, and owes ${formatRange(owed)} here and ${elsewhere} elsewhere: ${panel?.text}`,
    )
  })
}

function* checkCheckoutList({ after, unexplained }: Scene, bill: Bill): Generator<Verdict> {
  const rows =
    after.findSale(bill.saleId)?.buyers.filter(({ bidderId }) => bill.family.includes(bidderId)) ?? []
  const shown = sumBy(rows, ({ balance }) => balance)
  const due = unexplained.findDue(bill)
  if (rows.length > 0)
    yield* checkWithin(
      'the checkout list shows what is owed',
      shown,
      due,
      `it shows ${shown} for ${nameBill(bill)}, who owes ${formatRange(due)}`,
    )
}

const listNamedBills = ({ after }: Scene, { subject, text }: ReceivedMail): Bill[] =>
  listBills(after).filter(({ invoices }) =>
    invoices.some(({ number }) => `${subject} ${text}`.includes(number)),
  )

/** A message asks for no more than is owed, and promises no more than is due. A reminder covers the whole bill. */
function* checkMessage(scene: Scene, message: ReceivedMail): Generator<Verdict> {
  const { unexplained } = scene
  const { subject, text, to } = message
  const stated = findBalance(text)
  const bills = listNamedBills(scene, message)
  const [bill] = bills
  if (stated === undefined || bill === undefined) return
  const detail = `${to} reads ${stated} in "${subject}"`
  const asked = sumBy(bills, (one) => Math.max(findInvoiced(scene, one).max, unexplained.findDue(one).max))
  const refundable = sumBy(bills, (one) => Math.max(0, -unexplained.findDue(one).min))
  yield check('mail asks for no more than is owed', stated <= asked, `${detail}, and owes at most ${asked}`)
  yield check(
    'mail promises no more than is due',
    -stated <= refundable,
    `${detail}, and is due at most ${refundable}`,
  )

  const due = unexplained.findDue(bill)
  if (isMail(message, 'reminder'))
    yield* checkWithin(
      'a reminder asks for what is owed',
      stated,
      due,
      `${detail}, and owes ${formatRange(due)}`,
    )
}

function* checkRefundWords({ after, mail }: Scene): Generator<Verdict> {
  const refunds = after.invoices
    .flatMap(({ payments, undonePayments = [] }) => [...payments, ...undonePayments])
    .filter((one) => one.kind === 'refund' && !isCarried(one))
  if (refunds.length === 0 || refunds.some(({ chargeback }) => !chargeback)) return
  for (const { subject, text, to } of mail)
    yield check(
      'a lost dispute is not called a refund',
      !/A refund has|^Refunded/m.test(text),
      `${to} reads of a refund in "${subject}"`,
    )
}

/** A receipt for the money of several people has a row for each name. */
function* checkShare({ after }: Scene, { text, to }: ReceivedMail, printed: string): Generator<Verdict> {
  const share = findAmount(text, 'Received from you')
  if (share === undefined) return

  const { name = '' } = Object.values(after.people).find((one) => one?.email === to) ?? {}
  const hasRows = findAmount(printed, 'Received from .*') !== undefined
  const rule = '"Received from you" agrees with the attached receipt'
  const hasNamesake = Object.values(after.people).some((one) => one?.name === name && one.email !== to)
  if (!hasRows && hasNamesake) return yield exempt(rule, 'the receipt adds up two records of one name')

  const attached = findAmount(printed, `Received from ${escapeRegExp(name)}`)
  yield check(rule, share === attached, `${to} reads ${share}, and the PDF says: ${printed}`)
}

async function* checkAttachments(scene: Scene, message: ReceivedMail): AsyncGenerator<Verdict> {
  const { parsed, subject, text, to } = message
  for (const { content } of parsed.attachments.filter(
    ({ contentType }) => contentType === 'application/pdf',
  )) {
    const printed = await readPdf(content)
    yield* checkShare(scene, message, printed)
    for (const label of [
      'Total received',
      'Balance due to you',
      'Balance due from you',
      'Refund due to you|Refund due',
    ]) {
      const written = findAmount(text, label)
      const attached = findAmount(printed, label)
      if (written !== undefined)
        yield check(
          'an attachment agrees with its message',
          written === attached,
          `"${subject}" to ${to} has "${label}" as ${written}, and its PDF as ${attached}`,
        )
    }
  }
}

/** Whoever starts it, a card payment takes no more than the bill asked for just before. */
function* checkCardCharges({ acts, after, before, unexplainedBefore }: Scene): Generator<Verdict> {
  const listCharged = (invoices: readonly Json[]): Json[] =>
    listPayments(invoices).filter(
      (one) => one.provider === 'stripe' && one.kind === 'payment' && !isCarried(one),
    )
  if (!acts.some(({ name }) => /^(chargeInvoices?|openCardCheckout)$/.test(name))) return
  for (const bill of listBills(before)) {
    const now = findBill(after, bill)?.invoices ?? []
    const charged = sumBy(listNew(listCharged(bill.invoices), listCharged(now)), ({ amount }) => amount)
    const owed = Math.max(0, bill.net + sumCredit(bill) - unexplainedBefore.findWaiting(bill).min)
    if (charged > 0)
      yield check(
        'a card is charged no more than is owed',
        charged <= owed,
        `${nameBill(bill)} owed ${owed}, and was charged ${charged}`,
      )
  }
}

export async function* amountsAreTrue(scene: Scene): AsyncGenerator<Verdict> {
  for (const bill of listChangedBills(scene)) {
    yield* checkCheckoutList(scene, bill)
    yield* checkPdfs(scene, bill)
    yield* checkPages(scene, bill)
  }
  // An earlier message about the same bills may describe a state that lasted only until the next step of the same work.
  const aboutBills = scene.mail.filter(({ text }) => findBalance(text) !== undefined)
  const nameTopic = (message: ReceivedMail): string =>
    `${message.to} ${listNamedBills(scene, message).map(nameBill)}`
  const latest = uniqBy(aboutBills.toReversed(), nameTopic)
  for (const message of aboutBills)
    if (latest.includes(message) && scene.acts.length + scene.refusals.length === 1)
      yield* checkMessage(scene, message)
    else
      yield exempt('mail asks for no more than is owed', 'a later step of the move may have changed the bill')
  for (const message of scene.mail) yield* checkAttachments(scene, message)
  yield* checkRefundWords(scene)
  yield* checkCardCharges(scene)
}
