/** Law 6. It reads the mailbox as a guest would, and keeps the last claim that each address got about each lot and bill. */

import { difference, intersectionWith, sum, sumBy, uniq } from 'es-toolkit'
import type { ReceivedMail } from '../../support/mail-server.ts'
import type { Json } from '../steps.ts'
import { isPractice, type View } from '../stories/view.ts'
import { findBill } from './bills.ts'
import { listNew, parseDollars, type Scene, sumNet } from './episode.ts'
import { findAll, isMail, listLinkedIds, phrases } from './mail-kinds.ts'
import { checkOutbid } from './outbid.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

interface Claim {
  /** A later claim about the same topic replaces this one. */
  readonly topic: string
  /** One address can hear of several bills in a sale. A claim about one leaves the others standing. */
  readonly bill?: { readonly saleId: string; readonly payerId: string }
  readonly rule: string
  readonly about: 'money' | 'news'
  /** Returns what is true instead, for the records that have the address. */
  readonly refute: (view: View, ids: readonly string[]) => string | undefined
}

function* readLotClaims(mail: ReceivedMail, lotId: string, then: View): Generator<Claim> {
  const { subject, text } = mail
  const lot = then.findLot(lotId)
  // A removed sale lists no lots, but its purchases remain.
  if (lot === undefined && then.purchases.every(({ auctionId }) => auctionId !== lotId)) return

  if (isMail(mail, 'outbid', 'noWin'))
    yield {
      topic: lotId,
      rule: 'somebody who was told that they have not won has not won',
      about: 'news',
      refute: (view, ids) => (view.isBuyer(lotId, ids) ? `they are the buyer of ${lotId}` : undefined),
    }
  if (!isMail(mail, 'win')) return

  const price = parseDollars(phrases.price.exec(text)?.[1])
  yield {
    topic: lotId,
    rule: 'somebody who was told that they won has won, at that price',
    about: 'news',
    refute(view, ids) {
      const prices = view.listWins(lotId, ids).map((win) => win.price)
      const isTotal = text.includes('Total for these units') && sum(prices) === price
      return isTotal || prices.includes(price)
        ? undefined
        : `their purchase of ${lotId} is ${prices[0] ?? 'gone'}`
    },
  }
  if (lot?.format === 'multi_unit')
    yield {
      topic: `units of ${lotId}`,
      rule: 'a winner of several units is told how many',
      about: 'news',
      refute(view, ids) {
        const numbers = `${subject} ${text}`.replace(/http\S+/g, '').match(/(?<![\d.,€$])\d+(?![\d.,]\d)/g)
        const wins = view.listWins(lotId, ids)
        const isTold =
          wins.every(({ quantity }) => quantity === 1) ||
          wins.some(({ quantity }) => numbers?.includes(String(quantity)))
        return isTold ? undefined : `they won ${wins[0].quantity} units`
      },
    }
}

/** A reminder lists several lots, and states the times of some. */
function* readCloseClaims({ text }: ReceivedMail, then: View): Generator<Claim> {
  for (const entry of text.split('\n\n').filter((block) => phrases.close.test(block))) {
    const lot = then.findLot(listLinkedIds(entry, phrases.lotLink)[0] ?? '')
    if (lot === undefined) continue
    yield {
      topic: `close of ${lot.id}`,
      rule: 'a lot stays open until the time that was told',
      about: 'news',
      refute(view) {
        const now = view.findLot(lot.id)
        return now?.status === 'open' && now.closesAt < lot.closesAt
          ? `${lot.id} now closes earlier`
          : undefined
      },
    }
  }
}

/** A section's summary has no link to its sale, but no two stories share a lot's title. */
function findSaleOfSection({ text }: ReceivedMail, { realSales }: View): string {
  const isNamed = ({ section, title }: Json): boolean => section !== undefined && text.includes(title)
  return realSales.find(({ lots }) => lots.some(isNamed))?.id ?? ''
}

/** Each line of a winner's summary is the last word about its lot. */
function* readSummaryClaims(mail: ReceivedMail, then: View): Generator<Claim> {
  if (!isMail(mail, 'summary', 'sectionSummary')) return
  const [saleId = findSaleOfSection(mail, then)] = listLinkedIds(mail.text, phrases.saleLink)
  if (then.findSale(saleId) === undefined) return
  for (const [, number, price] of findAll(mail.text, phrases.summaryLine)) {
    const lotId = `${saleId}:${number}`
    yield {
      topic: lotId,
      rule: "a summary lists its reader's wins, at their prices",
      about: 'news',
      refute(view, ids) {
        const prices = view.listWins(lotId, ids).map((win) => win.price)
        return prices.includes(parseDollars(price))
          ? undefined
          : `their purchase of ${lotId} is ${prices[0] ?? 'gone'}`
      },
    }
  }
}

/** A write-off is the house's own affair, so a payer is still told of the debt. */
const sumOwed = ({ balance, writtenOff = 0 }: Json): number => balance + writtenOff

/** Leaves out credit that was set off, which the other sale's receipt shows. */
const sumTold = (invoice: Json): number =>
  sumOwed(invoice) +
  sumNet(invoice.payments.filter(({ kind, method }: Json) => kind === 'refund' && method === 'set_off'))

/** An invoice or a receipt states the balance of each invoice that it names. */
function* readBillClaims(mail: ReceivedMail, then: View): Generator<Claim> {
  const { text } = mail
  const last = then.findInvoice(listLinkedIds(text, phrases.invoiceLink)[0])
  if (last === undefined || !isMail(mail, 'invoice', 'receipt', 'updatedReceipt')) return
  const [, kind, amount] = findAll(text, phrases.balance).at(-1) ?? []
  const underReview = parseDollars(/^Under review.*: (\S+)/m.exec(text)?.[1])
  const withheld = parseDollars(/^Held until the bank decides: (\S+)/m.exec(text)?.[1])
  const told = parseDollars(amount) * (kind === 'Balance due' ? 1 : -1) + underReview - withheld
  const carried = parseDollars(/^Carried over.*: (\S+)/m.exec(text)?.[1])
  // One receipt can add up several invoices.
  const named = then.invoices.filter(({ number }) => text.includes(`Invoice ${number}: `))
  // A credit note can follow the receipt within one episode. It shows as a difference from the amount that the receipt lists.
  function findCreditedSince({ credited, number, total }: Json): number {
    const listed = text.split(`Invoice ${number}: `)[1]?.split('\n')[0]
    return parseDollars(listed) - (total - credited)
  }
  // A later message about one sale leaves the claims about the others standing.
  const refute = (view: View, saleId: string): string | undefined => {
    const findNow = (one: Json): Json => (one.saleId === saleId && view.findInvoice(one.id)) || one
    const parts = named.map((one) => sumOwed(one) + sumTold(findNow(one)) - sumTold(one))
    // Another sale's credit note is judged by the claim about that sale.
    const elsewhere = sumBy(named, (one) => (one.saleId === saleId ? 0 : findCreditedSince(one)))
    const totals = [sum(parts), sum(parts) + elsewhere]
    if (parts.length > 1 && totals.some((one) => [told, told - carried].includes(one))) return undefined
    const now = findNow(last)
    if (underReview > 0 && now.balance > 0 && now.position.waiting === 0)
      return `they were told that ${underReview} is not due, and ${last.id} now asks for it`
    const bill = findBill(view, { saleId: last.saleId, payerId: last.bidderId })
    if (withheld > 0 && now.balance < 0 && bill?.disputed === 0)
      return `they were told that ${withheld} is held, and the bank has decided`
    const balance = sumOwed(last) + sumTold(now) - sumTold(last)
    // Money that waits for a corrected invoice is not promised as a refund.
    const isTrue = [balance, sumOwed(now)].includes(told) || (balance < told && told <= 0 && carried > 0)
    return isTrue ? undefined : `they were told ${told} for ${last.id}, and its balance is ${balance}`
  }
  const rule = 'the last balance that was mailed is the balance'
  for (const { bidderId: payerId, saleId } of [last, ...named])
    yield {
      topic: `bill in ${saleId}`,
      bill: { saleId, payerId },
      rule,
      about: 'money',
      refute: (view) => refute(view, saleId),
    }
}

const listSoldLots = ({ lots }: Json): string[] =>
  lots.filter(({ status }: Json) => status === 'sold').map(({ auctionId }: Json) => auctionId)

/** Proceeds, less commission, expenses, their tax and the payouts. Nobody is told of a write-off, so it does not count. */
function sumStatement({ expenses, lots, payouts }: Json): number {
  const sold = lots.filter(({ status }: Json) => status === 'sold')
  return (
    sumBy<Json>(sold, ({ commission, price, tax }) => price - commission - (tax?.amount ?? 0)) -
    sumBy<Json>(expenses, ({ amount, tax }) => amount + (tax?.amount ?? 0)) -
    sumBy<Json>(payouts, ({ amount, kind }) => (kind === 'repayment' ? -amount : amount))
  )
}

function* readStatementClaims({ subject, text, to }: ReceivedMail, then: View): Generator<Claim> {
  const [, direction, amount] = phrases.statement.exec(text) ?? []
  const isMailed = ({ email, saleTitle }: Json): boolean => email === to && subject.endsWith(`: ${saleTitle}`)
  const sale = then.realSales.find(({ statements }) => statements.some(isMailed))
  if (direction === undefined || sale === undefined) return
  const mailed = sale.statements.find(isMailed)
  const writtenOff = parseDollars(/^Written off: (\S+)/m.exec(text)?.[1])
  const told = parseDollars(amount) * (direction === 'to' ? 1 : -1) - writtenOff
  yield {
    topic: `statement in ${sale.id}`,
    rule: "a consignor's last statement has the balance",
    about: 'money',
    refute(view) {
      const now = view.findSale(sale.id)?.statements.find((one) => one.consignorId === mailed.consignorId)
      if (now === undefined || sumStatement(now) === told) return undefined
      // A provisional statement says that more lots may sell.
      const hasSoldMore = difference(listSoldLots(now), listSoldLots(mailed)).length > 0
      return hasSoldMore && now.settledAt === undefined
        ? undefined
        : `they were told ${told}, and the balance is ${sumStatement(now)}`
    },
  }
}

interface Word extends Claim {
  readonly mail: ReceivedMail
  /** The records that had the address when the message arrived. */
  readonly ids: readonly string[]
}

/** Joined paddles are one person too, but linked people each get their own mail. */
const isOnePerson = (view: View, one: string, other: string): boolean =>
  one === other ||
  view.realSales.some(
    ({ id }) => view.findPaddle(id, one) && view.findPaddle(id, one) === view.findPaddle(id, other),
  )

function isSameTopic(view: View, one: Claim, { bill, topic }: Claim): boolean {
  if (one.topic !== topic) return false
  return bill === undefined || view.listFamily(bill.saleId, bill.payerId).includes(one.bill?.payerId ?? '')
}

export class LastWords {
  #words = new Map<string, Word>()

  /** The last words, with this episode's mail. */
  update({ after, mail: arrived }: Scene): Map<string, Word> {
    const words = new Map(this.#words)
    for (const mail of arrived) {
      // A practice guest has the address of a real one, but gets no mail.
      const ids = Object.keys(after.people).filter(
        (id) => !isPractice(id) && after.people[id]?.email === mail.to,
      )
      // A partner's lots become one's own, or stop being so, with the message about the shared paddle or the merge.
      if (isMail(mail, 'sharedPaddle', 'merged'))
        for (const [key, word] of words)
          if (word.about === 'news' && word.mail.to === mail.to) words.delete(key)
      for (const claim of [
        ...uniq(listLinkedIds(mail.text, phrases.lotLink)).flatMap((id) => [
          ...readLotClaims(mail, id, after),
        ]),
        ...readCloseClaims(mail, after),
        ...readSummaryClaims(mail, after),
        ...readBillClaims(mail, after),
        ...readStatementClaims(mail, after),
      ]) {
        // A person whose address has changed, or whose records were merged, reads both mailboxes.
        for (const [key, word] of words)
          if (
            isSameTopic(after, word, claim) &&
            word.ids.some((id) => ids.some((other) => isOnePerson(after, id, other)))
          )
            words.delete(key)
        words.set(`${mail.to} ${claim.topic} ${claim.bill?.payerId}`, { ...claim, mail, ids })
      }
    }
    return words
  }

  /** Somebody who gets no mail at present cannot be corrected, so the claims made to them lapse. */
  remember(scene: Scene): void {
    this.#words = new Map([...this.update(scene)].filter(([, word]) => isReachable(scene.after, word)))
  }
}

/** Once a link has ended, what the holder of the bill owes is no longer the partner's business. */
function isReachable(view: View, { about, bill, ids, mail }: Word): boolean {
  const readerIds = ids.filter(
    (id) =>
      bill === undefined ||
      view.listFamily(bill.saleId, bill.payerId).includes(id) ||
      view.shareBill(bill.saleId, id, bill.payerId),
  )
  return mail.to.startsWith('consignor.') || readerIds.some((id) => view.findAddress(id, about))
}

/** Lines of one lot continue each other, unless the unsold lot was sold afresh, which has its own message. */
function continuesLine(view: View, line: Json, earlier: Json): boolean {
  if (line.id === earlier.id) return true
  const purchase = view.purchases.find(({ id }) => id === line.id)
  const isSoldAfresh = purchase?.via === 'after_sale' && purchase.replaces === undefined
  return !isSoldAfresh && line.auctionId !== undefined && line.auctionId === earlier.auctionId
}

/** A payer who was mailed an invoice must not be left with only the news that it is cancelled. */
function* checkSuccessors({ after, before, mail, past }: Scene): Generator<Verdict> {
  const earlierMail = past.flatMap((episode) => episode.mail)
  for (const invoice of listNew(before.invoices, after.invoices).filter(({ balance }) => balance > 0)) {
    const address = after.findAddress(invoice.bidderId, 'money')
    const isNamedIn = (messages: readonly ReceivedMail[], { number }: Json): boolean =>
      messages.some(({ subject, text, to }) => to === address && `${subject} ${text}`.includes(number))
    const held = before.invoices.find(
      (one) =>
        isNamedIn(earlierMail, one) &&
        intersectionWith(invoice.lines, one.lines, (line, earlier) => continuesLine(after, line, earlier))
          .length > 0,
    )
    if (held !== undefined)
      yield check(
        'an invoice that continues a mailed one is mailed',
        isNamedIn(mail, invoice),
        `${address} holds ${held.id}, and is not told of ${invoice.id} with its balance of ${invoice.balance}`,
      )
  }
}

export async function* lastWordIsTrue(scene: Scene): AsyncGenerator<Verdict> {
  yield* checkSuccessors(scene)
  for (const word of scene.lastWords.update(scene).values()) {
    if (!isReachable(scene.after, word)) {
      yield exempt(word.rule, 'the reader gets no mail about it any more')
      continue
    }
    const rule = 'somebody who was told that they are outbid does not lead'
    if (isMail(word.mail, 'outbid'))
      yield* checkOutbid(scene, rule, {
        lotId: word.topic,
        readerIds: word.ids,
        arrivedIn: ({ mail }) => mail.includes(word.mail),
      })
    const truth = word.refute(scene.after, word.ids)
    yield check(
      word.rule,
      truth === undefined,
      `${word.mail.to} last read "${word.mail.subject}", but ${truth}`,
    )
  }
}
