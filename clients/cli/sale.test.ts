import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { AuctionView } from '../../protocol/auction-view.ts'
import type { PurchaseBody } from '../../protocol/sale-answers.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { readCatalogue } from '../core/catalogue/read.ts'
import { catalogueText } from './catalogue.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

const plan = { currency: 'EUR', durationMs: 60_000, everyMs: 1_000 }

describe('a catalogue', () => {
  it('CLI41 is read with a fault for each wrong line, in the currency of the sale', () => {
    const lines = Array.from({ length: 5_000 }, (_, at) => `${at + 1},Clock ${at + 1},10.50,oak`)
    const wrong: readonly (readonly [number, string])[] = [
      [7, '007,Clock,10'],
      [900, '900,,10'],
      [1_200, '1200,Clock,10.505'],
      [1_201, '1201,Clock'],
      [4_999, '12,Clock,10'],
      [5_000, '5000,Clock,1,a,b'],
    ]
    for (const [line, text] of wrong) lines[line - 1] = text
    const { faults, lots } = readCatalogue(['lot,title,opening,wood', ...lines].join('\n'), 'c.csv', plan)
    expect(faults.map((fault) => Number(/^c\.csv:(\d+):/.exec(fault)?.[1]) - 1)).toEqual(
      wrong.map(([at]) => at),
    )
    expect(lots[0]).toEqual({
      lot: '1',
      title: 'Clock 1',
      openingBid: 1_050,
      currency: 'EUR',
      durationMs: 60_000,
      tags: [],
      item: { wood: 'oak' },
    })
    expect(lots[1]?.durationMs).toBe(61_000)
    const yen = readCatalogue('lot,title,opening\n1,Clock,1200', 'c.csv', { ...plan, currency: 'JPY' })
    expect(yen.lots[0]?.openingBid).toBe(1_200)
  })

  it('CLI41 may be JSON, and is refused whole where it is neither', () => {
    const lots = [
      { lot: '1', title: 'Clock', openingBid: 100 },
      5,
      { lot: '1', title: 'Clock', openingBid: 100 },
    ]
    expect(readCatalogue(JSON.stringify(lots), 'c.json', plan).faults).toEqual([
      'c.json, entry 2: not an object',
      'c.json, entry 3: lot 1 appears twice',
    ])
    expect(() => readCatalogue('number,title\n1,Clock', 'c.csv', plan)).toThrow(
      'c.csv:1: no column lot, opening',
    )
    expect(readCatalogue('lot,title,opening', 'c.csv', plan).faults).toEqual(['c.csv: no lots'])
  })

  it("an exported buyer's name stays text, and is not published by an import", () => {
    const lot = {
      id: 'sale:1',
      title: 'Clock',
      openingBid: 100,
      currency: 'EUR',
      tags: [],
      item: { name: 'Big Ben' },
    }
    const winners = new Map([['1', { paddle: 7, name: '=1+1' } as PurchaseBody]])
    const written = catalogueText([lot as unknown as AuctionView], winners)
    expect(written).toMatch(/,winner,paddle,name\n.*,7,'=1\+1$/)
    expect(readCatalogue(written, 'c.csv', plan).lots[0]?.item).toEqual({ name: 'Big Ben' })
  })

  it('CLI41 is written without formulas, and read again as it was', () => {
    const titles = ['=HYPERLINK("http://x")', '-5 °C', "'=1", "' @x", "'90s clock", 'A, "B"', '+1']
    const lots = titles.map((title, at) => ({
      ...{
        id: `sale:${at + 1}`,
        title,
        openingBid: 100,
        currency: 'EUR',
        tags: [],
        item: { [title]: title },
      },
    }))
    const written = catalogueText(lots as unknown as AuctionView[])
    for (const fields of parse(written)) for (const field of fields) expect(field).not.toMatch(/^[=+\-@]/)
    const read = readCatalogue(written, 'c.csv', plan)
    expect(read.faults).toEqual([])
    expect(read.lots.map(({ title }) => title)).toEqual(titles)
    expect(read.lots.map(({ item }) => Object.values(item as object))).toEqual(titles.map((title) => [title]))
  })

  it('CLI41, CHARGE4 has fees of lots, and is written with them', () => {
    const { lots } = readCatalogue('lot,title,opening,fee\n1,Clock,10,2.50\n2,Map,5,', 'c.csv', plan)
    expect(lots.map(({ lotFee }) => lotFee)).toEqual([250, undefined])
    const views = lots.map((one) => ({ ...one, id: `sale:${one.lot}`, item: null, status: 'open' }))
    const written = catalogueText(views as unknown as AuctionView[])
    expect(written.split('\n')[0]).toBe('lot,title,opening,buynow,fee,tags,status,hammer,winner,paddle,name')
    expect(readCatalogue(written, 'c.csv', plan).lots.map(({ lotFee }) => lotFee)).toEqual([250, undefined])
  })

  it('CLI41, PADDLE6 has accounts that are related to who consigned a lot', () => {
    const { lots } = readCatalogue('lot,title,opening,related\n1,Clock,10,ann; bob\n2,Map,5,', 'c.csv', plan)
    expect(lots.map(({ item, related }) => [item, related])).toEqual([
      [undefined, ['ann', 'bob']],
      [undefined, undefined],
    ])
  })

  it('CLI41, SALE10 has what a lot is, in columns of its own', () => {
    const images = 'https://a.example/1.jpg https://a.example/2.jpg'
    const heading = 'lot,title,opening,low,high,description:en,description:es,images,provenance,wood'
    const line = `1,Clock,10,1000,"1,500.50",A clock,Un reloj,${images},"John Harrison\nPrivate",oak`
    const [file, wrong] = [line, line.replace('1000', '2000')].map((one) =>
      readCatalogue(`${heading}\n${one}`, 'c.csv', plan),
    )
    expect(file?.faults).toEqual([])
    expect(file?.lots[0]?.item).toEqual({
      description: { en: 'A clock', es: 'Un reloj' },
      estimate: { low: 100_000, high: 150_050 },
      images: [{ url: 'https://a.example/1.jpg' }, { url: 'https://a.example/2.jpg' }],
      provenance: ['John Harrison', 'Private'],
      wood: 'oak',
    })
    expect(wrong?.faults).toEqual([expect.stringContaining('c.csv:2: item must describe a lot: estimate')])

    const known = { url: 'https://a.example/3.jpg', width: 40, height: 30, alt: 'A "face", white' }
    const items = [file?.lots[0]?.item, { images: [known], estimate: 'on request' }, { description: 'Old' }]
    const lots = items.map((item, at) => ({
      id: `sale:${at + 1}`,
      title: 'A',
      openingBid: 1,
      tags: [],
      item,
    }))
    const written = catalogueText(
      lots.map((lot) => ({ ...lot, currency: 'EUR' })) as unknown as AuctionView[],
    )
    expect(readCatalogue(written, 'c.csv', plan).lots.map(({ item }) => item)).toEqual(items)
  })
})

describe('sale and lot', () => {
  const folder = temporaryFolder()
  let house: TestHouse
  beforeAll(async () => {
    house = await TestHouse.open()
  })
  afterAll(async () => {
    await house.close()
    folder.remove()
  })

  const martillo = (...argv: readonly string[]) =>
    startVerb(argv, {
      MARTILLO_URL: house.server.url,
      MARTILLO_DATA_DIR: folder.path,
      MARTILLO_TOKEN: house.operatorToken,
    }).ended

  it('CLI41 says what each column becomes, and publishes a private one only on request', async () => {
    const { id } = JSON.parse((await martillo('sale', 'create', '--title', 'Oak', '--json')).stdout)
    const file = join(folder.path, 'consigned.csv')
    writeFileSync(
      file,
      'lot,title,opening,Reserve Price,Consigner,Donor,Wood\n1,Chest,100,400,"Pat, 555-0100",Acme,oak',
    )
    const dry = await martillo('sale', 'import', id, file, '--dry-run', '--json')
    const uses = JSON.parse(dry.stdout).columns.map(({ use }: { use: string }) => use)
    expect(uses).toEqual(['field', 'field', 'field', 'secret', 'left_out', 'left_out', 'fact'])
    const { code, stderr } = await martillo('sale', 'import', id, file, '--public', 'donor')
    expect(code).toBe(0)
    expect(stderr).toMatch(
      /Reserve Price +reserve \(secret\)\nConsigner +left out.*\nDonor +public fact.*\nWood +public fact/,
    )
    const { body } = await house.ask(`/auctions/${id}:1`)
    expect([body['reserve'], body['item']]).toEqual(['not_met', { donor: 'Acme', wood: 'oak' }])
  })

  it('records and lists deposits', async () => {
    const made = await martillo(
      'sale',
      'create',
      '--title',
      'Maps',
      '--currency',
      'EUR',
      '--deposit',
      '50:4',
      '--json',
    )
    const { id } = JSON.parse(made.stdout)
    await martillo('sale', 'admit', id, 'dora')
    const paid = await martillo('sale', 'deposit', id, 'dora', '75', '--reference', 'SEPA-1')
    expect(paid.stdout).toMatch(/limit +300\.00 EUR\ndeposit +75\.00 EUR/)
    const back = ['deposit', id, 'dora', '75', '--reference', 'SEPA-2', '--refunded'] as const
    expect(await martillo('sale', ...back, '--forfeited')).toMatchObject({ code: 2 })
    expect(await martillo('sale', ...back)).toMatchObject({ code: 0 })
    expect((await martillo('sale', 'deposits', id)).stdout).toMatch(/1 +dora +75\.00 EUR +refunded +SEPA-2/)
  })

  it('SALE12 a sale is made, filled from a file, led and exported', async () => {
    const charges = [
      '--premium',
      '0:25%,500:12.5%',
      '--tax',
      '20%',
      '--tax-on',
      'premium',
      '--fee',
      '1.50',
      '--closes-every',
      '45s',
    ]
    const made = await martillo(
      'sale',
      'create',
      '--title',
      'Clocks',
      '--currency',
      'EUR',
      ...charges,
      '--json',
    )
    expect(made).toMatchObject({ code: 0, stderr: '' })
    const { id } = JSON.parse(made.stdout)
    expect((await martillo('sale', 'show', id)).stdout).toMatch(
      /1,000.00 EUR costs 1,226.50 EUR[\s\S]*a lot every 45s/,
    )

    const file = join(folder.path, 'catalogue.csv')
    writeFileSync(file, 'lot,title,opening,wood\n2,"A clock, tall",10,oak\n1,Another,20.50,\n1,Third,5,\n')
    const refused = await martillo('sale', 'import', id, file)
    expect(refused.code).toBe(2)
    expect(refused.stderr).toContain('catalogue.csv:4: lot 1 appears twice')
    expect((await martillo('sale', 'show', id, '--json')).stdout).toContain('"lots":0')
    const catalogue = 'lot,title,opening,wood\n2,"A clock, tall",10,oak\n1,Another,20.50,\n'
    writeFileSync(file, catalogue)
    expect((await martillo('sale', 'import', id, file, '--dry-run')).stdout).toContain('2 lots are valid')
    const opensAt = new Date(Date.now() + 3_600_000).toISOString()
    // A run that broke off is repeated.
    for (let time = 0; time < 2; time++)
      expect(await martillo('sale', 'import', id, file, '--opens-at', opensAt)).toMatchObject({ code: 0 })

    const lots = (await martillo('sale', 'export', id, '--json')).stdout.trim().split('\n')
    const [first = 0, second = 0] = lots.map((lot) => JSON.parse(lot).closesAt)
    // In the order of the file, which has lot 2 first.
    expect(first - second).toBe(45_000)

    expect((await martillo('lot', 'open', `${id}:2`)).stdout).toContain('open, closes in 1h')
    expect(await martillo('sale', 'admit', id, 'ann', '--limit', '100')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/may owe at current prices +0\.00 EUR/),
    })
    expect((await martillo('lot', 'ask', `${id}:2`, '15')).stdout).toContain('15.00 EUR')
    expect((await martillo('lot', 'bid', `${id}:2`, '1', '101')).stderr).toContain('owe more')
    expect((await martillo('lot', 'bid', `${id}:2`, '1', '40')).stdout).toContain('40.00 EUR by bidder-1')
    expect((await martillo('lot', 'retract', `${id}:2`, '--reason', 'a slip')).stdout).toContain('no bid yet')
    await martillo('lot', 'bid', `${id}:2`, '1', '30')
    expect(await martillo('lot', 'warn', `${id}:2`)).toMatchObject({ code: 0 })
    expect((await martillo('auction', 'close', `${id}:2`)).stdout).toContain('sold to bidder-1 for 30.00 EUR')
    const reopened = await martillo('lot', 'reopen', `${id}:2`, '--reason', 'a bid was not seen')
    expect(reopened.stdout).toContain('open, closes in 1h')
    await martillo('auction', 'close', `${id}:2`)
    const bill = (await martillo('sale', 'purchases', id)).stdout
    // 25% of 30.00 is 7.50, and 20% of that 1.50.
    expect(bill).toMatch(/2 +1 +ann +30\.00 EUR +7\.50 EUR +1\.50 EUR +1\.50 EUR +40\.50 EUR/)
    expect((await martillo('sale', 'purchases', id, '--paddle', '2')).stdout).toBe(
      'nothing has been sold yet\n',
    )
    const exported = (await martillo('sale', 'export', id)).stdout
    expect(exported).toBe(
      [
        'lot,title,opening,buynow,tags,wood,status,hammer,winner,paddle,name',
        '1,Another,20.50,,,,scheduled,,,,',
        '2,"A clock, tall",10.00,,,oak,sold,30.00,bidder-1,1,',
        '',
      ].join('\n'),
    )
    expect(readCatalogue(exported, 'e.csv', plan)).toMatchObject({
      faults: [],
      lots: [
        { lot: '1', openingBid: 2_050 },
        { lot: '2', item: { wood: 'oak' } },
      ],
    })
    expect((await martillo('sale', 'remove', id)).code).toBe(1)
    expect((await martillo('sale', 'list')).stdout).toContain(id)
  })
})
