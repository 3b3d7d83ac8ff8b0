import { describe, expect, it, vi } from 'vitest'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { PrivateEventFrame } from '../../../protocol/socket/server-frames.ts'
import { ClientError, type SealedBids } from '../../core/index.ts'
import { revealElsewhere } from './reveal-elsewhere.ts'

const auctionId = 'a1' as AuctionId
const due: PrivateEventFrame = {
  type: 'reveal_due',
  auctionId,
  seq: 2,
  epoch: 1,
  serverTime: 5,
  closesAt: 60_000,
}

function page(outcome: Awaited<ReturnType<SealedBids['reveal']>> | Error, has = true, shown = false) {
  let hear: (frame: PrivateEventFrame) => void = () => undefined
  const said: string[] = []
  const reveal = vi.fn(async () => {
    if (outcome instanceof Error) throw outcome
    return outcome
  })
  revealElsewhere({
    session: {
      on(_name: string, listener: never) {
        hear = listener
        return () => undefined
      },
    } as never,
    sealedBids: { hasBid: () => has, reveal },
    isShown: () => shown,
    say: (text, tone) => void said.push(`${tone}: ${text}`),
  })
  return { hear: (frame: PrivateEventFrame) => hear(frame), reveal, said }
}

describe('COMMIT10: while a bidder looks at another page', () => {
  it('its hidden bid is revealed when the house says that it is time', async () => {
    const { hear, reveal, said } = page({ type: 'bid_accepted' } as never)
    hear({ ...due, type: 'outbid', price: 5, you: { status: 'outbid' } })
    expect(reveal).not.toHaveBeenCalled()
    hear(due)
    await vi.waitFor(() => expect(said).toEqual([expect.stringContaining('good: ')]), 60_000)
    expect(reveal).toHaveBeenCalledExactlyOnceWith(auctionId)
  })

  it('it hears what is left to do where that fails, or the bid was made elsewhere', async () => {
    for (const one of [page(new Error('away')), page({ type: 'not_kept' })]) {
      one.hear(due)
      await vi.waitFor(() => expect(one.said).toEqual([expect.stringContaining('bad: ')]), 60_000)
    }
    const other = page({ type: 'nothing_hidden' }, false)
    other.hear(due)
    expect(other.said).toEqual([expect.stringContaining('from the browser you used to place it')])
    expect(other.reveal).not.toHaveBeenCalled()
  })

  it('a reveal without a response is not called hidden, because it may have arrived', async () => {
    const { hear, reveal, said } = page(new ClientError('outcome_unknown', 'no response'))
    hear(due)
    await vi.waitFor(() => expect(reveal.mock.settledResults).toMatchObject([{ type: 'rejected' }]))
    await new Promise((resolve) => setTimeout(resolve))
    expect(said).toEqual([])
  })

  it('the page of the auction is left to itself', () => {
    const { hear, reveal, said } = page({ type: 'bid_accepted' } as never, true, true)
    hear(due)
    expect([reveal.mock.calls.length, said.length]).toEqual([0, 0])
  })
})
