import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { readLotPages } from './lot-pages.ts'

/** Reads from a server whose pages have 100 lots. */
async function readSale(numbers: readonly string[], count?: number) {
  const starts: (string | undefined)[] = []
  async function readPage({ after }: { readonly after?: string }) {
    starts.push(after)
    const from = after === undefined ? 0 : numbers.indexOf(after) + 1
    const lots = numbers.slice(from, from + 100)
    return { lots, ...(lots.length === 100 && { next: lots.at(-1) as string }) }
  }
  const pages = await readLotPages(readPage, (lot) => lot, count)
  return { lots: pages.flatMap(({ lots }) => lots), starts }
}

const listNumbers = (count: number): string[] => range(1, count + 1).map(String)

test.each([0, 1, 99, 100, 101, 3_000])('a sale of %i lots is read once and in order', async (count) => {
  expect((await readSale(listNumbers(count))).lots).toEqual(listNumbers(count))
})

test('a list that shows 50 lots reads one page', async () => {
  expect((await readSale(listNumbers(3_000), 50)).starts).toEqual([undefined])
})

test('a lot that is added near the start leaves the later pages where they were', async () => {
  const before = await readSale(listNumbers(3_000))
  const after = await readSale(listNumbers(3_000).toSpliced(7, 0, '7A'))
  expect(after.starts).toEqual(before.starts)
})
