import { expect, test } from 'vitest'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { writeCsv } from '../tables/write.ts'
import { layOutLots } from './export-lots.ts'
import { toSaleLot } from './sale-lots.ts'
import { readText } from './testing/read-text.ts'

const readCell = (cell: string) => readText(`Lot,Title,Opening,Qty,Times the money\n1,Panels,5,12,"${cell}"`)
const view = {
  id: 'farm:1',
  title: 'Panels',
  tags: [],
  item: null,
  currency: 'USD',
  openingBid: 5_00,
  status: 'open',
  bidCount: 0,
} as unknown as AuctionView

test.each(['Quantity', 'Qty.', 'Cantidad', 'Multiplier'])(
  'a column called %s only raises the question',
  async (heading) => {
    const { columns, lots } = await readText(`Lot,Title,Opening,${heading}\n1,Chairs,5,6`)
    expect(columns[3]).toMatchObject({ target: 'public', mayMultiply: true })
    expect(lots[0]).not.toHaveProperty('multiplier')
  },
)

test.each([
  ['20', 20],
  ['20.00', 20],
  ['x20', 20],
  ['20 ea.', 20],
  ['1,200', 1_200],
  ['1\u00a0200', 1_200],
  ['1.200,00', 1_200],
  ['1,200.0', 1_200],
  ['1.2E+03', 1_200],
  ['２０ bottles', 20],
  ['Yes', 12],
  ['X', 12],
  ['No', undefined],
  ['1', undefined],
  ['', undefined],
])('"%s" under "Times the money" is read as %s', async (cell, multiplier) => {
  const { errors, lots } = await readCell(cell)
  expect([errors, lots[0]?.multiplier]).toEqual([[], multiplier])
})

test.each(['0', '2.5', '20 kg', '2 dozen', '1.25E+01', '1,20', '-3', 'twenty', '1000001'])(
  '"%s" is refused',
  async (cell) => {
    expect((await readCell(cell)).errors).toMatchObject([{ code: 'units_invalid', row: 2, column: 'E' }])
  },
)

test('an export changes nothing when it is imported again, and an empty cell removes the multiplier', async () => {
  const panels = { ...view, multiplier: 20 }
  const existing = [toSaleLot(panels)]
  const exported = writeCsv(layOutLots([panels]))
  expect((await readText(exported)).lots).toMatchObject([{ multiplier: 20 }])
  expect((await readText(exported, { existing })).planned).toMatchObject([{ outcome: 'unchanged' }])

  const { planned } = await readText('Lot,Title,Times the money\n1,Panels,', { existing })
  expect(planned[0]?.differences).toEqual([{ field: 'multiplier', before: 20, after: undefined }])
})

test('a column that an earlier import kept as a fact does not begin to multiply', async () => {
  const existing = [toSaleLot({ ...view, item: { 'times the money': '20' } })]
  const { planned } = await readText('Lot,Title,Times the money\n1,Panels,20', { existing })
  expect(planned).toMatchObject([{ outcome: 'unchanged' }])
})

test('an opening bid that follows from the estimate is for one unit', async () => {
  const { lots } = await readText('Lot,Title,Low estimate,Times the money\n1,Panels,200,20')
  expect(lots).toMatchObject([{ openingBid: 5_00, multiplier: 20 }])
})

test.each([
  ['USD', '5', '1.250', 'amount_ambiguous'],
  ['USD', '5,50', '1.250', 1_250],
  ['EUR', '5', '1.250', 1_250],
  ['EUR', '5', '1.000', 'amount_ambiguous'],
  ['EUR', '5', '20 kg', 'units_invalid'],
])(
  'in %s, beside the amount %s, the quantity %s gives %s in its own column',
  async (currency, amount, cell, result) => {
    const { errors, lots } = await readText(
      `Lot;Title;Opening;Qty;Times the money\n1;Bricks;${amount};${cell};yes`,
      { currency },
    )
    expect(lots[0]?.multiplier ?? errors.find(({ column }) => column === 'D')?.code).toBe(result)
  },
)

test('"Lot Type" has codes, unless it is a category', async () => {
  const head = 'Lot,Title,Quantity,Lot Type,Opening\n'
  const { errors, lots } = await readText(`${head}1,Chairs,6,1,60\n2,Panels,20,2,5\n3,Posts,9,3,5`)
  expect(lots.map(({ multiplier }) => multiplier)).toEqual([undefined, 20])
  expect(errors).toMatchObject([{ code: 'lot_type_unknown', row: 4 }])
  expect((await readText(`${head}1,Chairs,6,Furniture,60`)).columns[3]?.target).toBe('public')
})

test('only a multiplier that differs from the quantity is questioned', async () => {
  const findDoubt = async (cell: string) =>
    (await readCell(cell)).notices.find(({ code }) => code === 'units_differ')
  expect(await findDoubt('2')).toMatchObject({ row: 2, value: '2', detail: '12' })
  for (const cell of ['12', 'yes', 'no']) expect(await findDoubt(cell)).toBeUndefined()
})

test('a sheet in scientific notation keeps its units and their price', async () => {
  const { lots } = await readText('Lot,Title,Quantity,Lot Type,Opening\n1,Bricks,1.200E+03,2E+00,5.0E-01')
  expect(lots).toMatchObject([{ multiplier: 1_200, openingBid: 50 }])
})
