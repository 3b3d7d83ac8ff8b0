/**
 * The one preview of acts on a person: everything that the person has in a sale, and where the act takes each item.
 *
 * Each act's rule asks the same functions as its command. Source: docs/internals/spec.md GUEST12.
 */
import {
  id,
  integer,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { purchasesPerStep } from '../../../../protocol/office/billing/resale-terms.ts'
import type { DomainState } from '../../core/domain.ts'
import { listWholeSaleKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import type { Paddle } from '../../engine/auctions/sales/sales.ts'
import type { Book } from '../billing/book.ts'
import { refuseDepositMove } from '../billing/deposits/record-deposit.ts'
import { bookId, ofBook } from '../billing/ids.ts'
import { settlementMethod } from '../billing/invoices/events.ts'
import { type Holding, listHoldings } from './holdings.ts'
import { chooseMain } from './link-paddles.ts'
import { comesFrom, isInvoiced, isSettling, movesWithLink } from './move-charges.ts'
import { listStaffEntries } from './staff-entries.ts'

const personId = id<SubjectId>()
const signed = integer(Number.MIN_SAFE_INTEGER)

/** The fields mean the same as in protocol/office/billing/previews.ts. */
const previewItem = message('item of a preview', {
  kind: word({ bid: 1, purchase: 2, donation: 3, order: 4, charge: 5, payment: 6, deposit: 7, card: 8 }),
  bidderId: personId,
  id: optional(text()),
  title: optional(text()),
  lot: optional(text()),
  amount: optional(signed),
  method: optional(settlementMethod),
  isCollected: optional(mark),
  isWaiting: optional(mark),
  toId: optional(personId),
  newAmount: optional(signed),
  isRemovable: optional(mark),
})
type PreviewItem = ValueOf<typeof previewItem>

/** Empty for an item that stays. */
type Fate = Pick<PreviewItem, 'toId' | 'newAmount' | 'isRemovable'>

interface Rule {
  readonly members: readonly Paddle[]
  decide(holding: Holding, member: Paddle): Fate
}

interface Scene {
  readonly state: DomainState
  readonly book: Book
  readonly from: Paddle
  readonly into: Paddle
  readonly move: readonly string[]
}

const moveIf = (moves: boolean, to: Paddle): Fate => (moves ? { toId: to.bidderId } : {})

/** A block moves nothing. Staff may then remove the person's own bids and unpaid pledges. */
function ruleOfBlock({ book, from, state }: Scene): Rule {
  const ownIds = from.party.filter(({ person }) => person === from).map(({ bidderId }) => bidderId)
  return {
    members: from.party,
    decide({ charge, isWaiting, kind }, member) {
      const isUnpaidPledge =
        (kind === 'donation' || kind === 'order') &&
        charge !== undefined &&
        !isSettling(book, charge) &&
        comesFrom(state, book, charge, ownIds)
      const isOwnOffer = (kind === 'bid' || isWaiting === true) && member.person === from
      return isUnpaidPledge || isOwnOffer ? { isRemovable: true } : {}
    },
  }
}

function ruleOfSwap({ book, from, into, move, state }: Scene): Rule {
  const moving = listStaffEntries(state, book, [from.main, into.main], state.group.lastAtMs).filter(
    (entry) => entry.obstacle === undefined && move.includes(entry.id),
  )
  return {
    members: [...from.party, ...into.party],
    decide({ amount, id }) {
      // An outbid guest has a bid on the same lot, but no amount.
      const entry = moving.find((one) => (one.kind === 'bid' ? one.auction.id : one.id) === id)
      if (entry === undefined || amount === undefined) return {}
      return { toId: entry.to.bidderId, ...(entry.amount !== amount && { newAmount: entry.amount }) }
    },
  }
}

function ruleOfLink({ book, from, into, state }: Scene, isMerge: boolean): Rule {
  const main = chooseMain(from, into, isMerge)
  return {
    members: from.party.filter((member) => member !== main || member === from),
    decide({ charge, isWaiting, kind }, member) {
      // The person holds the shared bill already, and keeps everything on it.
      if (member === main) return {}
      const isMerged = isMerge && member === from
      const movesMoney = isMerged && into === main
      if (charge !== undefined) return moveIf(movesWithLink(book, charge, movesMoney), main)
      if (kind === 'payment') return moveIf(movesMoney, into)
      if (kind === 'deposit')
        return moveIf(movesMoney && refuseDepositMove(state, from, into) === undefined, into)
      if (kind === 'card')
        return moveIf(isMerged && state.cardPayers.cardOf(into.sale.id, into.bidderId) === undefined, into)
      return moveIf(kind === 'bid' || isWaiting === true, main)
    },
  }
}

/** `merge_paddles` leaves bids, the card, and extra lines that are invoiced. */
function ruleOfPurchaseMove({ book, from, into }: Scene): Rule {
  return {
    members: [from.main],
    decide({ charge, kind }) {
      if (charge === undefined) return moveIf(kind === 'payment' || kind === 'deposit', into.main)
      return moveIf(kind !== 'charge' || !isInvoiced(book, charge), into.main)
    },
  }
}

const rules = {
  block: ruleOfBlock,
  undo_check_in: ({ from }: Scene): Rule => ({ members: from.party, decide: () => ({}) }),
  swap: ruleOfSwap,
  link: (scene: Scene): Rule => ruleOfLink(scene, false),
  merge: (scene: Scene): Rule => ruleOfLink(scene, true),
  move_purchases: ruleOfPurchaseMove,
}

export const actPreview = readOfGroup({
  code: 549,
  args: record('preview of an act', {
    bookId,
    act: word({ block: 1, undo_check_in: 2, swap: 3, link: 4, merge: 5, move_purchases: 6 }),
    bidderId: personId,
    /** The other person of a swap, or the one who is joined. */
    withId: optional(personId),
    /** For a swap: the ids of the chosen entries. */
    move: optional(list(text(), purchasesPerStep)),
  }),
  answer: list(previewItem),
  scope: ofBook,
  dependsOn: ({ bookId }) => listWholeSaleKeys(bookId),
  run({ state }, { act, bidderId, bookId, move = [], withId = bidderId }) {
    const book = state.books.get(bookId)
    const from = book?.paddleOf(bidderId)?.person
    const into = book?.paddleOf(withId)?.person
    if (book === undefined || from === undefined || into === undefined) return []

    const { decide, members } = rules[act]({ state, book, from, into, move })
    return members.flatMap((member) =>
      listHoldings(state, book, member).map((holding): PreviewItem => {
        const { charge: _, ...shown } = holding
        return { ...shown, bidderId: member.person.bidderId, ...decide(holding, member) }
      }),
    )
  },
})
