import { expect, test } from 'vitest'
import { isSameTitle } from '../../../protocol/office/same-title.ts'
import { writeLiveAuctioneers } from './live-auctioneers.ts'
import { mapResultColumns } from './result-columns.ts'
import { readResults, readResultsTable } from './results-file.ts'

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
    { row: 2, lot: '1', title: 'Chair', hammerPrice: 120_050, buyer, buyerNumber: '5012' },
    { row: 3, lot: '2A', title: 'Desk', hammerPrice: 8_000, buyer, buyerNumber: '5012' },
  ])
  expect(unsold.map(({ title }) => title)).toEqual(['Urn', 'Jug'])
  expect(faults.map(({ row }) => row)).toEqual([6, 7, 8, 9, 10])
})

test.each(['Currency', 'currency_code', 'SaleCurrency', 'Moneda'])(
  'a row whose %s is another currency is a fault',
  async (heading) => {
    const rows = [
      '1,100,EUR,Ann Lee',
      '2,100,eur,Ann Lee',
      '3,100,€,Ann Lee',
      '4,100,GBP,Ann Lee',
      '5,100,£,Ann Lee',
      '6,100,,Ann Lee',
    ]
    const { faults, results } = await read(`Lot,Hammer,${heading},Buyer`, ...rows)
    expect(faults.map(({ row }) => row)).toEqual([2, 3, 4])
    expect(results.map(({ lot }) => lot)).toEqual(['4', '5', '6'])
  },
)

test.each(['Company', 'Buyer Company Name', 'Organisation', 'Empresa'])(
  'the %s is the buyer of a row that names no person',
  async (heading) => {
    const { faults, results } = await read(
      `Lot,Hammer,First Name,Last Name,${heading},Email`,
      '1,100,,,"Mill Antiques, Ltd",mill@example.org',
      '2,80,Vic,Long,Long & Co,vic@example.org',
      '3,80,Vic,Long,,',
    )
    const vic = { name: 'Vic Long', email: 'vic@example.org' }
    expect(faults).toEqual([])
    expect(results.map(({ buyer }) => buyer)).toEqual([
      { name: 'Mill Antiques, Ltd', email: 'mill@example.org' },
      vic,
      vic,
    ])
  },
)

test('a file may name only companies, but a consignor’s company is no buyer', async () => {
  expect((await read('Lot,Hammer,Company', '1,80,Mill Antiques')).results).toMatchObject([
    { buyer: { name: 'Mill Antiques' } },
  ])
  expect((await read('Lot,Hammer,Buyer,Consignor,Company', '1,80,,Kay Giver,Kay Ltd')).results).toEqual([])
})

test('a sum or a row of units is neither an unsold lot nor a fault, and a file without lots is refused', async () => {
  const head = 'Lot,Hammer,Buyer'
  expect(await read(head, ',GBP,', '１２,120,Ann Lee', '13,,', ',50,', 'Total,170,')).toMatchObject({
    results: [{ lot: '12', hammerPrice: 12_000 }],
    unsold: [{ lot: '13' }],
    faults: [{ row: 5 }],
  })
  await expect(read(head)).rejects.toMatchObject({ code: 'empty' })
})

test('each status is listed once, and an unknown one sells nothing until it has an answer', async () => {
  const statuses = [
    'Sold',
    'Reserve not met',
    'Subject to Approval',
    'subject to approval',
    'Sold?',
    '',
    'Closed',
  ]
  const lines = ['Lot,Hammer,Buyer,Result', ...statuses.map((text, at) => `${at + 1},80,Ann Lee,${text}`)]
  const { results, undecided, unsold, words } = await read(...lines)
  expect([results, unsold]).toMatchObject([[{ lot: '1' }], [{ lot: '2' }]])
  expect(undecided).toEqual([4, 5, 6, 7, 8])
  expect(words.map(({ rows }) => rows.length)).toEqual([1, 1, 2, 1, 1, 1])
  const table = await readResultsTable(Buffer.from(lines.join('\n')))
  const answered = readResults(table, mapResultColumns(table), 'GBP', (key) =>
    key === words[2]?.key ? 'sold' : undefined,
  )
  expect(answered.results.map(({ lot }) => lot)).toEqual(['1', '3', '4'])
})

test.each([
  ['Sold?', 'No'],
  ['Passed', 'Yes'],
  ['Sale Status', 'Pending'],
  ['Payment status', 'Refunded'],
  ['Remark', 'Reserve not met'],
])('a row with "%s: %s" is not a sale', async (heading, text) => {
  expect((await read(`Lot,Hammer,Buyer,${heading}`, `1,80,Ann Lee,${text}`)).results).toEqual([])
})

test.each(['on site', 'FLOOR', 'Room Bidder', 'Bidder #12', 'N/A', '-', 'j***n', 'Anonymous', 'Bidspot'])(
  'the buyer "%s" is a question',
  async (name) => {
    const file = await read(
      'Lot,Hammer,Buyer,Email',
      '1,80,Ann Lee,ann@example.org',
      `2,80,${name},`,
      '3,80,Bob House,',
    )
    expect(file).toMatchObject({
      results: [{ lot: '1' }, { lot: '3' }],
      words: [{ kind: 'buyer', text: name, meaning: undefined }],
    })
  },
)

test.each([
  ['Donor Name,Donor Email,Winner,Winner Email', 'Kay Giver,kay@example.org,Ann Lee,ann@example.org'],
  ['Donor,Email,Winning Bidder,E-mail', 'Kay Giver,kay@example.org,Ann Lee,ann@example.org'],
  ['Buyer,Email,Consignor,Phone', 'Ann Lee,ann@example.org,Kay Giver,503 555 0100'],
  [
    'Contact name,Contact email,Winner name,Winner’s email',
    'Kay Giver,kay@example.org,Ann Lee,ann@example.org',
  ],
  ['Seller,Qty,First name,Last name,Email', 'Kay Giver,1,Ann,Lee,ann@example.org'],
  [
    'Underbidder,Underbidder email,Nombre del comprador,Correo',
    'Kay Giver,kay@example.org,Ann Lee,ann@example.org',
  ],
  ['Buyer,Email,Phone', 'Ann Lee,ann@example.org,353'],
])('the buyer under %s gets only their own usable details', async (headings, cells) => {
  const { results } = await read(`Lot,Hammer,${headings}`, `1,80,${cells}`)
  expect(results.map(({ buyer }) => buyer)).toEqual([{ name: 'Ann Lee', email: 'ann@example.org' }])
})

test('a detail that may be the donor’s is marked, so that the office can say why it is left out', async () => {
  const table = await readResultsTable(
    Buffer.from('Lot,Hammer,Winner,Donor,Phone\n1,80,Ann Lee,Kay,555-0100'),
  )
  expect(mapResultColumns(table).at(-1)).toMatchObject({ field: undefined, isUnclear: true })
})

test.each([
  ['A Georgian oak chair, c. 1780', 'OAK CHAIR', true],
  ['Mahogany chest of drawers', 'Mahogony chest of draw...', true],
  ['Cup & saucer', 'Cup &amp; saucer', true],
  ['A pair of silver salts', 'A pair of silver spoons', false],
  ['Spring landscape', 'Ring', false],
  ['Rolex watch 1965', 'Rolex watch 1985', false],
])('"%s" and "%s" are one item: %s', (one, other, isSame) => {
  expect(isSameTitle(one, other)).toBe(isSame)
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
      {
        ...lot,
        lot: '4',
        title: 'Stools',
        item: { estimate: item.estimate },
        openingBid: 300,
        multiplier: 20,
      },
    ],
    'GBP',
    'https://house.example',
  )
  expect(csv.split('\r\n')).toEqual([
    'LotNum,Title,Description,LowEst,HighEst,StartPrice,Condition,ImageFile.1',
    "1,Desk,'=Oak,80.00,120.00,50.00,Worn,https://house.example/pictures/a.jpg",
    `2,${title.slice(0, 95)}...,${title},,,50.00,,`,
    '4,Stools,"Stools\n20 units, sold as one lot.",80.00,120.00,60.00,,',
    '',
  ])
  expect(warnings).toEqual({ estimate: ['2'], title: ['2'], number: [], images: [] })
})
