/**
 * swap_paddles: two guests exchange their numbers, and the chosen entries of staff go to the other guest.
 *
 * Replies: purchases_changed · sale_not_found · not_admitted (`paddle`) · terms_invalid (`withPaddle`) · state_changed (`entry`, `bid`) ·
 * the refusals of a buyer · over_limit. Events: those of a corrected purchase, a replaced pledge and a retracted and a placed bid, and
 * an audit event for each paddle. Outbox entries: PADDLE_SWAPPED, and those of the corrections.
 *
 * Invariant: a refusal changes nothing, and the same swap again is the way back. Source: docs/internals/spec.md GUEST9.
 */
import { count, list, text } from '../../../../lib/wire/codec.ts'
import { addCapped } from '../../../../protocol/money.ts'
import { purchasesPerStep } from '../../../../protocol/office/billing/resale-terms.ts'
import type { ApplyContext, DomainState, Rejected } from '../../core/domain.ts'
import { refuseState } from '../../core/refuse.ts'
import {
  type HandOver,
  handOverLead,
  planHandOver,
} from '../../engine/auctions/corrections/hand-over-lead.ts'
import { refuseStranger } from '../../engine/auctions/sales/bidder-checks.ts'
import { followNumbers } from '../../engine/auctions/sales/live/leader-name.ts'
import { startCounting } from '../../engine/auctions/sales/paddles.ts'
import type { Paddle } from '../../engine/auctions/sales/sales.ts'
import { publishStaffAct } from '../../engine/house/acts.ts'
import type { Book } from '../billing/book.ts'
import { declareBookCommand, withStaffBook } from '../billing/book-commands.ts'
import { cancelLine, writeLine } from '../billing/giving/lines.ts'
import { asOneCorrection } from '../billing/invoices/cancel.ts'
import { applyChanges } from '../billing/resale/corrections.ts'
import { refuseBuyer, refuseField, refuseOverLimit } from '../billing/resale/purchase-checks.ts'
import { tellParty } from './notices.ts'
import { listStaffEntries, type StaffEntry } from './staff-entries.ts'

export const swappedNumbers = { paddle: count, withPaddle: count }

/** A number that a linked person has put aside is on no printed paddle, so it is not found. */
export function findSwapped(
  book: Book | undefined,
  { paddle, withPaddle }: Readonly<Record<keyof typeof swappedNumbers, number>>,
): readonly [Paddle, Paddle] | undefined {
  const [one, other] = [paddle, withPaddle].map((number) => book?.sale?.paddleNumbered(number)?.main)
  return one?.number === paddle && other?.number === withPaddle ? [one, other] : undefined
}

function refuseReceiver(state: DomainState, book: Book, entry: StaffEntry): Rejected | undefined {
  const { bidderId } = entry.to
  if (entry.kind === 'bid') return refuseStranger(state, entry.auction, bidderId)
  const auction = entry.kind === 'purchase' ? state.auctions.get(entry.purchase.auctionId) : undefined
  return refuseBuyer(state, book, auction, bidderId)
}

/** Limits count hammer prices. */
function sumPrices(entries: readonly StaffEntry[], to: (paddle: Paddle) => boolean): number {
  return entries
    .filter((entry) => entry.kind !== 'pledge' && to(entry.to))
    .map((entry) => (entry.kind === 'purchase' ? entry.purchase.price : entry.amount))
    .reduce(addCapped, 0)
}

function refuseLimit(book: Book, paddle: Paddle, entries: readonly StaffEntry[]): Rejected | undefined {
  const more = sumPrices(entries, (to) => to === paddle) - sumPrices(entries, (to) => to !== paddle)
  return more > 0 ? refuseOverLimit(book, paddle.bidderId, more, 'staff') : undefined
}

function planHandOvers(context: ApplyContext, entries: readonly StaffEntry[]): HandOver[] | undefined {
  const plans = entries.flatMap((entry) =>
    entry.kind === 'bid' ? [planHandOver(context, entry.auction, entry.to.bidderId)] : [],
  )
  return plans.every((plan) => plan !== undefined) ? plans : undefined
}

export const swapPaddlesCommand = declareBookCommand('swap_paddles', 546, {
  ...swappedNumbers,
  /** The ids of the staff's entries that go to the other guest. */
  move: list(text(), purchasesPerStep),
}).inBook(withStaffBook, {
  run(context, book, command) {
    const { atMs, state } = context
    const { move, subject: by } = command
    const pair = findSwapped(book, command)
    if (pair === undefined) return { ok: false, code: 'not_admitted', field: 'paddle' }
    const [one, other] = pair
    if (one === other) return refuseField('withPaddle')
    const entries = listStaffEntries(state, book, pair, atMs).filter(
      ({ id, obstacle }) => obstacle === undefined && move.includes(id),
    )
    if (entries.length < new Set(move).size) return refuseState('entry')
    const refusal = [
      ...entries.map((entry) => refuseReceiver(state, book, entry)),
      ...pair.map((paddle) => refuseLimit(book, paddle, entries)),
    ].find((found) => found !== undefined)
    if (refusal !== undefined) return refusal
    const handOvers = planHandOvers(context, entries)
    if (handOvers === undefined) return refuseState('bid')

    const { sale } = one
    startCounting(state, sale)
    sale.swapNumbers(one, other)
    for (const paddle of pair) {
      state.changes.touch(paddle)
      publishStaffAct(context, command, `${sale.id}/${paddle.number}`)
      tellParty(context, 'PADDLE_SWAPPED', paddle.party)
    }
    for (const handOver of handOvers) handOverLead(context, handOver, command)
    followNumbers(context, pair)
    const why = { by, reason: 'Two paddles were mixed up' }
    const changes = entries.flatMap((entry) => {
      if (entry.kind !== 'purchase') return []
      const { charges, purchase: old, to } = entry
      return [{ old, bidderId: to.bidderId, price: old.price, charges }]
    })
    return asOneCorrection(context, book, () => {
      for (const entry of entries) {
        if (entry.kind !== 'pledge') continue
        cancelLine(context, book, entry.line, why)
        writeLine(context, book, entry.to, { ...entry.line, replaces: entry.id })
      }
      return applyChanges(context, book, changes, why)
    })
  },
})
