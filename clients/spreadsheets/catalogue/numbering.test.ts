/** An import changes the lot that a row is about, or asks. Each item here knows its lot, and the import does not. */
import { describe, expect, it } from 'vitest'
import { Random } from '../../../lib/runtime/random.ts'
import { readCatalogueFile } from './catalogue-file.ts'
import { type Comparison, compareLots } from './compare-lots.ts'
import type { Match, SaleLot } from './lots.ts'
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
  readonly isWithdrawn?: boolean
}

const currency = 'USD'
const firstRow = 2
const list = (...titles: string[]): Item[] =>
  titles.map((title, at) => ({ lot: `${at + 1}`, number: at + 1, title }))

/** With `hasPhotos`, each lot shows something that no file restates. Its hidden bids and holds never show. */
const store = (items: readonly Item[], hasPhotos = false): SaleLot[] =>
  items.map(({ description, isWithdrawn, lot = '', reserve, title }) => {
    const item = {
      ...(description && { description }),
      ...(hasPhotos && { images: [{ url: `/pictures/uploads/${lot}.jpg` }] }),
    }
    const details = {
      ...(Object.keys(item).length > 0 && { item }),
      ...(reserve && { reserve: 100 * reserve }),
    }
    const status = isWithdrawn ? 'cancelled' : 'scheduled'
    return { lot, title, openingBid: 1_000, tags: [], status, hasBids: false, ...details }
  })

async function compare(
  items: readonly Item[],
  existing: readonly SaleLot[],
  isNumbered: boolean,
  answers: ReadonlyMap<number, string> = new Map(),
  match?: Match,
): Promise<Comparison> {
  const rows = [
    ['Lot', 'Title', 'Opening bid', 'Reserve', 'Description'],
    ...items.map(({ description, number, reserve, title }) => [number, title, 10, reserve, description]),
  ]
  const text = rows.map((cells) => cells.slice(isNumbered ? 0 : 1).join()).join('\n')
  const file = await readCatalogueFile(Buffer.from(text), { currency, encoding: 'utf-8' })
  const read = readLots(file, proposeMapping(file, { currency, existing }))
  expect(read.errors).toEqual([])
  return compareLots(withAnswers(read.lots, answers, match), { currency, existing })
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

  it.each([
    [1, 2, 4, 5],
    [2, 1, 3, 4],
  ])('is one question, which one answer settles: %j %j %j %j', async (...numbers) => {
    const file = renumber(...numbers)
    for (const match of [undefined, 'numbers'] as const)
      expect((await compare(file, store(items), true, new Map(), match)).errors).toMatchObject([
        { code: 'lots_moved', detail: '2', answers: ['items', 'rows'] },
      ])

    const settled = await compare(file, store(items), true, new Map(), 'items')
    expect([settled.errors, listChanged(settled)]).toEqual([[], []])
  })

  it('can be settled row by row, and gives no lot to two rows', async () => {
    const file = renumber(1, 2, 4, 5)
    expect((await compare(file, store(items), true, new Map(), 'rows')).errors).toMatchObject([
      { row: 4, answers: ['3', '4', 'new'] },
      { row: 5, answers: ['4', 'new'] },
    ])
    const answers = new Map([4, 5].map((row) => [row, '4']))
    expect(listChanged(await compare(file, store(items), true, answers))).toEqual(['4 changed', '5 added'])
  })

  it('asks before another item replaces a lot, but not about a corrected title', async () => {
    const retitle = (title: string): Item[] => items.with(1, { number: 2, title })
    expect((await compare(retitle('Kite'), store(items), true)).errors).toMatchObject([
      { row: 3, answers: ['2', 'new'] },
    ])
    expect(listChanged(await compare(retitle('Brass oil lamp'), store(items), true))).toEqual(['2 changed'])
  })

  it('reads "Closes with" by the numbers of the file', async () => {
    const text = 'Lot,Title,Opening,Closes with\n1,Kite,10,\n2,Oak table,10,3\n3,Brass lamp,10,'
    const file = await readCatalogueFile(Buffer.from(text), { currency })
    const { lots } = readLots(file, proposeMapping(file, { currency }))
    const compared = await compareLots(withAnswers(lots, new Map(), 'items'), {
      currency,
      existing: store(items),
    })
    const grouped = compared.lots.filter(({ terms }) => terms.closingGroup !== undefined)
    expect(grouped.map(({ terms }) => terms.title)).toEqual(['Oak table', 'Brass lamp'])
  })
})

describe('CLI41 an item that only resembles a lot', () => {
  const salts = { lot: '2', number: 2, title: 'A pair of silver salts', description: 'London 1790' }
  const items = list('Oak table', 'Brass lamp', 'Persian rug').with(1, salts)

  it.each([true, false])('does not take it by a similar title (numbered: %s)', async (isNumbered) => {
    const spoons = { number: 2, title: 'A pair of silver spoons', description: 'Modern plate' }
    expect((await compare(items.with(1, spoons), store(items), isNumbered)).errors).toMatchObject([
      { row: 3, answers: ['2', 'new'] },
    ])

    const mistyped = store(items.with(1, { ...salts, title: 'A pair of silver slats' }))
    expect(listChanged(await compare(items, mistyped, isNumbered))).toEqual(['2 changed'])
  })

  it('does not take it by its title alone, once the rows have moved', async () => {
    const file = [
      { number: 1, title: 'Oak table' },
      { number: 2, title: 'Persian rug' },
      { number: 3, title: salts.title, description: 'Modern plate' },
    ]
    expect((await compare(file, store(items), true, new Map(), 'items')).errors).toMatchObject([
      { row: 4, answers: ['2', '3', 'new'] },
    ])
  })

  it('does not take it by a title with another year', async () => {
    const cases = (...years: number[]): Item[] =>
      ['Margaux', 'Latour', 'Palmer'].map((name, at) => ({
        title: `${name} ${years[at]}`,
        description: 'Twelve bottles',
      }))
    const sale = cases(2005, 2005, 2005).map((item, at) => ({ ...item, lot: `${at + 1}` }))
    const further = cases(2010, 2011, 2012).map((item, at) => ({ ...item, number: at + 4 }))
    expect(listChanged(await compare(further, store(sale), true))).toEqual(['4 added', '5 added', '6 added'])

    const replaced = cases(2005, 2005, 2010).map((item, at) => ({ ...item, number: at + 2 }))
    expect(listChanged(await compare(replaced, store(sale), true, new Map(), 'items'))).toEqual(['4 added'])
  })

  it.each([0, 5, 11])('does not take it by a title that counts the rows: %i', async (place) => {
    const fill = (descriptions: readonly string[]): Item[] =>
      list(...descriptions.map((_, at) => `Pen ${at + 1}`)).map((pen, at) => ({
        ...pen,
        description: descriptions[at] ?? '',
      }))
    const flocks = Array.from({ length: 12 }, (_, at) => `${20 + at} ewes`)
    const pens = store(fill(flocks))
    const file = fill(flocks.toSpliced(place, 0, 'Two rams'))
    expect((await compare(file, pens, true)).errors).toMatchObject([{ code: 'lots_moved' }])

    const { errors, lots } = await compare(file, pens, true, new Map(), 'items')
    expect([errors, lots.map(({ terms }) => terms.item)]).toEqual([
      [],
      [...flocks, 'Two rams'].map((description) => ({ description })),
    ])
    expect(listChanged(await compare(fill(flocks.with(place, 'Lame')), pens, true))).toHaveLength(1)
  })
})

describe('CLI41 the number of a withdrawn lot', () => {
  const salts = { lot: '2', title: 'A pair of silver salts', description: 'London 1790', reserve: 50 }
  const items = list('Oak table', 'Brass lamp', 'Persian rug')
  const existing = store(items.with(1, { ...salts, isWithdrawn: true }))

  it.each(['Red', salts.description])('goes to an unrelated title only if asked: %s', async (description) => {
    const file = items.with(1, { number: 2, title: 'Kite', description })
    expect((await compare(file, existing, true)).errors).toMatchObject([{ row: 3, answers: ['2', 'new'] }])
    expect(listChanged(await compare(file, existing, true, new Map([[3, 'new']])))).toEqual(['4 added'])

    const reused = await compare(file, existing, true, new Map([[3, '2']]))
    expect([listChanged(reused), reused.lots[1]?.terms.reserve]).toEqual([['2 added'], undefined])
  })

  it('goes to a similar title only by restoring the lot', async () => {
    const file = items.with(1, { number: 2, title: 'A pair of silver spoons', description: 'Modern plate' })
    const left = await compare(file, existing, true)
    expect([left.errors, listChanged(left)]).toEqual([[], []])
    expect(left.notices).toMatchObject([{ row: 3, answers: ['restore'] }])
    expect(listChanged(await compare(file, existing, true, new Map([[3, 'restore']])))).toEqual(['2 added'])
  })
})

describe('CLI41 forty numbered heifers', () => {
  const heifers = list(...Array(40).fill('Heifer')).map((item, at) => ({ ...item, reserve: 50 + (at % 5) }))
  const repriced = heifers.map((item, at) => (at < 2 ? { ...item, reserve: item.reserve + 1 } : item))
  const added = { number: 41, title: 'Heifer', reserve: 70 }

  it('get new prices, or another heifer, without a question', async () => {
    expect(listChanged(await compare(repriced, store(heifers), true))).toEqual(['1 changed', '2 changed'])
    expect(listChanged(await compare([...heifers, added], store(heifers), true))).toEqual(['41 added'])
  })

  it('get a question if a new heifer takes the number of the last', async () => {
    const tagged = heifers.map((item) => ({ ...item, description: `Tag ${item.lot}`, reserve: 50 }))
    const file = tagged
      .toSpliced(39, 0, { title: 'Heifer', description: 'Red poll', reserve: 50 })
      .map((item, at) => ({ ...item, number: at + 1 }))
    expect((await compare(file, store(tagged), true)).errors).toMatchObject([{ code: 'lots_moved' }])
    expect(listChanged(await compare(file, store(tagged), true, new Map(), 'items'))).toEqual(['41 added'])
  })

  it('get both after one question', async () => {
    const file = [...repriced, added]
    expect((await compare(file, store(heifers), true)).errors).toMatchObject([
      { answers: ['items', 'numbers', 'rows'] },
    ])
    const settled = await compare(file, store(heifers), true, new Map(), 'numbers')
    expect(listChanged(settled)).toEqual(['1 changed', '2 changed', '41 added'])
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
    const withdrawn = items.filter(({ title }) => titles.includes(title))[random.below(2 * titles.length)]
    return items.map((item, at) => ({
      ...item,
      lot: `${at + 1}`,
      number: at + 1,
      isWithdrawn: item === withdrawn,
    }))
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
    { isNumbered: true, hasPhotos: false },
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
      const isAsked = compared.errors.length > 0
      const match = compared.errors[0]?.code === 'lots_moved' ? 'items' : undefined
      if (isNumbered) expect(compared.errors.length, scene).toBeLessThan(2)
      if (match) compared = await compare(file, existing, isNumbered, answers, match)
      while (compared.errors.length > 0) {
        for (const { answers: offered, row = 0 } of compared.errors) {
          const truth = file[row - firstRow]?.lot ?? 'new'
          expect(offered, scene).toContain(truth)
          expect(answers.has(row), scene).toBe(false)
          answers.set(row, truth)
        }
        compared = await compare(file, existing, isNumbered, answers, match)
      }
      counts[isAsked ? 'asked' : 'unasked'] += 1

      expect(compared.lots, scene).toHaveLength(file.length)
      for (const { lot, outcome, row, stored } of compared.lots) {
        const item = file[row - firstRow] as Item
        // Identical vans may change places while nothing about them changes.
        if (outcome !== 'unchanged' || item.title !== 'Panel van')
          expect(stored?.lot, `row ${row}, lot ${lot}, ${scene}`).toBe(item.lot)
      }
    }
    expect(Math.min(counts.asked, counts.unasked)).toBeGreaterThan(15)
  })

  it('a numbered file whose rows have not moved gets no question', async () => {
    for (let seed = 0; seed < 100; seed++) {
      const random = new Random(Number(process.env['TEST_SEED'] ?? 1) * 1_000 + seed, 1)
      const sale = drawSale(random)
      const edited = sale.map((item, at) => {
        const edits = [{}, { reserve: 20 + random.below(3) }, { description: `Fault ${at}` }]
        return { ...item, ...edits[random.below(edits.length)] }
      })
      const { errors, lots } = await compare([...edited, { number: 99, title: 'Violin' }], store(sale), true)
      expect([errors, lots.map(({ stored }) => stored?.lot)], `seed ${seed}`).toEqual([
        [],
        [...sale.map(({ lot }) => lot), undefined],
      ])
    }
  })
})
