import { describe, expect, it } from 'vitest'
import type { RequestId, SubjectId } from '../../../../protocol/ids.ts'
import type { Command } from '../../core/domain.ts'
import { Sale } from '../../testing/sale.ts'

const traceOf = (digit: string): string => `00-${digit.repeat(32)}-${digit.repeat(16)}-01`
const mark = (digit: string): Command => ({ type: 'mark_trace', trace: traceOf(digit) })

function sale(): Sale {
  const one = new Sale()
  one.enlist()
  for (const buyer of ['ann', 'bob']) one.buyer(buyer, [], 'https://shop.example/hook')
  one.auction()
  return one
}

const bid = (subject: string, amount: number, requestId: string): Command => ({
  type: 'place_bid',
  kind: 'exact',
  amount,
  auctionId: 'a1' as never,
  subject: subject as SubjectId,
  requestId: requestId as RequestId,
})

const tracesIn = ({ state }: Sale): readonly (readonly unknown[])[] =>
  state.outbox.page('s1' as never, 0, 100).map(({ kind, recipient, trace }) => [kind, recipient, trace])

describe('traces', () => {
  it('TRACE3: what a command puts into the outbox has the context that stands before it, and nothing else has', () => {
    const one = sale()
    const { replies, traces } = one.apply(mark('1'), bid('ann', 500, 'r1'), bid('bob', 900, 'r2'), mark('2'))
    expect(replies.map(({ ok }) => ok)).toEqual([true, true, true, true])
    expect(traces).toEqual([traceOf('1'), traceOf('2')])
    expect(tracesIn(one).slice(1)).toEqual([
      ['NEW_BID', 'ann', traceOf('1')],
      ['NEW_BID', 'bob', undefined],
      ['OUTBID', 'ann', undefined],
    ])
    one.accept('ann', 2_000)
    expect(tracesIn(one).filter((entry) => entry[2] !== undefined)).toEqual([])
    one.apply(mark('3'), mark('4'), bid('bob', 5_000, 'r3'))
    const kept = tracesIn(one)
    expect(kept.slice(-2)).toEqual([
      ['NEW_BID', 'bob', traceOf('4')],
      ['OUTBID', 'ann', traceOf('4')],
    ])
    one.group.restart()
    expect(tracesIn(one)).toEqual(kept)
  })
})
