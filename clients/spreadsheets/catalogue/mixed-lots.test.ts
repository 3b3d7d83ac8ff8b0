import { expect, test } from 'vitest'
import { readText } from './testing/read-text.ts'

const head = 'Lot,Title,Vintage,Qty,Low Est,Notes\n'
const wines = `${head}2,Valley White,2018,2,800,Damp\n3,Old Port,1985,1,90,\n02,River Rosé,2019,6,$800.00,Cheap`
const joinsRows = true

test('rows with one number and price are joined on request, and private cells stay private', async () => {
  expect((await readText(wines)).errors).toMatchObject([{ code: 'lot_repeated', row: 4, mayJoin: true }])

  const { errors, lots } = await readText(wines, { joinsRows })
  expect(errors).toEqual([])
  expect(lots[0]).toMatchObject({
    title: 'Valley White; River Rosé',
    openingBid: 400_00,
    item: { qty: '8', description: '- 2 × Valley White (Vintage: 2018)\n- 6 × River Rosé (Vintage: 2019)' },
    private: { notes: 'Damp; Cheap' },
  })

  const existing = lots.map((lot) => ({ ...lot, status: 'open' as const, hasBids: false }))
  const { planned } = await readText(wines, { joinsRows, existing })
  expect(planned.map(({ outcome }) => outcome)).toEqual(['unchanged', 'unchanged'])
})

test('rows with different prices are not joined', async () => {
  const { errors } = await readText(wines.replace('$800.00', '70'), { joinsRows })
  expect(errors).toMatchObject([{ message: expect.stringContaining('differ under "Low Est"') }])
  expect(errors[0]).not.toHaveProperty('mayJoin')
})

test('only one row needs the price, and a title that is cut short loses no wine', async () => {
  const rows = Array.from({ length: 30 }, (_, at) => `1,Hill Red ${at},2018,1,${at === 0 ? 800 : ''},`)
  const { lots } = await readText(head + rows.join('\n'), { joinsRows })
  expect(lots).toMatchObject([
    {
      title: expect.stringMatching(/…$/),
      item: { qty: '30', description: expect.stringContaining('Red 29') },
    },
  ])
})
