/** The catalogues of codes against each other, and against the state machine's. */
import { describe, expect, it } from 'vitest'
import { rejectionCodes } from '../../state-cluster/machine/index.ts'
import { isRejectionCode, rejections, statusOfRejection } from '../rejection-codes.ts'
import { meaningOfClose } from '../socket/close-codes.ts'
import { problem, problems } from './problems.ts'

describe('WIRE13 codes', () => {
  it('rejections are exactly those of the machine', () => {
    expect(Object.keys(rejections).sort()).toEqual([...rejectionCodes].sort())
  })

  it('every rejection is a problem with the same status and words', () => {
    for (const [code, meaning] of Object.entries(rejections)) {
      expect(isRejectionCode(code)).toBe(true)
      expect(problems[code as keyof typeof rejections]).toBe(meaning)
    }
    expect(isRejectionCode('toString')).toBe(false)
  })

  it('a bid below the asking bid lost (409), below the opening bid broke a rule (422)', () => {
    expect(statusOfRejection('bid_too_low', 3)).toBe(409)
    expect(statusOfRejection('bid_too_low', 0)).toBe(422)
    expect(statusOfRejection('auction_closed', 0)).toBe(423)
  })

  it('a problem carries its code, status, title and facts', () => {
    expect(problem('bid_too_low', { status: 422, askingBid: 1200 })).toEqual({
      type: '/problems/bid_too_low',
      title: 'The bid is below the asking bid',
      status: 422,
      code: 'bid_too_low',
      askingBid: 1200,
    })
  })

  it('close codes of the house have their own meaning; others mean a lost connection', () => {
    expect(meaningOfClose(4401)).toMatchObject({ reason: 'token', retry: 'never' })
    expect(meaningOfClose(1006)).toMatchObject({ reason: 'connection_lost', retry: 'soon' })
  })
})
