import { expect, test } from 'vitest'
import { writeLiveAuctioneers } from './live-auctioneers.ts'
import { mapResultColumns, readResults, readResultsTable } from './results-file.ts'

async function read(...lines: string[]) {
  const table = await readResultsTable(new TextEncoder().encode(lines.join('\n')))
  return readResults(table, mapResultColumns(table), 'GBP')
}

test('a results file gives sold lots with their buyers, and names each faulty row', async () => {
  const { faults, results, unsold } = await read(
    'Lot No.,Title,Hammer price,Status,First name,Last name,Email,Paddle',
    '001,Chair,"£1,200.50",Sold,Ann,Lee,ann@example.org,5012',
    '2a,Desk,80,Sold,Ann,Lee,ann@example.org,5012',
    '3,Urn,70,Passed,Bob,Ray,,',
    '4,Jug,,,,,,',
    '5,Rug,$90,Sold,Bob,Ray,,',
    '6,Cup,10,Sold,,,,',
    '7,Pot,10,Sold,Bob,Ray,,',
    '7,Pot,20,Sold,Cy,Ray,,',
    '8,Fan,n/a,Sold,Cy,Ray,,',
  )
  const buyer = { name: 'Ann Lee', email: 'ann@example.org' }
  expect(results).toEqual([
    { row: 2, lot: '1', hammerPrice: 120_050, buyer },
    { row: 3, lot: '2A', hammerPrice: 8_000, buyer },
  ])
  expect(unsold).toBe(2)
  expect(faults.map(({ row }) => row)).toEqual([6, 7, 8, 9, 10])
})

test('a sum or a row of units is neither an unsold lot nor a fault, and a file without lots is refused', async () => {
  const head = 'Lot,Hammer,Buyer'
  expect(await read(head, ',GBP,', '１２,120,Ann Lee', '13,,', ',50,', 'Total,170,')).toMatchObject({
    results: [{ lot: '12', hammerPrice: 12_000 }],
    unsold: 1,
    faults: [{ row: 5 }],
  })
  await expect(read(head)).rejects.toMatchObject({ code: 'empty' })
})

test('a total or a price in another currency is never taken for the hammer price', async () => {
  await expect(read('Lot,Total,Buyer', '1,120,Ann Lee')).rejects.toThrow('hammer price')
  await expect(read('Lot,Hammer (USD),Buyer', '1,120,Ann Lee')).rejects.toThrow('in GBP')
})

test('the catalogue has the platform’s headings and limits, and nothing private', () => {
  const lot = {
    openingBid: 5_000,
    status: 'open',
    hasBids: false,
    reserve: 7_777,
    private: { consignor: 'Zed' },
  } as const
  const item = {
    description: '=Oak',
    estimate: { low: 8_000, high: 12_000 },
    images: [{ url: '/pictures/a.jpg' }],
    Condition: 'Worn',
  }
  const title = 'Chair '.repeat(20).trim()
  const { csv, warnings } = writeLiveAuctioneers(
    [
      { ...lot, lot: '1', title: 'Desk', item },
      { ...lot, lot: '2', title },
      { ...lot, lot: '3', title: 'Urn', status: 'cancelled' },
    ],
    'GBP',
    'https://house.example',
  )
  expect(csv.split('\r\n')).toEqual([
    'LotNum,Title,Description,LowEst,HighEst,StartPrice,Condition,ImageFile.1',
    "1,Desk,'=Oak,80.00,120.00,50.00,Worn,https://house.example/pictures/a.jpg",
    `2,${title.slice(0, 95)}...,${title},,,50.00,,`,
    '',
  ])
  expect(warnings).toEqual({ estimate: ['2'], title: ['2'], number: [], images: [] })
})
