/**
 * link_paddles makes two people one bidder with one bill. unlink_paddle undoes that.
 *
 * Replies: purchases_changed · sale_not_found · terms_invalid (`into`, `main`) · own_auction · not_admitted · bidder_blocked ·
 * related_account · over_limit · limit_exceeded. Events: bill_shared, those of regroup-bids.ts and
 * move-charges.ts, and an audit event. Repeating either command moves the purchases that are left, and changes nothing else.
 *
 * Source: docs/internals/spec.md COUPLE1 to COUPLE6.
 */

import { id, mark, optional, text } from '../../../../lib/wire/codec.ts'
import { correctedEventsMax } from '../../../../protocol/auctions/retractions.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { addCapped } from '../../../../protocol/money.ts'
import type { ApplyContext, CommandOf, DomainState, Rejected, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { hasBid } from '../../engine/auctions/last-bid.ts'
import { isPastClose } from '../../engine/auctions/lifecycle.ts'
import { limitOf, publicExposureOf, refuseBlocked } from '../../engine/auctions/sales/bidder-checks.ts'
import { disclosureOf, join } from '../../engine/auctions/sales/joining.ts'
import { followNumbers, listOpenLots } from '../../engine/auctions/sales/live/leader-name.ts'
import { isUnnamedId } from '../../engine/auctions/sales/live/names.ts'
import { createPaddle, startCounting, takeNextNumber } from '../../engine/auctions/sales/paddles.ts'
import { isLedBy, type Paddle, type Sale } from '../../engine/auctions/sales/sales.ts'
import { publishStaffAct } from '../../engine/house/acts.ts'
import type { Book } from '../billing/book.ts'
import { declareBookCommand, withStaffBook } from '../billing/book-commands.ts'
import { isBarredConsignor } from '../billing/consignors/own-lots.ts'
import { moveDeposit, refuseDepositMove } from '../billing/deposits/record-deposit.ts'
import { mergeAccounts, poolAccounts } from '../billing/invoices/carry.ts'
import { tellRegainedWins } from '../billing/resale/notices.ts'
import { refuseField } from '../billing/resale/purchase-checks.ts'
import { billShared } from '../billing/shared-bills.ts'
import { comesFrom, isInvoiced, isSettling, listCharges, moveCharges, movesWithLink } from './move-charges.ts'
import { tellParty } from './notices.ts'
import { regroupBids } from './regroup-bids.ts'

type UnlinkPaddle = CommandOf<'unlink_paddle'>

type LinkPaddles = CommandOf<'link_paddles'>

/** People who are linked to one paddle. */
const partyMax = 12
/** The most events of lots that one link replays. */
const replayedMax = 100_000
const unchanged: Reply = { ok: true, type: 'purchases_changed', voided: [], created: [] }

/** Sorted, because a restored replica holds the claims in another order. */
export const countPublicBidders = (lot: Auction, paddles: readonly Paddle[]): number =>
  lot.format.isSealed
    ? 0
    : paddles.flatMap(({ bidderId }) => lot.bidderOf(bidderId) ?? []).filter(hasBid).length

/** The checks on two different people. A merge states a fact, so none of them applies to it. */
function refuseLink(
  state: DomainState,
  bidderId: SubjectId,
  from: Paddle | undefined,
  into: Paddle,
): Rejected | undefined {
  const all = [...into.party, ...(from?.party ?? [])]
  const ids = [...new Set([bidderId, ...all.map((one) => one.bidderId)])]
  // Linked people see each other's maxima, which staff must not.
  if (ids.some((id) => isLedBy(into.sale, id))) return refuse('own_auction')
  if (from?.main.status === 'blocked' || ids.some((id) => refuseBlocked(state, id)))
    return refuse('bidder_blocked')
  if (into.main.status !== 'approved') return refuse('not_admitted')
  const lots = listOpenLots(all)
  const isRelated = (lot: Auction) =>
    ids.some((id) => isBarredConsignor(state, lot, id) || lot.terms.lotTerms?.related.includes(id))
  if (lots.some((lot) => countPublicBidders(lot, all) > 0 && isRelated(lot))) return refuse('related_account')
  const brought = from === undefined ? 0 : publicExposureOf(from)
  if (brought > 0 && addCapped(brought, publicExposureOf(into)) > limitOf(into)) return refuse('over_limit')
  const lengths = lots.filter((lot) => countPublicBidders(lot, all) > 1).map(({ seq }) => seq)
  const isTooLong =
    lengths.some((seq) => seq > correctedEventsMax) || lengths.reduce(addCapped, 0) > replayedMax
  return isTooLong || ids.length > partyMax ? refuse('limit_exceeded') : undefined
}

/** The new paddle has no number of its own, so it uses up no printed one. */
function addUnnumbered(state: DomainState, sale: Sale, bidderId: SubjectId): Paddle {
  startCounting(state, sale)
  const fields = { bidderId, status: 'waiting', won: 0, number: 0, hasJoined: false } as const
  return createPaddle(state, sale, fields)
}

/** Makes `main` the paddle that these members share. */
function gather(context: ApplyContext, book: Book, main: Paddle, members: readonly Paddle[]): void {
  for (const member of new Set([main, ...members])) {
    const hasMoved = member.main !== main
    member.sale.setLink(member, { ...member.link, main: main.place })
    context.state.changes.touch(member)
    if (hasMoved) book.write(context, billShared, { bidderId: member.bidderId, payerId: main.bidderId })
  }
}

const isFull = ({ limits, sales }: DomainState, sale: Sale): boolean =>
  sale.paddles.length >= limits.paddlesPerSaleMax || sales.rowCount >= limits.saleRowsMax

/** Puts a person who is new to the sale on a paddle that has no bids yet. */
export function addPartner(context: ApplyContext, main: Paddle, bidderId: SubjectId): Paddle | Rejected {
  const { state } = context
  if (isFull(state, main.sale)) return refuse('limit_exceeded')
  const partner = addUnnumbered(state, main.sale, bidderId)
  for (const member of [main, partner]) main.sale.setLink(member, { main: main.place })
  state.changes.touch(main)
  state.books.getAny(main.sale.id).append(context, billShared, { bidderId, payerId: main.bidderId })
  return partner
}

function regroupLots(
  context: ApplyContext,
  members: readonly Paddle[],
  command: LinkPaddles | UnlinkPaddle,
): void {
  const ids = members.map(({ bidderId }) => bidderId)
  for (const lot of listOpenLots(members))
    if (!isPastClose(lot, context.atMs)) regroupBids(context, lot, ids, command)
  followNumbers(context, members)
}

/** Gives the record that stays whatever the other one had been granted, or had agreed to. */
function absorb({ state }: ApplyContext, from: Paddle, into: Paddle): void {
  const { main, sale } = into
  if (main.status === 'waiting' || from.main.status === 'blocked') main.status = from.main.status
  main.limit ??= from.main.limit
  into.isTaxExempt ??= from.isTaxExempt
  into.hasAsked ??= from.hasAsked
  into.accepted ??= from.accepted
  const card = state.cardPayers.cardOf(sale.id, from.bidderId)
  if (card !== undefined && state.cardPayers.cardOf(sale.id, into.bidderId) === undefined) {
    state.cardPayers.set(sale.id, into.bidderId, { card })
    state.cardPayers.set(sale.id, from.bidderId, { card: undefined })
  }
  if (disclosureOf(from) === 'contact') join(state, into)
  for (const one of from.party)
    if (one === from || one.link?.sameAs === from.place)
      sale.setLink(one, { main: one.main.place, sameAs: into.place })
}

/** The paddle that is billed after a link. A record that is merged away cannot go on holding its party's number and bill. */
export const chooseMain = (from: Paddle, into: Paddle, isMerge: boolean): Paddle =>
  isMerge && into.main === from ? into : into.main

function unite(context: ApplyContext, book: Book, from: Paddle, into: Paddle, command: LinkPaddles): void {
  const members = [...new Set([...into.party, ...from.party])]
  const { main: old, sale } = from
  const main = chooseMain(from, into, command.isMerge === true)
  if (command.isMerge && old !== into.main) {
    tellRegainedWins(context, book, from.bidderId, into.bidderId)
    tellRegainedWins(context, book, into.bidderId, from.bidderId)
  }
  if (command.isMerge) absorb(context, from, into)
  else if (from.ownNumber === 0) join(context.state, from)
  if (main !== into.main) Object.assign(main, { status: old.status, limit: old.limit })
  if (command.keepsNumber || main.ownNumber === 0 || main !== into.main) sale.swapNumbers(main, old)
  gather(context, book, main, members)
  regroupLots(context, members, command)
  tellParty(context, 'PADDLE_SHARED', members)
  publishStaffAct(
    context,
    { ...command, type: command.isMerge ? 'merge_paddles' : command.type },
    `${sale.id}/${main.number}`,
  )
}

function joinBills(
  context: ApplyContext,
  book: Book,
  from: Paddle,
  into: Paddle,
  command: LinkPaddles,
): Reply {
  const { state } = context
  const { isMerge, subject: by, reason = isMerge ? 'Registered twice' : 'Moved to a shared bill' } = command
  const { main, party } = into
  const movesMoney = isMerge === true && into === main
  const moved = party
    .slice(1)
    .flatMap((one) =>
      listCharges(book, one.bidderId).filter((charge) =>
        movesWithLink(book, charge, movesMoney && one === from),
      ),
    )
  // The payer's own unpaid invoice is credited too, so that the next one has everything.
  const own =
    moved.length === 0
      ? []
      : listCharges(book, main.bidderId).filter((one) => isInvoiced(book, one) && !isSettling(book, one))
  const reply = moveCharges(context, book, [...own, ...moved], main, { by, reason })
  if (!movesMoney) return reply
  if (refuseDepositMove(state, from, into) === undefined)
    moveDeposit(context, from, into, () => `merge-${state.books.newId(book, 'd').slice(book.id.length + 1)}`)
  mergeAccounts(context, book, { payerId: from.bidderId, intoId: into.bidderId, by })
  return reply
}

const linkPaddlesCommand = declareBookCommand('link_paddles', 544, {
  bidderId: id<SubjectId>(),
  intoId: id<SubjectId>(),
  /** The two ids are one person. That is final, and payments and deposits move too. */
  isMerge: optional(mark),
  /** The party takes the number of `bidderId`, and not that of `intoId`. */
  keepsNumber: optional(mark),
  reason: optional(text(2_000)),
}).inBook(withStaffBook, {
  run(context, book, command) {
    const { state } = context
    const { bidderId, intoId, isMerge } = command
    const { sale } = book
    if (sale === undefined) return refuse('sale_not_found')
    if (bidderId === intoId || isUnnamedId(bidderId) || isUnnamedId(intoId)) return refuseField('into')
    const known = sale.paddleOf(bidderId)
    const kept = sale.paddleOf(intoId)?.person
    if (isMerge && (known === undefined || known === kept)) return unchanged
    if (sale.sellerId === intoId) return refuse('own_auction')
    const isDone = kept !== undefined && (isMerge ? known?.person === kept : known?.main === kept.main)
    if (!isMerge && !isDone) {
      const refusal = kept === undefined ? refuse('not_admitted') : refuseLink(state, bidderId, known, kept)
      if (refusal !== undefined) return refusal
    }
    if (isFull(state, sale) && !(known && kept)) return refuse('limit_exceeded')
    const from = (isDone ? known : known?.person) ?? addUnnumbered(state, sale, bidderId)
    const into = kept ?? addUnnumbered(state, sale, intoId)
    if (!isDone) unite(context, book, from, into, command)
    return joinBills(context, book, from, into, command)
  },
})

/** A merge moves no money while a partner holds the bill. Once the person has their own, it must cover all their invoices. */
function poolMergedAccounts(context: ApplyContext, book: Book, paddle: Paddle, by: SubjectId): void {
  if (!context.state.group.has('one_answer')) return
  for (const { bidderId: payerId } of paddle.party.filter((one) => one !== paddle))
    poolAccounts(context, book, { payerId, intoId: paddle.bidderId, by })
}

const unlinkPaddleCommand = declareBookCommand('unlink_paddle', 545, {
  bidderId: id<SubjectId>(),
  reason: optional(text(2_000)),
}).inBook(withStaffBook, {
  run(context, book, command) {
    const { state } = context
    const { reason = 'The shared bill was split', subject: by } = command
    const paddle = book.paddleOf(command.bidderId)?.person
    if (paddle === undefined) return refuse('not_admitted')
    const { main, party, sale } = paddle
    const leaving = party.filter(({ person }) => person === paddle)
    if (main !== paddle) {
      // A person who had a paddle before keeps the staff's decision on it.
      if (paddle.ownNumber === 0) Object.assign(paddle, { status: main.status, limit: main.limit })
      if (main.status === 'blocked') paddle.status = 'blocked'
      gather(context, book, paddle, leaving)
      sale.setLink(paddle, { main: paddle.place, left: main.place })
      if (paddle.ownNumber === 0) sale.renumber(paddle, takeNextNumber(state, sale))
      poolMergedAccounts(context, book, paddle, by)
      regroupLots(context, party, command)
      tellParty(context, 'PADDLE_UNSHARED', party)
      publishStaffAct(context, command, `${sale.id}/${paddle.number}`)
    } else if (leaving.length < party.length) return refuseField('main')
    const payer = sale.paddles[(paddle.link?.left ?? 0) - 1]
    if (payer === undefined) return unchanged
    const ids = leaving.map(({ bidderId }) => bidderId)
    const listOwn = () =>
      listCharges(book, payer.bidderId).filter(
        (one) => !isSettling(book, one) && comesFrom(state, book, one, ids),
      )
    const reply = moveCharges(context, book, listOwn(), paddle, { by, reason })
    if (listOwn().length === 0) sale.setLink(paddle, { main: paddle.place })
    state.changes.touch(paddle)
    return reply
  },
})

export const linkPaddleCommands = [linkPaddlesCommand, unlinkPaddleCommand] as const
