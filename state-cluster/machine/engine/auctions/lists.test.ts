import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Sale } from '../../testing/sale.ts'
import { violationsOf } from '../../violations.ts'
import { closingPage } from './closing-page.ts'
import { ownPage } from './page.ts'

const durationsMs = [600_000, 60_000, 60_000, 120_000, 90_000]
const tags = [['art'], ['art', 'clock'], [], ['clock']]

/** Creates auctions whose closing order differs from their creation order. Some share a deadline, have ended or are paused. */
function groupOf(count: number, first = 0): Sale {
  const one = new Sale()
  one.enlist()
  for (let i = first; i < first + count; i++)
    one.auction(`a${i}`, { durationMs: durationsMs[i % 5] as number, tags: tags[i % 4] as string[] })
  for (let i = first; i < first + count; i += 7) one.manage('pause_auction', 'sam', `a${i}`)
  for (let i = first + 3; i < first + count; i += 7) one.manage('close_auction', 'sam', `a${i}`)
  return one
}

function closingIds(groups: readonly Sale[], limit: number, tag?: string): string[] {
  const ids: string[] = []
  let after: string | undefined
  for (let pages = 0; pages < 1_000; pages++) {
    const page = closingPage(
      groups.map(({ state }) => state),
      { limit, ...(tag !== undefined && { tag }), ...(after !== undefined && { after }) },
    )
    ids.push(...page.auctions.map(({ id }) => id))
    if (page.next === undefined) return ids
    expect(page.auctions).toHaveLength(limit)
    after = page.next
  }
  throw new Error('pages do not end')
}

describe('closingPage', () => {
  it('LIST1: open auctions of all groups by deadline, each once, in pages of any size, with a tag or without', async () => {
    const groups = [groupOf(60), groupOf(40, 100), groupOf(0)]
    const all = groups.flatMap((group, at) =>
      [...group.state.auctions.all()].map((auction) => ({ at, auction, view: group.view(auction.id) })),
    )
    const tag = fc.option(fc.constantFrom('art', 'clock', 'none'), { nil: undefined })
    await fc.assert(
      fc.property(tag, fc.integer({ min: 1, max: 120 }), (tag, limit) => {
        const expected = all
          .filter(({ view }) => view.status === 'open' && (tag === undefined || view.tags.includes(tag)))
          .sort(
            (one, other) =>
              one.view.closesAt - other.view.closesAt ||
              one.at - other.at ||
              one.auction.ordinal - other.auction.ordinal,
          )
        expect(closingIds(groups, limit, tag)).toEqual(expected.map(({ view }) => view.id))
      }),
    )
  })

  it('LIST1: follows extensions, pauses, ends and restarts; who pages on misses none that moved', () => {
    const one = new Sale()
    one.enlist()
    for (const id of ['a1', 'a2', 'a3'])
      one.auction(id, { softClose: { windowMs: 60_000, extensionMs: 90_000 } })
    const first = closingPage([one.state], { limit: 2 })
    expect(first.auctions.map(({ id }) => id)).toEqual(['a1', 'a2'])
    one.pass(1_000).accept('bob', 500, 'max', 'a1')
    expect(closingIds([one], 5)).toEqual(['a2', 'a3', 'a1'])
    const rest = closingPage([one.state], { limit: 5, after: first.next as string })
    expect(rest.auctions.map(({ id }) => id)).toEqual(['a3', 'a1'])
    one.manage('pause_auction', 'sam', 'a2')
    expect(closingIds([one], 5)).toEqual(['a3', 'a1'])
    one.extend(600_000, 'sam', 'a2')
    one.manage('resume_auction', 'sam', 'a2')
    expect(closingIds([one], 5)).toEqual(['a3', 'a1', 'a2'])
    one.restart()
    expect(closingIds([one], 5)).toEqual(['a3', 'a1', 'a2'])
    one.manage('close_auction', 'sam', 'a3')
    expect(closingIds([one], 5)).toEqual(['a1', 'a2'])
    expect(violationsOf(one.state)).toEqual([])
  })

  it('LIST1: many more with a tag than one page looks at are found page by page', () => {
    const one = new Sale()
    one.enlist()
    const count = 8_400
    for (let i = 0; i < count; i++) one.auction(`a${i}`, { tags: i < 8_300 ? ['art'] : ['art', 'clock'] })
    expect(closingIds([one], 1_000, 'clock')).toHaveLength(100)
    const ids: string[] = []
    let page = closingPage([one.state], { limit: 1_000, tag: 'art' })
    for (
      ;
      page.next !== undefined;
      page = closingPage([one.state], { limit: 1_000, tag: 'art', after: page.next })
    )
      ids.push(...page.auctions.map(({ id }) => id))
    ids.push(...page.auctions.map(({ id }) => id))
    expect(ids).toEqual(Array.from({ length: count }, (_, i) => `a${i}`))
  })

  it('LIST1: a text that is no cursor gives an empty page', () => {
    const one = groupOf(3)
    for (const after of ['x', '1', '1.2', '-1.0.0', '1.0.0.0'])
      expect(closingPage([one.state], { after, limit: 10 })).toEqual({ auctions: [] })
  })
})

describe('ownPage', () => {
  const own = (one: Sale, bidder: string, query: { after?: string; limit?: number } = {}) => {
    const page = ownPage(one.state, { bidderId: bidder as SubjectId, limit: 10, ...query })
    return { ids: page.auctions.map(({ auction, you }) => `${auction.id} ${you.status}`), next: page.next }
  }

  it('LIST2: where a bidder has a bid, with its standing, until the auction is over', () => {
    const one = new Sale()
    one.enlist()
    for (const id of ['a1', 'a2', 'a3']) one.auction(id)
    one.auction('a4', { format: 'sealed' })
    for (const id of ['a1', 'a2', 'a3', 'a4']) one.accept('bob', 500, 'max', id)
    one.accept('eve', 700, 'max', 'a2')
    expect(own(one, 'bob')).toEqual({
      ids: ['a1 winning', 'a2 outbid', 'a3 winning', 'a4 none'],
      next: undefined,
    })
    expect(own(one, 'eve').ids).toEqual(['a2 winning'])
    expect(own(one, 'zoe').ids).toEqual([])
    expect(own(one, 'bob', { limit: 2 })).toEqual({ ids: ['a1 winning', 'a2 outbid'], next: '2' })
    expect(own(one, 'bob', { after: '2' }).ids).toEqual(['a3 winning', 'a4 none'])
    expect(own(one, 'bob', { after: 'x' }).ids).toEqual([])
    one.withdraw('bob', 'a4')
    one.manage('cancel_auction', 'sam', 'a3')
    one.manage('close_auction', 'sam', 'a2')
    one.restart()
    expect(own(one, 'bob').ids).toEqual(['a1 winning'])
    expect(own(one, 'eve').ids).toEqual([])
    expect(violationsOf(one.state)).toEqual([])
  })
})
