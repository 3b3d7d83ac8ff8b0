/** Tests rehearsals of small sales against a fake server, including malformed files. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { writeWorkbook } from '../spreadsheets/tables/write.ts'
import { readIncrementsFile } from './rehearsal/increments-file.ts'
import { readRecordedSale } from './rehearsal/recorded-sale.ts'
import { FakeHouse, operatorToken } from './testing/fake-house.ts'
import { type Ran, startVerb, temporaryFolder } from './testing/harness.ts'

const folder = temporaryFolder()
const smallSale = join(import.meta.dirname, 'testdata/small-sale.csv')
const head = 'auctionid,item,days,openbid,price,bidtime,bidder,bid'
let house: FakeHouse

beforeAll(async () => {
  house = await FakeHouse.open()
  writeFileSync(join(folder.path, 'operator.token'), operatorToken)
})
afterAll(async () => {
  await house.close()
  folder.remove()
})

const rehearse = (file: string, ...argv: string[]): Promise<Ran> =>
  startVerb(['rehearse', file, '--url', house.url, '--data', folder.path, ...argv]).ended
const json = (text: string): Record<string, unknown>[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))

const readSale = async (content: string | Uint8Array, options = {}) =>
  (await readRecordedSale(Buffer.from(content), { currency: 'USD', ...options })).auctions

function fileOf(text: string | Uint8Array): string {
  const file = join(folder.path, 'sale.csv')
  writeFileSync(file, text)
  return file
}

describe('rehearse', () => {
  it('CLI9 places bids in order of time and explains a hidden reserve', async () => {
    const ran = await rehearse(smallSale, '--json')
    const lines = json(ran.stdout)
    const byId = new Map(lines.map((line) => [line['auctionid'], line]))
    expect(byId.get('A1')).toMatchObject({
      item: 'Vase, "blue"',
      recordedPrice: 3050,
      obtainedPrice: 3050,
      recordedWinner: 'bob',
      obtainedWinner: 'bob',
      difference: null,
      bids: 3,
      bidsAccepted: 3,
    })
    expect(byId.get('A2')).toMatchObject({
      obtainedPrice: 4100,
      recordedPrice: 10_000,
      difference: 'hidden_reserve',
    })
    expect(byId.get('A3')).toMatchObject({
      recordedWinner: 'ann',
      obtainedWinner: 'ann',
      difference: null,
      bidsRefused: { bid_too_low: 1 },
    })
    expect(lines.at(-1)).toEqual({
      event: 'summary',
      auctions: 3,
      winners: 3,
      prices: 2,
      hidden_reserve: 1,
      plain_bids: 0,
      unexplained: 0,
      bids: 8,
      bidsAccepted: 7,
      bidsRefused: 1,
    })
    expect(ran).toMatchObject({ code: 0, stderr: '' })
  })

  it('prints a table in the order of the file, with the sum below', async () => {
    const ran = await rehearse(smallSale, '--concurrency', '1')
    const lines = ran.stdout.split('\n')
    expect(lines.slice(1, 4).map((line) => line.slice(0, 2))).toEqual(['A1', 'A2', 'A3'])
    expect(lines[2]).toContain('hidden_reserve')
    expect(ran.stdout).toContain('3 of 3 auctions have the recorded winner, 2 the recorded price;')
  })

  it('CLI9 a difference without an explanation exits 1', async () => {
    const file = fileOf(`${head}\nB1,Vase,3,1,99,0.1,ann,20\n`)
    const ran = await rehearse(file, '--json')
    expect(json(ran.stdout)).toMatchObject([
      { difference: 'differs', obtainedPrice: 100, recordedPrice: 9900 },
      { unexplained: 1 },
    ])
    expect(ran.code).toBe(1)
    expect(ran.stderr).toContain('1 of 1 auctions differ')
  })

  const plainSale = [
    head,
    ...Array.from({ length: 16 }, (_, lot) =>
      [10, 40, 90 + lot].map((amount, at) => `P${lot},Lot,1,10,${90 + lot},${at},b${at},${amount}`),
    ).flat(),
  ].join('\n')

  it('CLI15 a sale of plain bids is not explained by reserves: it exits 1, and with --exact it is exact', async () => {
    const asMaxima = await rehearse(fileOf(plainSale), '--json')
    expect(json(asMaxima.stdout).at(-1)).toMatchObject({
      prices: 0,
      hidden_reserve: 0,
      plain_bids: 16,
      unexplained: 16,
    })
    expect([asMaxima.code, asMaxima.stderr]).toEqual([1, expect.stringContaining('16 of 16 auctions differ')])
    expect((await rehearse(fileOf(plainSale))).stdout).toContain('try --exact')
    const exact = await rehearse(fileOf(plainSale), '--exact', '--json')
    expect(json(exact.stdout).at(-1)).toMatchObject({ prices: 16, winners: 16, unexplained: 0 })
    expect(exact.code).toBe(0)
  })

  it('CLI15 one auction that shows a hidden maximum makes reserves possible again', async () => {
    const ran = await rehearse(
      fileOf(`${plainSale}\nM,Lot,1,10,20.5,0,ann,50\nM,Lot,1,10,20.5,1,bob,20\n`),
      '--json',
    )
    expect(json(ran.stdout).at(-1)).toMatchObject({ hidden_reserve: 16, plain_bids: 0, unexplained: 0 })
  })

  it('CLI15 --exact explains nothing by a reserve', async () => {
    const ran = await rehearse(
      fileOf(`${head}\nX,Lot,1,10,70,0,ann,50\nX,Lot,1,10,70,1,bob,60\n`),
      '--exact',
      '--json',
    )
    expect(json(ran.stdout)).toMatchObject([
      { difference: 'differs', obtainedPrice: 6000 },
      { unexplained: 1 },
    ])
    expect(ran.code).toBe(1)
  })

  const table = (text: string): string => {
    const file = join(folder.path, 'increments')
    writeFileSync(file, text)
    return file
  }

  it.each([
    'from,step\n0,5\n100,10\n',
    '0;5\n100;10\n',
    '0:5,100:10\n',
    '[{"from":0,"step":500},{"from":10000,"step":1000}]',
  ])('CLI15 --increments plays it under the table of a file: %j', async (text) => {
    // Ann pays a step above bob's 45: 46 by the default table. His 41 is below the asking bid here.
    const rows = ['0,ann,60', '1,bob,41', '2,bob,45'].map((row) => `T,Lot,1,40,50,${row}`)
    const sale = fileOf([head, ...rows].join('\n'))
    const ran = await rehearse(sale, '--increments', table(text), '--json')
    expect(json(ran.stdout)).toMatchObject([
      { obtainedPrice: 5000, difference: null, bidsRefused: { bid_too_low: 1 } },
      { unexplained: 0 },
    ])
    expect(ran.code).toBe(0)
    expect((await rehearse(sale, '--json')).code).toBe(1)
  })

  it.each([
    ['1,000,5\n', /row 1, column C: "5" is too many: each row needs two values/],
    ['0,5\n1.000,10\n', /row 2, column A \(from\): "1.000" can mean/],
    ['from,step\n0,5\n1,000,10\n', /row 3, column C: "10" is beyond the last heading/],
    ['5,10\n', /the first band starts at 0/],
    ['a,b\n0,5\n', /row 1 has no column "from", "step"/],
    ['[{"from":0,"step":0.5}]', /integers in minor units/],
    ['[5', /not a table of increments/],
    ['', /the file is empty/],
  ])('CLI15 a faulty table exits 2: %j', async (text, words) => {
    const ran = await rehearse(smallSale, '--increments', table(text))
    expect([ran.code, ran.stdout]).toEqual([2, ''])
    expect(ran.stderr).toMatch(words)
  })

  it('an auction whose bids were all refused passes, and differs', async () => {
    const ran = await rehearse(fileOf(`${head}\nB1,Vase,3,50,20,0.1,ann,20\n`), '--json')
    expect(json(ran.stdout)[0]).toMatchObject({
      difference: 'differs',
      obtainedPrice: null,
      obtainedWinner: null,
    })
    expect(ran.code).toBe(1)
  })

  it('registers each bidder once and holds a bounded number of sockets', async () => {
    const rows = Array.from(
      { length: 300 },
      (_, at) => `C${at % 30},Lot,1,1,9,${at},bidder-${at % 200},${1 + at}`,
    )
    const biddersOf = () => [...house.tokens.values()].filter((subject) => /^b\d/.test(subject)).length
    const before = biddersOf()
    const ran = await rehearse(fileOf([head, ...rows].join('\n')), '--json', '--concurrency', '8')
    expect(biddersOf() - before).toBe(200)
    expect(json(ran.stdout).at(-1)).toMatchObject({ auctions: 30, winners: 30, bids: 300, bidsAccepted: 300 })
  })

  it('rows that contradict each other are noted; the first counts', async () => {
    const ran = await rehearse(
      fileOf(`${head}\nD1,Vase,3,1,1,0.1,ann,20\nD1,Vase,3,5,1.00,0.2,ann,30\n`),
      '--json',
    )
    expect(ran.code).toBe(0)
    expect(ran.stderr).toMatch(/sale\.csv: row 3, column D \(openbid\): "5" differs from row 2/)
    expect(ran.stderr).not.toContain('(price)')
  })

  it('of many such rows a few are noted, the others counted', async () => {
    const rows = Array.from({ length: 40 }, (_, at) => `E${at >> 2},Vase,3,1,${at},${at},ann,${at + 1}`)
    const { stderr } = await rehearse(fileOf([head, ...rows].join('\n')), '--json')
    const noted = stderr.split('\n').filter((line) => line.includes('sale.csv'))
    expect(noted).toHaveLength(6)
    expect(noted.at(-1)).toContain('5 more like these')
  })

  it('an interrupted rehearsal reports how many auctions ran', async () => {
    const running = startVerb(['rehearse', smallSale, '--url', house.url, '--data', folder.path])
    running.interrupt()
    expect(await running.ended).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('stopped after 0 of 3'),
    })
  })
})

describe('files that cannot be read', () => {
  it.each([
    ['', /the file is empty/],
    ['a,b,c\n', /row 1 has no column "auctionid", "item"/],
    [`${head}\n`, /contains no bids/],
    [`${head},bid\nA,b,3,1,2,0.1,ann,1,2\n`, /row 1: columns H and I both mean "bid"/],
    [`${head}\nA,b,3,1,2,0.1,ann\n`, /row 2, column H \(bid\): the cell is empty/],
    [`${head}\nA,b,3,1,2,0.1,ann,1,500\n`, /row 2, column I: "500" is beyond the last heading/],
    [
      `${head}\nA,b,3,1,2,0.1,ann,1\n\nA,b,3,1,2,0.1,ann,x\n`,
      /row 4, column H \(bid\): "x" is not an amount/,
    ],
    [`${head}\nA,b,3,1,2,0.1,ann,1.005\n`, /row 2, column H \(bid\): "1\.005" can mean 1005 or 1\.005 USD/],
    [`${head}\nA,b,3,€1,2,0.1,ann,1\n`, /column D \(openbid\): "€1" is not in USD/],
    [`${head}\nA,b,3,,2,0.1,ann,1\n`, /row 2, column D \(openbid\): the cell is empty/],
    [`${head}\nA,b,3,1,-2,0.1,ann,1\n`, /column E \(price\): "-2" is not an amount/],
    [`${head}\nA,b,3,1,2,noon,ann,1\n`, /column F \(bidtime\): "noon" is not a number/],
    [`${head}\nA,b,3,1,2,,ann,1\n`, /\(bidtime\): the cell is empty/],
    [`${head}\n,b,3,1,2,0.1,ann,1\n`, /\(auctionid\): the cell is empty/],
    [`${head}\nA,b,3,1,2,0.1,,1\n`, /\(bidder\): the cell is empty/],
    [`${head}\nA,"b,3,1,2,0.1,ann,1\n`, /row 2: a quoted field is not closed/],
    [`${head}\nA,"b"x,3,1,2,0.1,ann,1\n`, /row 2: text after the closing quote/],
  ])('%j', async (text, words) => {
    const auctionsBefore = house.auctions.size
    const ran = await rehearse(fileOf(text))
    expect(ran.stderr).toMatch(words)
    expect(ran.stderr.trimEnd().split('\n')).toHaveLength(1)
    expect([ran.code, ran.stdout, house.auctions.size]).toEqual([2, '', auctionsBefore])
  })
})

describe('CLI14 files in other forms', () => {
  const rows = [
    head,
    'A,Müller,3,1,9,0.1,Müller,5',
    'A,Müller,3,1,9,0.2,Möller,7',
    'A,Müller,3,1,9,0.3,Mäller,9',
  ]
  const latin1 = Buffer.from(`${rows.join('\r\n')}\r\n`, 'latin1')
  const biddersOf = async (content: string | Uint8Array) =>
    (await readSale(content)).flatMap(({ bids }) => bids.map(({ bidder }) => bidder))

  it('Latin-1 is read, with a note that quotes accented words', async () => {
    expect((await rehearse(fileOf(latin1))).stderr).toContain(
      'read as windows-1252: "Müller", "Möller", "Mäller"',
    )
    const named = await rehearse(fileOf(latin1), '--encoding', 'latin1', '--json')
    expect(named).toMatchObject({ code: 0, stderr: expect.stringContaining('"Möller"') })
    expect(json(named.stdout)[0]).toMatchObject({
      recordedWinner: 'Mäller',
      obtainedWinner: 'Mäller',
      bids: 3,
    })
    expect((await rehearse(fileOf(latin1), '--encoding', 'klingon')).stderr).toContain(
      '"klingon" is not an encoding',
    )
  })

  it.each([undefined, 'windows-1252'])(
    'windows-1252 keeps its punctuation, with --encoding %s',
    async (encoding) => {
      const bytes = Buffer.from(`${head}\nA,Cook\x92s pan \x96 \x805,3,1,9,1,ann,5`, 'latin1')
      expect(await readSale(bytes, { encoding })).toMatchObject([{ item: 'Cook’s pan – €5' }])
    },
  )

  it('byte-order marks say the encoding', async () => {
    const text = `\uFEFF${rows.join('\n')}`
    const utf16 = Buffer.from(text, 'utf16le')
    for (const bytes of [Buffer.from(text), utf16, Buffer.from(utf16).swap16()])
      expect(await biddersOf(bytes)).toEqual(['Müller', 'Möller', 'Mäller'])
  })

  it('text that lost characters earlier is refused', async () => {
    await expect(readSale(`${head}\nA,x,3,1,9,0.1,M\uFFFDller,5\n`)).rejects.toThrow(
      /line 2: .* lost a character/,
    )
  })

  it('reads a workbook, and CSV with a title, empty rows and formatted amounts', async () => {
    const headings = ['Auction ID', 'Item', 'Opening bid', 'Price', 'Bid time', 'Bidder', 'Bid']
    const cells = ['A', '12" vase', 25, 1200.5, new Date(1e12), 'ann', 1300]
    const workbook = await writeWorkbook([{ name: 'Bids', headings, rows: [cells] }])
    const csv = `Spring sale\n\n${headings}\n,,,\nA,12" vase,$25.00,"$1,200.50",2001-09-09 01:46:40,ann,"1,300"\n`
    for (const content of [workbook, csv])
      expect(await readSale(content)).toMatchObject([
        { item: '12" vase', openingBid: 2500, price: 120_050, bids: [{ amount: 130_000, time: 1e12 }] },
      ])
  })

  it('CLI15 reads increments from a workbook and from CSV as spreadsheets save it', async () => {
    const workbook = await writeWorkbook([
      {
        name: 'Steps',
        headings: ['From', 'Increment'],
        rows: [
          [0, 0.5],
          [1000, '2.5%/20'],
        ],
      },
    ])
    const files = [
      workbook,
      'Increments: spring\n\nStep;From\n0,50 €;0\n2,5 %/20;1.000,00 €\n',
      '0,0.50\r\n1000,2.5%/20\r\n',
    ]
    for (const content of files)
      expect((await readIncrementsFile(Buffer.from(content), 'f', { currency: 'EUR' })).bands).toEqual([
        { from: 0, step: 50 },
        { from: 100_000, step: 2000, stepBasisPoints: 250 },
      ])
  })

  it.each([
    [';', '0,1', '5,50'],
    ['\t', '0,1', '5,50'],
    [',', '0.1', '5.50'],
  ])('values separated by %j, with their fractions', async (separator, time, amount) => {
    const form = (line: string) => line.replaceAll(',', separator)
    const row = ['A', 'x', '3', '1', amount, time, 'ann', amount].join(separator)
    const text = `${form(head)}\r\n${row}\r\n`
    for (const whole of [text, `sep=${separator}\r\n${text}`])
      expect(await readSale(whole, { currency: 'EUR' })).toMatchObject([
        { price: 550, bids: [{ time: 0.1 }] },
      ])
  })

  it('a name is one in each of its normal forms', async () => {
    const names = await biddersOf(
      [head, 'A,x,3,1,9,1,Mu\u0308ller,5', 'A,x,3,1,9,2,M\u00fcller,6'].join('\n'),
    )
    expect(new Set(names).size).toBe(1)
  })

  const timed = async (...times: string[]) =>
    (
      await readSale([head, ...times.map((time, at) => `A,x,3,1,9,"${time}",b${at},5`)].join('\n'))
    )[0]?.bids.map(({ bidder }) => bidder)

  it('times may be dates, with a zone or without, in order of the moment', async () => {
    expect(await timed('2026-11-20T18:00:00+02:00', '2026-11-20T16:30:00Z', '2026-11-20T15:00:00Z')).toEqual([
      'b2',
      'b0',
      'b1',
    ])
    expect(await timed('2026-11-20 18:00:00.000002', '2026-11-20 18:00:00.000001')).toEqual(['b1', 'b0'])
    expect(await timed('2,123', '0,5', '1,25')).toEqual(['b1', 'b2', 'b0'])
    expect(await timed('5e-05', '1.5')).toEqual(['b0', 'b1'])
  })

  it.each([
    [
      ['2026-11-20T18:00:00Z', '2026-11-20T18:00:00'],
      /row 3, .* must have a time zone in all rows or in none/,
    ],
    [['2026-11-20T18:00:00Z', '0.5'], /row 3, .* is not a date and time/],
    [['2026-02-30T18:00:00Z'], /row 2, .* is not a number, or a date/],
    [['20.11.2026 18:00'], /row 2, .* is not a number, or a date/],
    [['0x10'], /row 2, .* is not a number/],
    [['1,234', '2,345'], /row 2, .* is ambiguous/],
    [['1,5', '1.234'], /row 2, .* has points in some rows and commas in others/],
  ])('times that leave a doubt are refused: %j', async (times, words) => {
    await expect(timed(...times)).rejects.toThrow(words)
  })
})

describe('readRecordedSale', () => {
  const sale = (...rows: string[]) => readSale([head, ...rows].join('\n'))

  it('CLI9 the winner bid most, the earliest at a tie, whatever the order of the file', async () => {
    const [auction] = await sale(
      'A,x,3,1,9,0.9,late,9',
      'A,x,3,1,9,0.2,early,9',
      'A,x,3,1,9,0.1,low,5',
      'A,x,3,1,9,0.2,same,4',
    )
    expect(auction).toMatchObject({ winner: 'early', price: 900, openingBid: 100 })
    expect(auction?.bids.map((bid) => bid.bidder)).toEqual(['low', 'early', 'same', 'late'])
  })

  it('columns may be in any order, with others between', async () => {
    const text = 'bid,bidder,extra,BidTime,price,openbid,item,auctionid\n5,ann,?,1,5,1,Vase,A\n'
    expect(await readSale(text)).toMatchObject([{ id: 'A', winner: 'ann', item: 'Vase' }])
  })
})
