import { expect, it } from 'vitest'
import { emptyLot, isOwnAlias, type LotAction, lotReducer } from '../auction/lot-model.ts'

const state = { ...emptyLot, alias: 'new', you: { status: 'winning', maxBid: 120 } } as const

it('recognises own bids under an earlier paddle number', () => {
  const bids: unknown = [
    { seq: 1, bidder: 'old', you: { amount: 80 } },
    { seq: 2, bidder: 'rival' },
  ]
  const next = lotReducer(state, { type: 'history', bids } as LotAction)
  expect(['old', 'new', 'rival'].map((name) => isOwnAlias(next, name, 2))).toEqual([true, true, false])
})

it.each([
  ['open', 'outbid', ['snapshot', 'history']],
  ['open', 'outbid', ['history', 'snapshot']],
  ['sold', 'lost', ['snapshot', 'history']],
] as const)(
  'does not take a rival with the reader’s former number for the reader: %s, %s, %s',
  (status, own, order) => {
    const name = 'paddle-1'
    const actions = {
      snapshot: {
        type: 'snapshot',
        auction: {
          seq: 2,
          epoch: 1,
          status,
          highBidder: name,
          winner: name,
          you: { status: own, maxBid: 60 },
        },
      },
      history: {
        type: 'history',
        bids: [
          { seq: 1, bidder: name, highBidder: name, you: { amount: 60 } },
          { seq: 2, bidder: name, highBidder: name },
        ],
      },
    }
    const next = order.reduce((lot, step) => lotReducer(lot, actions[step] as unknown as LotAction), emptyLot)
    expect(next.you.status).toBe(own)
    expect(next.alias).toBeUndefined()
    expect([1, 2].map((seq) => isOwnAlias(next, name, seq))).toEqual([true, false])
  },
)
