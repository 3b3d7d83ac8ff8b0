import { describe, expect, it } from 'vitest'
import { problems } from '../../../protocol/http/problems.ts'
import { frameErrors } from '../../../protocol/socket/frame-errors.ts'
import { aliasInWords, bidsInWords, sentenceOf } from './words.ts'

describe('the codes of the house, in sentences', () => {
  it('has one for every code of a problem or a refused frame that a reader can meet', () => {
    for (const code of [...Object.keys(problems), ...Object.keys(frameErrors)])
      expect(sentenceOf(code)).not.toContain(`(${code})`)
  })

  it('says so when it does not know a code', () => {
    expect(sentenceOf('from_the_future')).toContain('(from_the_future)')
    expect(sentenceOf('toString')).toContain('toString')
  })

  it('counts bids and names aliases', () => {
    const one = { format: 'english', status: 'open' } as const
    const words = [0, 1, 2].map((bidCount) => bidsInWords({ ...one, bidCount }))
    expect(words).toEqual(['No bids yet', '1 bid', '2 bids'])
    expect(bidsInWords({ ...one, format: 'sealed', bidCount: 0 })).toBe('Bids are sealed')
    expect(bidsInWords({ format: 'vickrey', status: 'sold', bidCount: 2 })).toBe('2 bids')
    expect(bidsInWords({ ...one, status: 'passed', bidCount: 0 })).toBe('No bids')
    expect(aliasInWords('bidder-12')).toBe('Bidder 12')
    expect(aliasInWords('paddle-214')).toBe('Paddle 214')
    expect(aliasInWords('room')).toBe('Room bidder')
    expect(aliasInWords('somebody')).toBe('somebody')
  })
})
