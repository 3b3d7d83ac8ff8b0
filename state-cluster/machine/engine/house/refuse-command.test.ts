import { describe, expect, it } from 'vitest'
import type { AuctionId, RequestId, SubjectId } from '../../../../protocol/ids.ts'
import type { Command } from '../../core/domain.ts'
import { limits } from '../../core/limits.ts'
import { refusalOf, refusalOfNewer } from '../../proposal-rules.ts'
import { stateHash } from '../../state.ts'
import { Sale } from '../../testing/sale.ts'

const refused = { ok: false, code: 'terms_invalid' }
const differs = { ok: false, code: 'duplicate_request_differs' }

const bid = (amount: number, requestId = 'r1', ageMs?: number): Command => ({
  type: 'place_bid',
  subject: 'bob' as SubjectId,
  requestId: requestId as RequestId,
  auctionId: 'a1' as AuctionId,
  amount,
  kind: 'max',
  ...(ageMs !== undefined && { ageMs }),
})

function sale(): Sale {
  const one = new Sale()
  one.enlist()
  one.auction('a1', { durationMs: 3_600_000 })
  return one
}

describe('a command that its leader refuses', () => {
  it('REQUEST7, COMPAT8: does not count when a copy comes that every replica could apply', () => {
    const one = sale()
    expect(one.ask(refusalOf(bid(500)))).toEqual(refused)
    one.restart()
    expect(one.pass(limits.requestWindowMs).ask(bid(500, 'r1', 70))).toEqual(refused)
    expect(one.ask(refusalOf(bid(500, 'r1', 70))), 'it is refused once more').toEqual(refused)
    expect([bid(600), refusalOf(bid(600))].map((other) => one.ask(other))).toEqual([differs, differs])
    expect(one.view().bidCount).toBe(0)
    expect(one.ask(bid(500, 'r2'))).toMatchObject({ ok: true })
    expect(stateHash(one.state)).toBe(stateHash(one.restart().state))
  })

  it('COMPAT7: is refused whatever it holds, where its leader could not read that', () => {
    const one = sale()
    const newer = refusalOfNewer([9_999, 'bob', 'r1', 'a1', ['what']])
    for (const copy of [newer, newer, refusalOf(bid(500)), bid(500)]) expect(one.ask(copy)).toEqual(refused)
    const known = refusalOfNewer([9_999, 'bob', 'r2'])
    for (const copy of [refusalOf(bid(500, 'r2')), known, bid(500, 'r2')])
      expect(one.ask(copy)).toEqual(refused)
    expect(one.view().bidCount).toBe(0)
  })

  it('REQUEST2: is another request than one that was answered, if it has the same id', () => {
    const one = sale()
    const accepted = one.ask(bid(500))
    const low = one.ask(bid(1, 'r2'))
    expect([accepted.ok, low.ok]).toEqual([true, false])
    for (const requestId of ['r1', 'r2']) {
      expect(one.ask(refusalOfNewer([9_999, 'bob', requestId]))).toEqual(differs)
      expect(one.ask(refusalOf(bid(700, requestId)))).toEqual(differs)
    }
    expect([one.ask(bid(500)), one.ask(bid(1, 'r2'))]).toEqual([accepted, low])
  })

  it('COMPAT8: leaves nothing where it has no request id', () => {
    const one = sale()
    const before = one.state.refusals.size
    for (const command of [
      refusalOf({ type: 'remove_buyer', buyerId: 'bob' as SubjectId }),
      refusalOfNewer([9_999]),
      refusalOfNewer([9_999, 'm1', 7]),
      refusalOfNewer([9_999, 'm1', '']),
    ]) {
      expect(command).toEqual({ type: 'refuse_command' })
      expect(one.ask(command)).toEqual(refused)
    }
    expect(one.state.refusals.size).toBe(before)
  })
})
