import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { SiteBatch } from './site-batch.ts'

/** An id's letter is its sale. Lot events and money events alternate. */
function createPage(ids: readonly string[]) {
  const events = ids.map((id, at) => ({
    position: 10 * (at + 1),
    event: (at % 2 === 0 ? { id, auctionId: `${id[0]}:${at + 1}` } : { id, bookId: id[0] }) as SiteEvent,
  }))
  return { events, next: 100, isEnd: true }
}

const pages = [createPage(['a1', 'a2', 'b1', 'a3', 'b2']), createPage(['c1', 'c2'])]

/** Lists the posts that were in flight together. */
async function postInWaves(batch: SiteBatch, concurrency: number, failingId?: string, hasTime = true) {
  let wave: { readonly id: string; respond(): void }[] = []
  const post = ({ id }: SiteEvent) =>
    new Promise<string | undefined>((resolve) => {
      wave.push({ id, respond: () => resolve(id === failingId ? 'status 500' : undefined) })
    })
  const posting = batch.post({ concurrency, hasTime: () => hasTime, post })

  const waves: string[] = []
  while (wave.length > 0) {
    const posts = wave
    wave = []
    waves.push(
      posts
        .map(({ id }) => id)
        .toSorted()
        .join(' '),
    )
    for (const { respond } of posts) respond()
    await setImmediate()
  }
  return { waves, error: await posting }
}

test('SELLER4 sales are posted concurrently, and the events of each one after another', async () => {
  const batch = new SiteBatch(pages, new Set())
  expect(await postInWaves(batch, 16)).toEqual({ waves: ['a1 b1 c1', 'a2 b2 c2', 'a3'], error: undefined })
  expect(batch.positions).toEqual([100, 100])
})

test('SELLER4 a failure stops the batch before the failed event, and a retry repeats no delivered one', async () => {
  const batch = new SiteBatch(pages, new Set())
  expect(await postInWaves(batch, 16, 'a1')).toEqual({ waves: ['a1 b1 c1'], error: 'status 500' })
  expect(batch.positions).toEqual([9, 19])

  const retry = new SiteBatch(pages, batch.deliveredIds)
  expect((await postInWaves(retry, 1)).waves).toEqual(['a1', 'a2', 'a3', 'b2', 'c2'])
  expect(retry.isDone).toBe(true)
})

test('a batch goes on where it ran out of time', async () => {
  const batch = new SiteBatch(pages, new Set())
  expect((await postInWaves(batch, 2, undefined, false)).waves).toEqual(['a1 b1'])
  expect((await postInWaves(batch, 2, undefined, false)).waves).toEqual(['a2 b2'])
  expect(batch.positions).toEqual([39, 9])
})
