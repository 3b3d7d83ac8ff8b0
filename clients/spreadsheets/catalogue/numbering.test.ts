/** An import changes the lot that a row is about, or asks. Each item here knows its lot, and the import does not. */
import { describe, expect, it } from 'vitest'
import { Random } from '../../../lib/runtime/random.ts'
import { readCatalogueFile } from './catalogue-file.ts'
import { type Comparison, compareLots } from './compare-lots.ts'
import type { SaleLot } from './lots.ts'
import { proposeMapping } from './mapping.ts'
import { withAnswers } from './numbering.ts'
import { readLots } from './read-lots.ts'

interface Item {
  /** The lot that the item is in the sale. A new item has none. */
  readonly lot?: string
  /** Its number in the file. */
  readonly number?: number
  readonly title: string
  readonly description?: string
  readonly reserve?: number
}

const currency = 'USD'
const firstRow = 2
const list = (...titles: string[]): Item[] =>
  titles.map((title, at) => ({ lot: `${at + 1}`, number: at + 1, title }))

/** With `hasPhotos`, each lot has something of its own that no file restates. */
const store = (items: readonly Item[], hasPhotos = false): SaleLot[] =>
  items.map(({ description, lot = '', reserve, title }) => {
    const item = {
      ...(description && { description }),
      ...(hasPhotos && { images: [{ url: `/pictures/uploads/${lot}.jpg` }] }),
    }
    const details = {
      ...(Object.keys(item).length > 0 && { item }),
      ...(reserve && { reserve: 100 * reserve }),
    }
    return { lot, title, openingBid: 1_000, tags: [], status: 'open', hasBids: false, ...details }
  })

async function compare(
  items: readonly Item[],
  existing: readonly SaleLot[],
  isNumbered: boolean,
  answers: ReadonlyMap<number, string> = new Map(),
): Promise<Comparison> {
  const rows = [
    ['Lot', 'Title', 'Opening bid', 'Reserve', 'Description'],
    ...items.map(({ description, number, reserve, title }) => [number, title, 10, reserve, description]),
  ]
  const text = rows.map((cells) => cells.slice(isNumbered ? 0 : 1).join()).join('\n')
  const file = await readCatalogueFile(Buffer.from(text), { currency })
  const read = readLots(file, proposeMapping(file, { currency, unknown: 'public', existing }))
  expect(read.errors).toEqual([])
  return compareLots(withAnswers(read.lots, answers), { currency, existing })
}

const listChanged = ({ lots }: Comparison): string[] =>
  lots.filter(({ outcome }) => outcome !== 'unchanged').map(({ lot, outcome }) => `${lot} ${outcome}`)

describe('CLI41 four identical vans without numbers', () => {
  const vans = list('Panel van', 'Panel van', 'Panel van', 'Panel van', 'Trailer')

  it.each([{ description: 'Dented' }, { reserve: 90 }, { title: 'Panel van (dented)' }])(
    'get %j only once the user has said which',
    async (edit) => {
      const file = vans.with(1, { ...(vans[1] as Item), ...edit })
      const { errors } = await compare(file, store(vans), false)
      expect(errors).toMatchObject([{ code: 'lot_ambiguous', row: 3, answers: ['1', '2', '3', '4', 'new'] }])

      const answered = await compare(file, store(vans), false, new Map([[3, '2']]))
      expect([answered.errors, listChanged(answered)]).toEqual([[], ['2 changed']])
    },
  )

  it('need no question if all change alike, or a van is added', async () => {
    const file = [...vans, { title: 'Panel van' }].map((van) => ({ ...van, reserve: 90 }))
    const compared = await compare(file, store(vans), false)
    expect([compared.errors, listChanged(compared).length]).toEqual([[], 6])
  })
})

describe('CLI41 a list with other numbers', () => {
  const items = list('Oak table', 'Brass lamp', 'Silver bowl', 'Persian rug')
  const renumber = (...numbers: number[]): Item[] =>
    items.map((item, at) => ({ ...item, number: numbers[at] ?? 0 }))

  it('is questioned where it would double a lot', async () => {
    const { errors } = await compare(renumber(1, 2, 4, 5), store(items), true)
    expect(errors).toMatchObject([
      { row: 4, answers: ['3', '4', 'new'] },
      { row: 5, answers: ['4', 'new'] },
    ])
  })

  it('renumbers lots that it replaces whole, but leaves no photo with another item', async () => {
    const swapped = renumber(2, 1, 3, 4)
    expect(listChanged(await compare(swapped, store(items), true))).toEqual(['1 changed', '2 changed'])
    expect((await compare(swapped, store(items, true), true)).errors).toMatchObject([{ row: 2 }, { row: 3 }])
  })

  it('gives no lot to two rows', async () => {
    const answers = new Map([4, 5].map((row) => [row, '4']))
    const { errors } = await compare(renumber(1, 2, 4, 5), store(items), true, answers)
    expect(errors).toMatchObject([{ row: 5, answers: ['new'] }])
  })
})

describe('CLI41 after random edits, insertions, removals and new numbers', () => {
  const titles = ['Oak table', 'Brass lamp', 'Silver bowl', 'Persian rug', 'Mantel clock', 'Jade dish']
  const newTitles = ['Violin', 'Garden urn', 'Pine chest', 'Kite']

  function drawSale(random: Random): Item[] {
    const items: Item[] = titles.map((title) => ({ title }))
    const insert = (item: Item): unknown => items.splice(random.below(items.length + 1), 0, item)
    for (let vans = 2 + random.below(3); vans > 0; vans--) insert({ title: 'Panel van' })
    for (const description of ['Bakery', 'Day spa']) insert({ title: 'Gift card', description })
    return items.map((item, at) => ({ ...item, lot: `${at + 1}`, number: at + 1 }))
  }

  function drawFile(random: Random, sale: readonly Item[]): Item[] {
    const items = [...sale]
    for (const [step, title] of newTitles.slice(0, 1 + random.below(4)).entries()) {
      const at = random.below(items.length)
      const item = items[at] as Item
      const changes: Item[][] = [
        [{ ...item, description: `${item.description ?? ''} fault ${step}`.trim() }],
        [{ ...item, reserve: 20 + step }],
        [{ ...item, title: `${item.title} (worn)` }],
        [item, { number: 100 + step, title }],
        [item, { number: 100 + step, title: 'Gift card', description: title }],
        [],
      ]
      items.splice(at, 1, ...(changes[random.below(changes.length)] as Item[]))
    }
    if (random.below(2) === 0) return items

    let number = 0
    return items.map((item) => {
      number += random.below(5) === 0 ? 2 : 1
      return { ...item, number }
    })
  }

  it.each([
    { isNumbered: false, hasPhotos: false },
    { isNumbered: false, hasPhotos: true },
    { isNumbered: true, hasPhotos: true },
  ])('a row changes only its own lot, and doubles none: %j', async ({ hasPhotos, isNumbered }) => {
    const counts = { asked: 0, unasked: 0 }
    for (let seed = 0; seed < 150; seed++) {
      const random = new Random(Number(process.env['TEST_SEED'] ?? 1) * 1_000 + seed, 0)
      const sale = drawSale(random)
      const file = drawFile(random, sale)
      const existing = store(sale, hasPhotos)
      const scene = `seed ${seed}: ${JSON.stringify({ sale, file })}`

      const answers = new Map<number, string>()
      let compared = await compare(file, existing, isNumbered)
      while (compared.errors.length > 0) {
        for (const { answers: offered, row = 0 } of compared.errors) {
          const truth = file[row - firstRow]?.lot ?? 'new'
          expect(offered, scene).toContain(truth)
          expect(answers.has(row), scene).toBe(false)
          answers.set(row, truth)
        }
        compared = await compare(file, existing, isNumbered, answers)
      }
      counts[answers.size > 0 ? 'asked' : 'unasked'] += 1

      expect(compared.lots, scene).toHaveLength(file.length)
      for (const { outcome, row, stored } of compared.lots)
        if (outcome !== 'unchanged')
          expect(stored?.lot, `row ${row}, ${scene}`).toBe(file[row - firstRow]?.lot)
    }
    expect(Math.min(counts.asked, counts.unasked)).toBeGreaterThan(15)
  })
})
