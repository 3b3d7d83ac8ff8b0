import { describe, expect, it } from 'vitest'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { PurchaseBody } from '../../../protocol/sales/sale-answers.ts'
import { writeCsv, writeWorkbook } from '../tables/write.ts'
import { layOutLots } from './export-lots.ts'
import type { SaleLot } from './lots.ts'
import { matchPhotos } from './photos.ts'
import { readText } from './testing/read-text.ts'

const stored = (lot: number | string, more: Partial<SaleLot> = {}): SaleLot => ({
  lot: String(lot),
  title: 'Lamp',
  openingBid: 1_000,
  tags: [],
  status: 'open',
  hasBids: false,
  ...more,
})
const upload = { url: '/pictures/uploads/abc.jpg', width: 4, height: 3 }

describe('importing again', () => {
  it('applies a Bid Increment column, and an empty cell removes only a single step', async () => {
    const flat = { increments: [{ from: 0, step: 500 }] }
    const bands = { increments: [...flat.increments, { from: 9_000, step: 1_000 }] }
    const text =
      'Item #,Title,Starting bid,Bid Increment\n1,Lamp,10,$5\n2,Lamp,10,\n3,Lamp,10,\n4,Lamp,10,2.50\n'
    const { planned } = await readText(text, {
      existing: [stored(1, flat), stored(2, flat), stored(3, bands)],
    })
    expect(planned.map(({ outcome, terms }) => [outcome, terms.increments, terms.item])).toEqual([
      ['unchanged', flat.increments, undefined],
      ['changed', undefined, undefined],
      ['unchanged', bands.increments, undefined],
      ['added', [{ from: 0, step: 250 }], undefined],
    ])
  })

  it('changes only what the file has a column for', async () => {
    const item = { images: [upload], Wood: 'oak', maker: 'Kim', description: { en: 'Old', es: 'Vieja' } }
    const existing = [
      stored(1, { item, reserve: 5_000, buyNow: 9_000, private: { donor: 'Pat', notes: 'Fragile' } }),
    ]
    const { planned } = await readText('lot,description,wood,Photo,Donor,Buy now\n1,New,oak,,Sam,', {
      existing,
    })
    expect(planned[0]?.differences).toEqual([
      { field: 'buyNow', before: 9_000, after: undefined },
      { field: 'item.description', before: item.description, after: { en: 'New', es: 'Vieja' } },
      { field: 'private.donor', before: 'Pat', after: 'Sam' },
    ])
  })

  it('does not replace an opening bid with one from the estimate', async () => {
    const { lots } = await readText('lot,title,low,high\n1,Lamp,100,200', { existing: [stored(1)] })
    expect(lots[0]?.openingBid).toBe(1_000)
  })

  it('takes back a fact that now has private values', async () => {
    const { lots } = await readText('lot,extra\n1,pat@example.org', {
      existing: [stored(1, { item: { extra: 'Pat' } })],
    })
    expect([lots[0]?.item, lots[0]?.private]).toEqual([undefined, { extra: 'pat@example.org' }])
  })

  it('finds the lots of a file without numbers after rows are moved, added and corrected', async () => {
    const existing = ['Tea basket', 'Weekend in a cabbin', 'Kite', 'Kite'].map((title, at) =>
      stored(at + 1, { title }),
    )
    const { planned } = await readText(
      'title,opening\nKite,10\nRug,10\nTea basket,10\nWeekend in a cabin,10\nKite,10',
      { existing },
    )
    expect(planned.map(({ lot, outcome, row }) => `${lot} ${outcome} ${row}`)).toEqual([
      '1 unchanged 4',
      '2 changed 5',
      '3 unchanged 2',
      '4 unchanged 6',
      '5 added 3',
    ])
  })

  it('leaves a withdrawn lot as it is', async () => {
    const existing = [stored(1, { status: 'cancelled' })]
    const { planned } = await readText('lot,title,opening\n1,Lamp,20', { existing })
    expect(planned.map(({ outcome }) => outcome)).toEqual(['unchanged'])
  })
})

describe('CLI41 export, then import', () => {
  const formulas = ['=HYPERLINK("http://x")', '-5 °C', "'=1", "' @x", "'90s clock", 'A, "B"', '+1', 'Total']
  const existing = [
    ...formulas.map((title, at) => stored(at + 1, { title, item: { [title]: title } })),
    stored('8A', { item: 'Only a description\r\n', tags: ['a, b', 'c;d'], lotFee: 250, buyNow: 123_456 }),
    stored(9, {
      item: {
        description: { en: 'Brass', 'es-MX': 'Latón' },
        estimate: { low: 100, high: 150 },
        images: [upload],
        provenance: ['Kim\nLee'],
      },
    }),
    stored(10, {
      item: {
        estimate: '100-200',
        images: [{ url: 'https://a.example/1.jpg,' }],
        year: 1900,
        size: { w: 1 },
        Wood: ' oak ',
      },
    }),
    stored(11, {
      item: {
        name: 'Big Ben',
        category: 'Clocks',
        status: 'mint',
        title: 'Sir',
        low: 'tide',
        'reserve price': '4',
        donor: 'Acme',
        wood: 'elm',
        ref: '555-0100',
      },
    }),
    stored(12, {
      reserve: 40_000,
      related: ['ann'],
      private: { donor: 'Pat', 'Donor phone': '+1 555 0100', title: 'Dr' },
      item: { description: { es: 'Sola' }, value: 'N/A' },
    }),
  ]
  const views = existing.map(
    (lot) =>
      ({ ...lot, id: `s:${lot.lot}`, currency: 'USD', item: lot.item ?? null }) as unknown as AuctionView,
  )
  const staff = {
    terms: new Map(existing.map((lot) => [lot.lot, lot])),
    winners: new Map([['1', { paddle: 7, name: '=1+1' } as PurchaseBody]]),
  }

  it.each([
    ['CSV', {}],
    ['CSV', staff],
    ['a workbook', {}],
    ['a workbook', staff],
  ])('changes nothing through %s', async (format, data) => {
    const sheet = layOutLots(views, data)
    const content = format === 'CSV' ? writeCsv(sheet) : await writeWorkbook([sheet])
    if (typeof content === 'string') expect(content).not.toMatch(/(^|,)"?[=+@-]/m)
    for (const unknown of ['public', 'private'] as const) {
      const { errors, planned } = await readText(content, { existing, unknown })
      expect([errors, planned.flatMap(({ differences }) => differences), planned.length]).toEqual([
        [],
        [],
        existing.length,
      ])
    }
  })

  it("copies reserves and private fields to another sale, but not the buyers' names", async () => {
    const { lots } = await readText(writeCsv(layOutLots(views, staff)))
    expect(lots.at(-1)).toMatchObject({
      reserve: 40_000,
      related: ['ann'],
      private: existing.at(-1)?.private,
    })
    expect(JSON.stringify(lots)).not.toContain('1+1')
  })
})

describe('photos', () => {
  it('are matched by number, title or picture column, in order', () => {
    const lots = [
      { lot: '12', title: 'Kite' },
      { lot: '12A', title: 'Kite' },
      { lot: '3', title: 'Spa day' },
      { lot: '4', title: 'Dinner for 2', pictures: [{ url: 'img_7.jpg' }] },
    ]
    const names = [
      '12_10.jpg',
      '12_2.jpg',
      '012-1.JPG',
      '12.jpg',
      'Lot 12A.png',
      'spa-day (2).jpg',
      'Spa day.jpg',
      'Dinner for 2.jpg',
      'IMG_7.JPG',
      '12 Kite 11.jpg',
      'Kite.jpg',
      '99.jpg',
      'IMG_12.jpg',
    ]
    const { byLot, unmatched } = matchPhotos(names, lots)
    expect(Object.fromEntries(byLot)).toEqual({
      '12': ['12.jpg', '012-1.JPG', '12_2.jpg', '12_10.jpg', '12 Kite 11.jpg'],
      '12A': ['Lot 12A.png'],
      '3': ['Spa day.jpg', 'spa-day (2).jpg'],
      '4': ['IMG_7.JPG', 'Dinner for 2.jpg'],
    })
    expect(unmatched).toEqual(['Kite.jpg', '99.jpg', 'IMG_12.jpg'])
  })

  it('that a cell names must be supplied', async () => {
    const { errors } = await readText('lot,title,opening,images\n1,Lamp,1,"front view.jpg,back.jpg"', {
      photos: [new File(['x'], 'Front view.JPG')],
    })
    expect(errors).toMatchObject([{ code: 'picture_missing', row: 2, value: 'back.jpg' }])
  })
})
