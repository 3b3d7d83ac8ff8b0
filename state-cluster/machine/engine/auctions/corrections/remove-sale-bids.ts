/**
 * remove_sale_bids: removes one person's bids from every lot of a sale that has not ended.
 *
 * Replies: done · sale_not_found · not_the_seller · not_admitted (no paddle) · limit_exceeded. Events and outbox
 * entries: those of remove_bids for each lot, and an audit event. The command does the first step, and each later log
 * entry does another.
 *
 * Source: docs/internals/spec.md UNDO5.
 */
import {
  count,
  flag,
  id,
  list,
  optional,
  type Plain,
  record,
  text,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { Stored } from '../../../core/changes.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import { reason } from '../../house/acts.ts'
import { publishSaleAct } from '../sales/sale-acts.ts'
import { isLedBy } from '../sales/sales.ts'
import { declareStaffCommand } from '../sales/staff-command.ts'
import { removeBidsOf } from './remove-bids.ts'

export const removalsKind = 126
const lotsPerStep = 100
const eventsPerStep = 5_000
const removalsMax = 100

const removal = record('removal of bids', {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  bidderId: id<SubjectId>(),
  reason: optional(text()),
  /** The ordinal of the last auction that is done. */
  after: count,
})
type Removal = ValueOf<typeof removal>
const row = record('removals of bids', { waiting: list(removal) })

/** The removals that have lots left, oldest first. */
export class Removals extends Stored {
  waiting: readonly Removal[] = []

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return removalsKind
  }

  rowKey(): string {
    return 'removals'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this)
  }

  load(value: readonly unknown[]): void {
    this.waiting = row.decode(value).waiting
  }
}

export const removeSaleBidsCommand = declareStaffCommand('remove_sale_bids', 401, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  bidderId: id<SubjectId>(),
  ...resent,
  reason,
}).as({
  identity: ['saleId', 'bidderId'],
  run(context, command) {
    const { bidRemovals, changes, sales } = context.state
    const sale = sales.get(command.saleId)
    if (sale === undefined) return refuse('sale_not_found')
    if (!command.operator && !isLedBy(sale, command.subject)) return refuse('not_the_seller')
    const paddle = sale.paddleOf(command.bidderId)
    if (paddle === undefined) return refuse('not_admitted')
    if (bidRemovals.waiting.length >= removalsMax) return refuse('limit_exceeded')
    publishSaleAct(context, command.type, command, `${sale.id}/${paddle.number}`)
    bidRemovals.waiting = [...bidRemovals.waiting, ...runStep(context, { ...command, after: 0 })]
    changes.touch(bidRemovals)
    return { ok: true, type: 'done' }
  },
})

export function continueRemovals(context: ApplyContext): void {
  const { bidRemovals, changes } = context.state
  for (const work of bidRemovals.waiting) {
    const rest = context.runJob({ name: 'remove_sale_bids', scopeId: work.saleId }, () =>
      runStep(context, work),
    )
    if (rest === undefined) continue
    bidRemovals.waiting = bidRemovals.waiting.flatMap((one) => (one === work ? rest : [one]))
    changes.touch(bidRemovals)
    return
  }
}

/** Returns the rest of the removal, if there is any. */
function runStep(context: ApplyContext, work: Removal): Removal[] {
  const { auctions, sales } = context.state
  let events = 0
  const party = sales.get(work.saleId)?.paddleOf(work.bidderId)?.party ?? [work]
  const ordinals = party.flatMap(({ bidderId }) => auctions.byBidder.after(bidderId, work.after, lotsPerStep))
  for (const [done, after] of [...new Set(ordinals)].sort((x, y) => x - y).entries()) {
    const auction = auctions.at(after)
    if (auction !== undefined && sales.ofLot(auction)?.id === work.saleId) {
      const { seq } = auction
      removeBidsOf(context, auction, work.bidderId)
      // An audit event on a lot with only a hidden bid would reveal that bid.
      if (auction.seq > seq) publishSaleAct(context, 'remove_bids', work, auction.id)
      events += seq
    }
    if (events >= eventsPerStep || done + 1 === lotsPerStep) return [{ ...work, after }]
  }
  return []
}
