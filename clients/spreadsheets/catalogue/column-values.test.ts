/** An import looks at a file's values before it trusts a heading. */
import { describe, expect, it } from 'vitest'
import type { SaleLot } from './lots.ts'
import { readText } from './testing/read-text.ts'

const names = ['Latour', 'Margaux', 'Palmer', 'Pavie', 'Ausone', 'Figeac']
const write = (header: string, toRow: (name: string, at: number) => string): string =>
  [header, ...names.map(toRow)].join('\n')
const importFirst = async (text: string): Promise<SaleLot[]> =>
  (await readText(text)).lots.map((lot) => ({ ...lot, status: 'open', hasBids: false }))

describe('titles that mostly repeat', () => {
  it.each(['RegionDescription', 'Description', 'Item'])('are questioned under %s', async (heading) => {
    const { errors } = await readText(
      write(`Owner,WineName,${heading},Opening`, (name) => `Mr ${name},${name},Red Bordeaux,5`),
    )
    expect(errors).toMatchObject([{ code: 'titles_doubtful', heading, detail: 'WineName' }])
  })

  it.each(['Winner name', 'Donor company', 'Artist', 'SaleName', 'Name'])(
    'are never replaced by %s',
    async (heading) => {
      const { errors, notices } = await readText(
        write(`Lot,Item,${heading},Opening`, (name, at) => `${at + 1},Hay bale,${name},5`),
      )
      expect([errors, notices]).toMatchObject([[], [{ code: 'titles_repeat' }]])
    },
  )

  it('are trusted under a plain heading, and once the sale has them', async () => {
    const toRow = (name: string): string => `Red Bordeaux,${name},5`
    const existing = await importFirst(write('Title,WineName,Opening', toRow))
    expect(existing).toHaveLength(6)

    const { errors, planned } = await readText(write('Description,WineName,Opening', toRow), { existing })
    expect([errors, planned.map(({ outcome }) => outcome)]).toEqual([[], names.map(() => 'unchanged')])
  })
})

describe('ITEM ID', () => {
  const file = write('ITEM ID,Title,Opening', (name, at) => `${101 + at},${name},5`)

  it('is the lot number, unless another column is, or its values are no numbers', async () => {
    expect((await readText(file)).lots[0]?.lot).toBe('101')
    expect((await readText('ITEM ID,No,Title,Opening\n101,7,Vase,5')).lots[0]?.lot).toBe('7')
    expect((await readText('ITEM ID,Title,Opening\n9f3c-77ab-e1,Vase,5')).lots[0]?.lot).toBe('1')
  })

  it.each(['public', 'private'])('stays a %s detail of the lots that have it', async (place) => {
    const existing = await importFirst(`${place}:${file}`)
    const { errors, lots } = await readText(file, { existing })
    expect([errors, lots.map(({ lot }) => lot).join('')]).toEqual([[], '123456'])
  })

  it('is questioned if it would add the lots of the sale again', async () => {
    const existing = await importFirst(write('Title,Opening', (name) => `${name},5`))
    const { errors, lots } = await readText(file, { existing })
    expect([lots, errors]).toMatchObject([[], [{ code: 'lots_moved', detail: '6' }]])
  })
})

it('asks before it adds a row whose title is a detail of a lot', async () => {
  const existing = await importFirst(write('Title,WineName,Opening', (name) => `Red Bordeaux,${name},5`))
  const { errors, lots } = await readText(
    write('Title,Opening', (name) => `${name},5`),
    { existing },
  )
  expect([lots, errors[1]]).toMatchObject([[], { code: 'lot_ambiguous', answers: ['2', 'new'] }])
})

it.each([
  ['Lot,Title,Opening', '1,Quilt,20', (at: number) => `${at + 2},,25`],
  ['Lot,Title,Opening', '1,Quilt,20', () => ',,25'],
  ['Lot,Title,Opening', '1,Quilt,USD 20', () => ',,USD 25'],
  ['Title,Kind,Opening', 'Quilt,Silent,20', () => ',Silent,25'],
  ['Lot,Title,Opening,FMV', '1,Quilt,20,50', (at: number) => `${at + 2},,,25`],
])('refuses each priced row without a title under %s, however many there are', async (head, first, toRow) => {
  const { errors } = await readText([head, first, ...[0, 1, 2, 3].map(toRow)].join('\n'))
  expect([...new Set(errors.map(({ row }) => row))]).toEqual([3, 4, 5, 6])
})

it('takes only the first of several equal prices without a title for a sum', async () => {
  const { errors } = await readText('Title,Opening\nQuilt,10\nKite,10\n,20\n,20\n,20\nRug,5')
  expect(errors.map(({ row }) => row)).toEqual([5, 6])
})

it('skips sums without a label', async () => {
  const rows = ['1,Quilt,20', '2,Kite,5', ',,25', '3,Rug,30', '4,Jug,10', ',,40', ',,65']
  const { errors, lots } = await readText(['Lot,Title,Opening', ...rows].join('\n'))
  expect([errors, lots.length]).toEqual([[], 4])
})

it("skips a template's unused rows, but not a lot that lacks its title", async () => {
  const unused = ['4,,,Silent,$0.00,5', '5,,,Silent,$0.00,5', '6,,,Silent,,5', ',,,Silent,,5']
  const rows = ['1,Quilt,,Silent,20,5', '2,,,Silent,35,5', '3,,Sewn by hand,Silent,,5', ...unused]
  const { errors, notices } = await readText(
    ['ITEM ID,Title,Description,Kind,Opening,Increment', ...rows].join('\n'),
  )
  expect([...new Set(errors.map(({ row }) => row))]).toEqual([3, 4])
  expect(notices.filter(({ code }) => code === 'row_skipped').map(({ row }) => row)).toEqual([5, 6, 7, 8])
})
