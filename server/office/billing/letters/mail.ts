/** Writes receipts, winners' messages, announcements, reminders and thanks. It runs at delivery, so nothing outdated is sent. */

import { isolate, nameMail } from '../../../../lib/mail/layout.ts'
import { addCapped } from '../../../../protocol/money.ts'
import { isLetterOutdated, splitParagraphs } from '../../../../protocol/office/billing/letter-terms.ts'
import { writeNextStep } from '../../../../protocol/office/billing/next-step.ts'
import type { MailNotice } from '../../../../protocol/office/mail.ts'
import { messageRules } from '../../../../protocol/office/mail-kinds.ts'
import { formatMoney } from '../../../../protocol/values/local-formats.ts'
import { type PurchaseView, reads } from '../../../../state-cluster/index.ts'
import { theServer } from '../../../engine/access/policy.ts'
import { type Letter, type MailParts, writeDocumentMail } from '../documents/mail.ts'
import { Stationery } from '../documents/stationery.ts'
import { type Reader, readIssuer } from '../invoice-reader.ts'
import { readNextStep } from '../own-bill.ts'
import { readAddressees, readMailedDonor } from './addressees.ts'
import { composeLetter } from './compose.ts'
import { addCreditReceipt, writeOwnMoney, writeReceipt } from './receipt-mail.ts'
import { letterWords } from './words.ts'

/** Returns `undefined` if there is nothing to send any more, as for a reminder of a bill that is paid now. */
export async function writeBillingMail(parts: MailParts, notice: MailNotice): Promise<Letter | undefined> {
  if (messageRules[notice.kind].topic !== 'letter') {
    const letter = await writeDocumentMail(parts, notice)
    if (notice.kind !== 'INVOICE') return letter
    return letter
      ? addCreditReceipt(parts, notice, letter)
      : writeOwnMoney(parts, notice, [notice.about ?? ''])
  }
  const { clock, cluster, language } = parts
  const { about: bookId = '', baseUrl, payUrls, recipient, seq = 0 } = notice
  const { book } = await cluster.read(reads.billingBook, { bookId })
  const cause = book && (await cluster.read(reads.letterCause, { bookId, seq, recipient }))
  if (book === undefined || cause === undefined) return undefined
  const { tender, wins, wording } = cause
  const paper = new Stationery(await readIssuer(cluster), book.currency, language, clock.nowMs())
  if (notice.kind === 'RECEIPT') return tender && writeReceipt(parts, paper, notice, tender)
  const saleUrl = `${baseUrl}/#/sale/${encodeURIComponent(bookId)}`
  if (notice.kind === 'SECTION_WON') {
    const ending = [
      ...writeNextStep(await readNextStep(cluster, notice), language, notice),
      ...(wins?.isSale ? [{ title: letterWords[language].openSale, url: saleUrl, details: [] }] : []),
    ]
    return wins && writeWins(paper, ending, book.title, wins.isSale ? undefined : wins.title, wins.purchases)
  }
  if (notice.kind === 'ANNOUNCEMENT') {
    const button = {
      button: letterWords[language].openSale,
      url: saleUrl,
    }
    const heading = isolate(book.title)
    return (
      wording && {
        subject: `${heading}: ${wording.subject}`,
        heading,
        blocks: [...splitParagraphs(wording.text), button],
      }
    )
  }
  const kind = notice.kind === 'REMINDER' ? 'reminder' : notice.kind === 'THANKS' ? 'buyers' : 'donors'
  const reader: Reader = { cluster, identity: theServer, buildPayUrl: (id) => payUrls?.[id] }
  const to =
    kind === 'donors'
      ? await readMailedDonor(cluster, book, `${seq} ${notice.atMs}`, recipient)
      : (await readAddressees(reader, book, kind, recipient))[0]
  if (to?.email === undefined || to.obstacle === 'in_credit') return undefined
  const outdatedAmount = isLetterOutdated(cause.earlierAmount, to.amount) ? cause.earlierAmount : undefined
  const letter = composeLetter(
    paper,
    { kind, baseUrl, saleTitle: book.title, wording },
    { ...to, outdatedAmount },
  )
  return { ...letter, name: undefined, ...(kind === 'donors' && { to: to.email, toName: to.name }) }
}

function writeWins(
  { currency, language, words }: Stationery,
  ending: Letter['blocks'],
  sale: string,
  section: string | undefined,
  purchases: readonly PurchaseView[],
): Letter | undefined {
  const [first] = purchases
  if (first === undefined) return undefined
  const { charges, congratulations, lotNumber, wonInSale, wonMany, wonOne } = letterWords[language]
  const row = (label: string, value: number) => ({ label, amount: formatMoney(value, currency, language) })
  const add = (field: 'price' | 'total'): number =>
    purchases.reduce((sum, one) => addCapped(sum, one[field]), 0)
  const amounts = [
    ...purchases.map(({ lot, price, quantity, title }) => {
      const units = quantity > 1 ? ` (${words.units(quantity)})` : ''
      return row(`${words.lot} ${lot}: ${isolate(title)}${units}`, price)
    }),
    ...(add('total') > add('price') ? [row(charges, add('total') - add('price'))] : []),
    { ...row(words.total, add('total')), isStrong: true },
  ]
  return {
    ...(purchases.length === 1
      ? nameMail(wonOne, first.title, first.lot && lotNumber(first.lot))
      : { subject: wonMany(purchases.length, isolate(sale)) }),
    blocks: [
      section === undefined ? wonInSale(isolate(sale)) : congratulations(isolate(section)),
      { amounts },
      ...ending,
    ],
  }
}
