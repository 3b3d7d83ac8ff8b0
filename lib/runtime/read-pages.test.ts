import { expect, test, vi } from 'vitest'
import { iteratePages, readPages } from './read-pages.ts'

/** Three pages. The first `next` is falsy, and must not end the reads. */
const createRead = () =>
  vi.fn(async (after?: number) => (after === undefined ? { next: 0 } : after === 0 ? { next: 7 } : {}))

test('each read starts at the cursor of the previous page', async () => {
  const read = createRead()
  expect(await readPages(read)).toEqual([{ next: 0 }, { next: 7 }, {}])
  expect(read.mock.calls).toEqual([[undefined], [0], [7]])
})

test('no page is read before it is wanted', async () => {
  const read = createRead()
  const pages = iteratePages(read)
  expect(read).not.toHaveBeenCalled()

  for await (const page of pages) if (page.next === 0) break
  expect(read).toHaveBeenCalledOnce()
})

test('a missing page is the last, and a failed read rejects', async () => {
  expect(await readPages(async () => undefined)).toEqual([undefined])
  await expect(readPages(() => Promise.reject(new Error('no leader')))).rejects.toThrow('no leader')
})
