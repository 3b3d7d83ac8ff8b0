/**
 * Checks the invariants of sales, for the simulator and tests. It is read-only and costs O(sales × lots).
 *
 * Spending limits are not checked here, because a limit may be lowered below what a bidder owes. Instead,
 * fuzz.test.ts and the simulator check every increase in exposure.
 *
 * Source: docs/internals/spec.md PADDLE3; docs/internals/design.md "What must never happen".
 */
import { addCapped } from '../../../../../protocol/money.ts'
import type { DomainState } from '../../../core/domain.ts'
import { claimOn } from './bidder-checks.ts'
import type { Sale } from './sales.ts'

export function violationsOfSales(state: DomainState): string[] {
  const { limits, sales } = state
  const all = sales.after(undefined, sales.size)
  const violations = all.flatMap((sale) => violationsOf(state, sale))
  const rows = all.reduce(
    (sum, { deposits, lots, paddles }) => sum + deposits.length + lots.size + paddles.length,
    0,
  )
  if (rows !== sales.rowCount) violations.push('lots, paddles and deposits do not add up')
  if (sales.size > limits.salesMax || rows > limits.saleRowsMax) violations.push('too many sales')
  const { blockedCount } = sales
  if (sales.blockedAfter(undefined, blockedCount + 1).length !== blockedCount)
    violations.push('blocked bidders are in their list')
  if (blockedCount > limits.blockedBiddersMax) violations.push('too many blocked bidders')
  return violations
}

function violationsOf({ auctions }: DomainState, sale: Sale): string[] {
  const violations: string[] = []
  const say = (violation: string): void => {
    violations.push(`sale ${sale.id}: ${violation}`)
  }
  const open = sale.lotsAfter(undefined, sale.lots.size).flatMap((id) => {
    const auction = auctions.inMemory(id)
    return auction === undefined || auction.hasEnded ? [] : [auction]
  })
  for (const auction of open)
    if (auction.lot === undefined) say(`${auction.id} does not know that it is a lot`)
  sale.paddles.forEach((paddle, at) => {
    if (paddle.place !== at + 1) say('paddles are in order')
    if (sale.paddleNumbered(paddle.number) !== paddle.main) say('a paddle is found by its number')
    if (sale.paddleOf(paddle.bidderId) !== paddle) say('a paddle is found by its bidder')
    const bidsOn = open.filter((auction) => auction.bidderOf(paddle.bidderId) !== undefined)
    const { claimed, claims } = paddle
    const isKnown = bidsOn.every((auction) => claims.get(auction) === claimOn(auction, paddle.bidderId))
    if (bidsOn.length !== claims.size || !isKnown) say(`paddle ${paddle.number} has other open lots`)
    if ([...claims.values()].reduce(addCapped, 0) !== claimed)
      say(`what paddle ${paddle.number} may owe does not add up`)
    const paid = sale.deposits.filter((one) => one.paddle === paddle)
    const sum = paid.reduce((so, { amount, kind }) => so + (kind === 'received' ? amount : -amount), 0)
    if (sum !== paddle.deposit || sum < 0) say(`the deposits of paddle ${paddle.number} do not add up`)
  })
  return violations
}
