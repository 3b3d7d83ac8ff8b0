import { describe, expect, it } from 'vitest'
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { view } from '../../core/testing/frames.ts'
import { acceptedWords, contextOf, readBid, rejectedWords, submitWords } from './bid-words.ts'

const auction = view({ askingBid: 1_000, currency: 'USD' })

describe('a typed bid', () => {
  it('passes from the asking bid on', () => {
    const context = { auction, you: { status: 'none' }, least: 1_000 } as const
    expect(readBid('10', context)).toEqual({ ok: true, amount: 1_000 })
    expect(readBid('9.99', context)).toEqual({ ok: false, fault: 'The asking bid is $10.00.' })
    expect(readBid('10.000', context)).toMatchObject({
      ok: false,
      fault: expect.stringContaining('10.000 can be read as 10000 USD'),
    })
    expect(readBid('ten', context)).toEqual({ ok: false, fault: 'Type an amount such as 10.' })
  })

  it('is above the own maximum while the reader has the high bid', () => {
    const context = { auction, you: { status: 'winning', maxBid: 2_000 }, least: 2_100 } as const
    expect(readBid('20.00', context)).toMatchObject({ ok: false })
    expect(readBid('20.01', context)).toEqual({ ok: true, amount: 2_001 })
  })

  it('BID14: is never an amount that the server would round, and the steps beside it are offered', () => {
    const ladder = { increments: [{ from: 0, step: 2_000 }], bidsOnLadder: true } as const
    const read = (typed: string, terms: Partial<AuctionView>, you: Standing = { status: 'none' }) =>
      readBid(typed, contextOf(view({ currency: 'USD', ...ladder, ...terms }), you))

    expect(read('250', { askingBid: 10_000 })).toEqual({
      ok: false,
      fault: 'Bids go in steps. Choose $240.00 or $260.00.',
      steps: [24_000, 26_000],
    })
    expect(read('240', { askingBid: 10_000 }).ok).toBe(true)
    expect(read('105', { askingBid: 10_500 }).ok).toBe(true)
    expect(read('110', { askingBid: 10_500 })).toMatchObject({ steps: [10_500, 12_000] })
    expect(read('250', { askingBid: 12_000 }, { status: 'winning', maxBid: 24_000 })).toMatchObject({
      steps: [26_000],
    })
    expect(read('250', { askingBid: 25_500, format: 'reverse' })).toMatchObject({ steps: [24_000, 25_500] })
  })

  it('may be below a maximum that was outbid', () => {
    const context = { auction, you: { status: 'outbid', maxBid: 2_000 }, least: 1_000 } as const
    expect(readBid('15', context)).toEqual({ ok: true, amount: 1_500 })
  })
})

describe('the words of the bid box', () => {
  it('COMMIT8: say that a hidden bid needs this browser after the close', () => {
    const hidden = view({ format: 'sealed', formatTerms: { revealForMs: 60_000 } })
    const you = { status: 'none', commitment: 'a'.repeat(64) } as const
    expect(submitWords(false, true, { status: 'none' }, hidden, 'max')).toBe('Place hidden bid')
    expect(submitWords(false, true, you, hidden, 'max')).toBe('Replace your hidden bid')
    expect(acceptedWords(you, you, hidden)).toContain('open in this browser when bidding closes')
    expect(acceptedWords({ status: 'none' }, you, hidden)).toBe('Your bid has been withdrawn.')
  })

  it('name a bid under way before a lost connection', () => {
    expect(submitWords(true, false, { status: 'none' }, auction, 'max')).toBe('Sending your bid…')
    expect(submitWords(false, false, { status: 'winning' }, auction, 'max')).toBe('Reconnecting…')
    expect(submitWords(false, true, { status: 'winning' }, auction, 'max')).toBe('Raise your maximum')
    expect(submitWords(false, true, { status: 'outbid' }, auction, 'max')).toBe('Place bid')
  })

  it('say that an exact bid of the leader moves the price', () => {
    const you = { status: 'winning' } as const
    expect(submitWords(false, true, you, auction, 'exact')).toBe('Raise the price to')
    expect(submitWords(false, true, you, { ...auction, format: 'reverse' }, 'exact')).toBe(
      'Lower the price to',
    )
  })

  it('report an accepted bid by the answer, with the maximum that is known now', () => {
    expect(acceptedWords({ status: 'outbid' }, { status: 'outbid' }, auction)).toContain('$10.00 or more')
    expect(acceptedWords({ status: 'winning' }, { status: 'winning', maxBid: 1_500 }, auction)).toBe(
      'You are in the lead with a maximum of $15.00.',
    )
  })

  it('RANK2: ask for less than the own bid where bidders see ranks', () => {
    const ranks = view({
      format: 'reverse',
      formatTerms: { visibility: 'rank' },
      askingBid: 1_000,
      currency: 'USD',
    })
    const you = { status: 'none', maxBid: 900 } as const
    const context = { auction: ranks, you, least: 850 }
    expect(readBid('8.51', context)).toEqual({ ok: false, fault: 'Your next bid must be $8.50 or less.' })
    expect(readBid('8.50', context)).toEqual({ ok: true, amount: 850 })
    expect(submitWords(false, true, you, ranks, 'max')).toBe('Lower your sealed bid')
    expect(acceptedWords(you, you, ranks)).toContain('only their own rank')
  })

  it('REVERSE1: say less and minimum where the price falls', () => {
    const reverse = { ...auction, format: 'reverse' }
    const context = { auction: reverse, you: { status: 'winning', maxBid: 900 }, least: 800 } as const
    expect(readBid('10.01', context)).toMatchObject({ ok: false, fault: 'The asking bid is $10.00.' })
    expect(readBid('9', context)).toMatchObject({ ok: false, fault: expect.stringContaining('minimum') })
    expect(readBid('8.99', context)).toEqual({ ok: true, amount: 899 })
    expect(submitWords(false, true, { status: 'winning' }, reverse, 'max')).toBe('Lower your minimum')
    expect(rejectedWords('bid_too_high', 1_200, reverse)).toContain('$12.00 or less')
  })

  it('name the asking bid only after a bid that was too low', () => {
    expect(rejectedWords('bid_too_low', 1_200, auction)).toContain('$12.00 or more')
    expect(rejectedWords('auction_closed', 1_200, auction)).not.toContain('$')
  })
})

describe('ABSENT1 a maximum on a lot that is not open yet', () => {
  it('is left, replaced, and kept from others', () => {
    const lot = view({ id: 'spring:1' as AuctionId, status: 'scheduled' })
    const left = { status: 'none', maxBid: 2_000 } as const
    expect(submitWords(false, true, { status: 'none' }, lot, 'max')).toBe('Leave a maximum bid')
    expect(submitWords(false, true, left, lot, 'max')).toBe('Change your maximum bid')
    expect(acceptedWords(left, left, lot)).toContain('when the lot opens')
    expect(submitWords(false, true, left, { ...lot, status: 'open' }, 'max')).toBe('Place bid')
  })
})
