/** Law 6 for links: people keep their mail, so every link in it must go on working, and say what is true now. */

import { uniqBy } from 'es-toolkit'
import { publicUrl } from '../deployment.ts'
import type { PageNode } from '../pages/dom.ts'
import type { Json } from '../steps.ts'
import { isPractice } from '../stories/view.ts'
import {
  addWrittenOffFloor,
  type Bill,
  findBill,
  formatRange,
  isWithin,
  listChangedBills,
  type Range,
  sumElsewhere,
  sumInvoice,
} from './bills.ts'
import type { Scene } from './episode.ts'
import { findAsked, findDevice } from './reading.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

interface MailedLink {
  /** What follows the site's address. */
  readonly path: string
  readonly subject: string
  readonly to: string
  /** The record that had the address when the message arrived. */
  readonly readerId: string | undefined
  readonly isNew: boolean
}

function listLinks(scene: Scene): MailedLink[] {
  const links = [...scene.past, scene].flatMap(({ after, mail }) =>
    mail.flatMap(({ subject, text, to }) => {
      const reader = Object.values(after.people).find((one) => one?.email === to && !isPractice(one.id))
      const urls = text.split(/\s+/).filter((word) => word.startsWith(`${publicUrl}/`))
      const isNew = mail === scene.mail
      return urls.map((url) => ({
        path: url.slice(publicUrl.length),
        subject,
        to,
        readerId: reader?.id,
        isNew,
      }))
    }),
  )
  return uniqBy(links, ({ path, to }) => `${to} ${path}`)
}

const describeLink = ({ path, subject, to }: MailedLink): string =>
  `${path}, mailed to ${to} in "${subject}",`

/** A pay link names an invoice, or a sale and a guest. */
const readPayToken = ({ path }: MailedLink): string =>
  decodeURIComponent(/^\/pay\/(.*)\./.exec(path)?.[1] ?? '')

/** The link of a reissued invoice leads to its replacement. */
function findOwedOnInvoice(scene: Scene, invoice: Json): Range {
  const { after, unexplained } = scene
  const replacement = after.findInvoice(invoice.replacedBy?.id)
  if (replacement !== undefined && sumInvoice(invoice) === 0) return findOwedOnInvoice(scene, replacement)

  const bill = findBill(after, { saleId: invoice.saleId, payerId: invoice.bidderId }) as Bill
  const unpaid = sumInvoice(invoice)
  return { min: unpaid - unexplained.findWaiting(bill).max, max: unpaid }
}

/** A write-off releases nobody, so the page still asks for it. */
function findOwedOnBill(scene: Scene, token: string): Range | undefined {
  const { after, past, unexplained } = scene
  const [saleId = '', guestId = ''] = token.split('~')
  const payerId = after.findBillHolder(saleId, guestId)
  const bill = findBill(after, { saleId, payerId })
  if (bill === undefined) return undefined

  const { max, min } = unexplained.findDue({ ...bill, corrected: 0, writtenOff: 0 })
  const { balance, writtenOff } = sumElsewhere(after, bill, payerId)
  // Until she has paid, a guest may change her mind about covering the card fee.
  const cover = [...past, scene]
    .flatMap(({ acts }) => acts)
    .findLast(({ body, name, path }) => name === 'checkOut' && body.coverFee && path.includes(saleId))
  return addWrittenOffFloor(after, bill, payerId, {
    min: min - balance - writtenOff - (cover?.response.unpaidCover ?? 0),
    max: max - balance - writtenOff,
  })
}

async function* openServerPage(scene: Scene, link: MailedLink): AsyncGenerator<Verdict> {
  const { body, status } = await scene.stage.deployment.send({ method: 'GET', path: link.path })
  yield check('a mailed link opens', status === 200, `${describeLink(link)} got ${status}`)
  if (status !== 200) return

  const token = readPayToken(link)
  const invoice = scene.after.findInvoice(token)
  const owed = invoice === undefined ? findOwedOnBill(scene, token) : findOwedOnInvoice(scene, invoice)
  if (owed === undefined) return

  const text = String(body)
    .replace(/^.*<main>/s, '')
    .replace(/<[^>]*>/g, ' ')
  const isRight = isWithin(findAsked(text), { min: owed.min, max: Math.max(0, owed.max) })
  const hidesDebt = invoice !== undefined && owed.max > 0 && /is paid|Nothing is owed/.test(text)
  yield check(
    'a pay link asks for what is owed',
    isRight && !hidesDebt,
    `${describeLink(link)} should ask for ${formatRange(owed)}, and says: ${text}`,
  )
}

/** Stripe takes no payment of less than 50 cents, and the page then says so. */
function* checkPayment({ acts }: Scene): Generator<Verdict> {
  for (const { body, path } of acts.filter(({ name }) => name === 'payFromMail')) {
    const isRefused = body.location !== undefined && body.location !== '?problem=amount'
    yield check(
      "a pay link's button charges what it shows",
      !isRefused && body.amount === body.shown,
      `${path} led to ${JSON.stringify(body)}`,
    )
  }
}

/** Staff may have removed the sale or the lot, and a former partner no longer reads the shared invoice. */
function isOutOfReach({ after }: Scene, { path, readerId = '' }: MailedLink): boolean {
  const [, kind, id = ''] = /^\/#\/(\w+)\/([^?]+)/.exec(decodeURIComponent(path)) ?? []
  if (kind === 'auction') return after.findLot(id) === undefined
  if (kind === 'sale' || kind === 'card') return after.findSale(id)?.lots.length === 0
  const invoice = after.findInvoice(id)
  return invoice !== undefined && !after.shareBill(invoice.saleId, readerId, invoice.bidderId)
}

/** The reader opens it on their own device, or as a visitor if they are signed in nowhere. */
async function openClientPage(scene: Scene, link: MailedLink): Promise<Verdict[]> {
  const device = await findDevice(scene, scene.after.resolve(link.readerId ?? ''))
  const inspect = ({ text }: PageNode): Verdict[] => {
    const isMissing = /not found|does not exist|is not available yet/i.test(text)
    const rule = 'a mailed link leads to its page'
    if (isMissing && isOutOfReach(scene, link))
      return [exempt(rule, 'the reader has no such record any more')]
    return [check(rule, text.trim() !== '' && !isMissing, `${describeLink(link)} shows: ${text}`)]
  }
  return (await scene.stage.browser?.visit(link.path.slice(1), device?.secret, inspect)) ?? []
}

/** The server's own pages are cheap, and are also opened on arrival and whenever a bill of their sale changes. */
export async function* mailedLinksWork(scene: Scene): AsyncGenerator<Verdict> {
  const opensAll = scene.acts.some(({ name }) => name === 'openMailedLinks')
  const changed = listChangedBills(scene)
  yield* checkPayment(scene)
  for (const link of listLinks(scene)) {
    if (link.path.startsWith('/#')) {
      if (opensAll) yield* await openClientPage(scene, link)
    } else if (opensAll || link.isNew || changed.some(({ saleId }) => link.path.includes(saleId)))
      yield* openServerPage(scene, link)
  }
}
