import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { postBatch } from './site-batch.ts'

/** An id's letter is its sale. */
const events = ['a1', 'a2', 'b1', 'a3', 'b2', 'c1', 'c2'].map((id) => ({
  event: { id } as SiteEvent,
  saleId: id.slice(0, 1),
}))

/** Lists the posts that were in flight together. */
async function postInWaves(concurrency: number, failing = /^$/, hasTime = true) {
  let wave: { readonly id: string; respond(): void }[] = []
  const post = ({ id }: SiteEvent) =>
    new Promise<string | undefined>((resolve) => {
      wave.push({ id, respond: () => resolve(failing.test(id) ? 'status 500' : undefined) })
    })
  const posting = postBatch(events, { concurrency, hasTime: () => hasTime, post })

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
  return { waves, failedSaleIds: [...(await posting).errors.keys()] }
}

test('SELLER4 sales are posted concurrently, and the events of each one after another', async () => {
  expect(await postInWaves(16)).toEqual({ waves: ['a1 b1 c1', 'a2 b2 c2', 'a3'], failedSaleIds: [] })
})

test('SELLER4 a failure stops only its own sale', async () => {
  expect(await postInWaves(16, /a1/)).toEqual({ waves: ['a1 b1 c1', 'b2 c2'], failedSaleIds: ['a'] })
})

test('SELLER4 a receiver that is down gets one wave of requests', async () => {
  expect((await postInWaves(2, /./)).waves).toEqual(['a1 b1'])
})

test('no post starts once the time is up', async () => {
  expect((await postInWaves(2, undefined, false)).waves).toEqual(['a1 b1'])
})
