/**
 * HTTP handlers for corrections, second chances, offers and relisting.
 *
 * Only a book's staff and the person to whom an offer was made can see it.
 * Source: docs/reference/billing.md; docs/internals/spec.md RESALE1 to RESALE9.
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import { type AuctionId, isId, type SaleId, type ServerId, type SubjectId } from '../../../protocol/ids.ts'
import type {
  MergeBody,
  PurchaseChangeBody,
  PurchaseOffer,
  RelistedBody,
  SecondChanceBody,
} from '../../../protocol/office/billing/resale.ts'
import { offerDurationMsDefault } from '../../../protocol/office/billing/resale-terms.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import {
  type BillingBookView,
  type OfferView,
  type PayerAccountView,
  type Reply,
  reads,
} from '../../../state-cluster/index.ts'
import { owns, subjectOf } from '../../engine/auth/caller.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { identityOf, invalid } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readPaddleHolders } from '../directory/contacts.ts'
import type { DebtSources } from '../directory/debts.ts'
import { readOfferedBooks } from '../directory/person-books.ts'
import type { ResolvedPerson } from '../directory/resolved-person.ts'
import { listBelowReserve } from './below-reserve.ts'
import { findBook, onBook, proposeToBook, sendToBook } from './find-book.ts'
import { holdPurchase, releasePurchase } from './holds.ts'
import { type InvoiceSender, issueReplacements } from './mail-invoices.ts'
import { joinWithBids, previewJoin } from './paddle-links.ts'
import { proposeInSteps, readOffer, relistAuction } from './resale.ts'
import { resaleRefusal } from './resale-causes.ts'

interface ResaleContext extends DebtSources {
  readonly clock: Clock
  readonly config: Pick<ServerConfig, 'serverId' | 'invoiceRecipientDays'>
  readonly dueAt: (auctionId: AuctionId, atMs: number) => void
}

const idOf = ({ params }: Call): string => params['id'] ?? ''

export function resaleHandlers(context: ResaleContext) {
  const listOfBook = async (
    call: Call,
    _: undefined,
    { id: bookId }: BillingBookView,
  ): Promise<HttpAnswer> => {
    const ofLot = idOf(call) !== bookId && { auctionId: idOf(call) as AuctionId }
    const offers = await call.cluster.read(reads.bookOffers, {
      bookId,
      ...ofLot,
      nowMs: context.clock.nowMs(),
    })
    const relisted = ofLot ? [] : await call.cluster.read(reads.relistedLots, { bookId })
    return jsonAnswer(200, {
      offers: await describeToStaff(context, call, bookId, offers),
      ...(relisted.length > 0 && { relisted }),
    })
  }
  return {
    correctPurchase: (call, body, book) => correctPurchase(context, call, book, body),
    voidPurchase: async (call, body, book) => {
      const command = {
        type: 'cancel_purchase',
        ...onBook(call, book),
        purchaseId: idOf(call),
        ...body,
      } as const
      return changeAnswer(await proposeToBook(call, command), true)
    },
    releasePurchase,
    holdPurchase,
    mergePaddles: async (call, { dryRun, ...body }, book) => {
      if (dryRun) {
        const preview = await previewJoin(call, book, body)
        if ('ok' in preview) return resaleRefusal(preview)
        return jsonAnswer(200, { voided: [], created: [], preview } satisfies MergeBody)
      }
      const joined = await joinWithBids(context, call, book, body)
      if (joined) return changeAnswer(joined)
      const reply = await proposeInSteps(call.cluster, {
        type: 'merge_paddles',
        ...onBook(call, book),
        ...body,
      })
      if (reply.ok && reply.type === 'purchases_changed')
        await invoiceReplacements(context, call, reply, hasCredit)
      return changeAnswer(reply)
    },
    showSecondChance: (call, _, book) => showSecondChance(context, call, book),
    makeOffer: async (call, { accepted, expiresInMs = offerDurationMsDefault, ...body }, book) => {
      if (!isId(idOf(call))) return problemAnswer('auction_not_found')
      const auctionId = idOf(call) as AuctionId
      const reply = await proposeToBook(call, {
        type: 'offer_lot',
        ...onBook(call, book),
        auctionId,
        expiresInMs,
        ...body,
        ...(accepted === true && { isAccepted: true }),
      })
      return reply.ok ? offerAnswer(context, call, reply, 'staff', 201) : resaleRefusal(reply)
    },
    answerPurchaseOffer: (call, { accept }, book) => answerOffer(context, call, book, accept),
    withdrawOffer: async (call, _, book) => {
      const reply = await sendToBook(call, book, 'withdraw_offer', {
        offerId: idOf(call),
      })
      return reply.ok ? offerAnswer(context, call, reply, 'staff') : resaleRefusal(reply, true)
    },
    sellSecond: (call, body, book) => sellSecond(context, call, book, body),
    listUnderbids: (call, _, book) => listUnderbids(context, call, book),
    listBelowReserve: (call, _, book) => listBelowReserve(context, call, book),
    listSaleOffers: listOfBook,
    listAuctionOffers: listOfBook,
    listBuyerOffers: (call, _, person) => listBuyerOffers(context, call, person),
    relistAuction: async (call, body, book) => {
      if (!isId(idOf(call))) return problemAnswer('auction_not_found')
      const auctionId = idOf(call) as AuctionId
      const at = { auctionId, serverId: context.config.serverId as ServerId }
      const reply = await relistAuction(call.cluster, onBook(call, book), at, body)
      if (!reply.ok) return resaleRefusal(reply)
      const { auctionId: newId } = reply as Extract<Reply, { readonly type: 'auction' }>
      const lot = lotOfId(newId)?.number
      const view = await call.cluster.read(reads.auction, { auctionId: newId })
      if (view?.status === 'open') context.dueAt(newId, view.closesAt)
      const answer: RelistedBody = { auctionId: newId, ...(lot !== undefined && { lot }) }
      return jsonAnswer(201, answer, { Location: `/auctions/${newId}` })
    },
  } satisfies Partial<Handlers>
}

async function correctPurchase(
  context: ResaleContext,
  call: Call,
  book: BillingBookView,
  { chargeClass, reason, reinvoice, value, ...given }: HttpBodyOf<'correctPurchase'>,
): Promise<HttpAnswer> {
  const changes = { ...given, ...(chargeClass !== undefined && { chargeClass: chargeClass ?? '' }) }
  if (value !== undefined && Object.keys(changes).length > 0)
    return invalid('value must be corrected in a request of its own')
  const common = { ...onBook(call, book), purchaseId: idOf(call), reason }
  const reply = await proposeToBook(
    call,
    value === undefined
      ? { type: 'correct_purchase', ...common, ...changes }
      : { type: 'correct_value', ...common, ...(value !== null && { value }) },
  )
  if (reply.ok && reply.type === 'purchases_changed') {
    if (reinvoice) await invoiceReplacements(context, call, reply, hasInvoiced)
    else if (value !== undefined) await invoiceReplacements(context, call, reply, hasCredit)
  }
  return changeAnswer(reply, true)
}

const hasCredit = ({ invoices }: PayerAccountView): boolean => invoices.some(({ balance }) => balance < 0)

const hasInvoiced = ({ invoices }: PayerAccountView, purchaseIds: readonly string[]): boolean =>
  invoices.some(({ lines }) => lines.some(({ id }) => purchaseIds.includes(id)))

/** An exemption also replaces orders of fixed-price items, which its reply does not list. */
const hasReplacedOrder = ({ invoices, lines: waiting }: PayerAccountView): boolean =>
  waiting.some(({ kind }) => kind === 'item') &&
  invoices.some(({ lines }) => lines.some(({ credited, kind }) => credited && kind === 'item'))

/**
 * Invoices the new purchases if `isDue` holds for the old payer. Payments and collection marks carry over only to an invoice,
 * so until then checkout shows both a debt and a refund.
 */
async function invoiceReplacements(
  { config }: ResaleContext,
  call: Call,
  { created, voided }: PurchaseChangeBody,
  isDue: (account: PayerAccountView, voided: readonly string[]) => boolean,
): Promise<void> {
  const { cluster } = call
  const [old, moved] = await Promise.all(
    [voided[0], created[0]].map((purchaseId) =>
      purchaseId ? cluster.read(reads.purchase, { purchaseId }) : undefined,
    ),
  )
  if (old === undefined || moved === undefined) return
  const { bookId, payerId } = moved
  const [account] = await cluster.read(reads.payerAccounts, { bookId, payerIds: [old.payerId] })
  if (account && isDue(account, voided))
    await issueReplacements({ cluster, config }, bookId, { payerId, by: subjectOf(identityOf(call)) }, [
      old.payerId,
    ])
}

function changeAnswer(reply: Reply, isOfRecord = false): HttpAnswer {
  if (!reply.ok) return resaleRefusal(reply, isOfRecord)
  const { created, voided } = reply as Extract<Reply, { readonly type: 'purchases_changed' }>
  return jsonAnswer(200, { voided, created } satisfies PurchaseChangeBody)
}

/** Sets a buyer's tax exemption, for `POST /sales/:id/paddles`. `first` is the rest of that request, which may create the paddle. */
export async function withTaxExemption(
  call: Call,
  { config, reinvoice }: Pick<InvoiceSender, 'config'> & { readonly reinvoice: boolean },
  exemption: { readonly bidderId: SubjectId; readonly isExempt: boolean; readonly reason?: string },
  first: () => Promise<HttpAnswer | undefined>,
  then: () => Promise<HttpAnswer>,
): Promise<HttpAnswer> {
  const book = await findBook(call)
  if ('headers' in book) return book
  const refusal = await first()
  if (refusal !== undefined) return refusal
  const reply = await proposeInSteps(call.cluster, {
    type: 'set_tax_exempt',
    ...onBook(call, book),
    ...exemption,
  })
  if (!reply.ok) return resaleRefusal(reply)
  if (reinvoice && reply.type === 'purchases_changed') {
    const { cluster } = call
    const payerId = exemption.bidderId
    const [account] = await cluster.read(reads.payerAccounts, { bookId: book.id, payerIds: [payerId] })
    if (account && (hasInvoiced(account, reply.voided) || hasReplacedOrder(account)))
      await issueReplacements({ cluster, config }, book.id, { payerId, by: subjectOf(identityOf(call)) })
  }
  return then()
}

async function readNames(
  { orderDesk }: ResaleContext,
  call: Call,
  bookId: string,
  people: readonly Pick<OfferView, 'bidderId' | 'disclosure'>[],
): Promise<(bidderId: SubjectId) => { readonly name?: string }> {
  const holders = await readPaddleHolders(
    { cluster: call.cluster, orderDesk },
    identityOf(call),
    bookId as SaleId,
    people,
  )
  return (bidderId) => {
    const name = holders.get(bidderId)?.name
    return name === undefined ? {} : { name }
  }
}

async function showSecondChance(
  context: ResaleContext,
  call: Call,
  { id: bookId }: BillingBookView,
): Promise<HttpAnswer> {
  const found = await call.cluster.read(reads.secondChance, {
    bookId,
    purchaseId: idOf(call),
    nowMs: context.clock.nowMs(),
  })
  if (found === undefined) return problemAnswer('not_found')
  if (found.winner === undefined) return jsonAnswer(200, { none: found.none })
  const { disclosure: _, ...winner } = found.winner
  const nameOf = await readNames(context, call, bookId, [found.winner])
  return jsonAnswer(200, { ...winner, ...nameOf(winner.bidderId) } satisfies SecondChanceBody)
}

async function sellSecond(
  context: ResaleContext,
  call: Call,
  book: BillingBookView,
  { accepted, expiresInMs = offerDurationMsDefault, ...body }: HttpBodyOf<'sellSecond'>,
): Promise<HttpAnswer> {
  if (!isId(idOf(call))) return problemAnswer('auction_not_found')
  const reply = await proposeToBook(call, {
    type: 'offer_second',
    ...onBook(call, book),
    auctionId: idOf(call) as AuctionId,
    expiresInMs,
    ...body,
    ...(accepted === true && { isAccepted: true }),
  })
  return reply.ok ? offerAnswer(context, call, reply, 'staff', 201) : resaleRefusal(reply)
}

async function listUnderbids(
  context: ResaleContext,
  call: Call,
  { currency, id }: BillingBookView,
): Promise<HttpAnswer> {
  const pages = await readPages(async (after?: string) => {
    const page = await call.cluster.read(reads.underbids, { saleId: id as SaleId, ...(after && { after }) })
    const nameOf = await readNames(context, call, id, page.lots)
    return {
      ...page,
      lots: page.lots.map(({ disclosure: _, ...lot }) => ({ ...lot, ...nameOf(lot.bidderId) })),
    }
  })
  const lots = pages.flatMap((page) => page.lots).sort((one, other) => other.price - one.price)
  return jsonAnswer(200, { currency, lots })
}

/** An offer as the person who received it sees it. */
function offerBody(offer: OfferView): PurchaseOffer {
  const {
    auctionId,
    bidderId,
    bookId,
    currency,
    endedAtMs,
    fee,
    lot,
    paddle,
    premium,
    price,
    purchaseId,
    tax,
  } = offer
  return {
    id: offer.offerId,
    kind: offer.isSecond ? 'second_one' : offer.replaces === undefined ? 'after_sale' : 'second_chance',
    ...(lot !== undefined && { saleId: bookId as SaleId, lot }),
    auctionId,
    title: offer.title,
    bidderId,
    quantity: offer.quantity,
    ...(paddle !== undefined && { paddle }),
    currency,
    price,
    premium,
    tax,
    fee,
    total: price + premium + tax + fee,
    status: offer.status,
    at: offer.atMs,
    expiresAt: offer.expiresAtMs,
    ...(endedAtMs !== undefined && { endedAt: endedAtMs }),
    ...(purchaseId !== undefined && { purchaseId }),
  }
}

async function describeToStaff(
  context: ResaleContext,
  call: Call,
  bookId: string,
  offers: readonly OfferView[],
): Promise<PurchaseOffer[]> {
  const nameOf = await readNames(context, call, bookId, offers)
  return offers.map((offer) => ({
    ...offerBody(offer),
    ...nameOf(offer.bidderId),
    ...(offer.replaces !== undefined && { replaces: offer.replaces }),
  }))
}

/** An offer keeps the id that it was made to, so a merged person answers under that id. */
async function answerOffer(
  context: ResaleContext,
  call: Call,
  book: BillingBookView,
  accept: boolean,
): Promise<HttpAnswer> {
  const { cluster, identity } = call
  const offerId = idOf(call)
  const sender = onBook(call, book)
  const offer = await readOffer(cluster, offerId, context.clock.nowMs())
  const subject = offer !== undefined && owns(identity, offer.bidderId) ? offer.bidderId : sender.subject

  // The state machine would look for a block under the merged id alone.
  if (accept && subject !== sender.subject) {
    const groupId = cluster.groupOf(book.id as AuctionId)
    const block = await cluster.read(reads.block, { groupId, bidderId: sender.subject })
    if (block !== undefined) return resaleRefusal({ ok: false, code: 'bidder_blocked' }, true)
  }

  const reply = await proposeToBook(call, { type: 'answer_offer', ...sender, subject, offerId, accept })
  return reply.ok ? offerAnswer(context, call, reply, 'buyer') : resaleRefusal(reply, true)
}

async function offerAnswer(
  context: ResaleContext,
  call: Call,
  reply: Reply,
  reader: 'staff' | 'buyer',
  status = 200,
): Promise<HttpAnswer> {
  const { offerId } = reply as Extract<Reply, { readonly type: 'offer' }>
  const offer = await readOffer(call.cluster, offerId, context.clock.nowMs())
  if (offer === undefined) return problemAnswer('not_found')
  const [body] =
    reader === 'buyer' ? [offerBody(offer)] : await describeToStaff(context, call, offer.bookId, [offer])
  return jsonAnswer(status, body)
}

/** All offers that a person has received, newest first. */
export async function readOffersTo(
  cluster: Call['cluster'],
  person: ResolvedPerson,
  nowMs: number,
): Promise<PurchaseOffer[]> {
  const offers: OfferView[] = []
  for (const { bookId, personId: bidderId } of await readOfferedBooks(cluster, person))
    offers.push(...(await cluster.read(reads.bookOffers, { bookId, bidderId, nowMs })))
  return offers.sort((one, other) => other.atMs - one.atMs).map(offerBody)
}

async function listBuyerOffers(
  { clock }: ResaleContext,
  call: Call,
  person: ResolvedPerson,
): Promise<HttpAnswer> {
  if (!isId(person.id)) return problemAnswer('not_found')
  return jsonAnswer(200, { offers: await readOffersTo(call.cluster, person, clock.nowMs()) })
}
