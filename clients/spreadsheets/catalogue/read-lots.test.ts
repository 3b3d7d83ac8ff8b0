import { describe, expect, it } from 'vitest'
import { writeWorkbook } from '../tables/write.ts'
import { buildWorkbook, textRow } from '../testing/workbook.ts'
import { makeTemplate } from './template.ts'
import { readText } from './testing/read-text.ts'

async function readOpenings(currency: string, ...texts: string[]) {
  const rows = texts.map((text, at) => `${at + 1},Lamp,"${text}"`)
  const { errors, lots } = await readText(['lot,title,opening', ...rows].join('\n'), { currency })
  return errors.length > 0 ? errors.map(({ code }) => code) : lots.map(({ openingBid }) => openingBid)
}

describe('amounts', () => {
  it.each([
    ['USD', '#,##0.00\\ [$€-407]', '€ 1200'],
    ['USD', '&quot;£&quot;#,##0', '£ 1200'],
    ['USD', '[$CHF]\\ 0.00', 'CHF 1200'],
    ['USD', '[$R$-416]\\ 0.00', 'R$ 1200'],
    ['EUR', '#,##0\\ &quot;zł&quot;', 'zł 1200'],
    ['EUR', '_(&quot;$&quot;* #,##0.00_)', '$ 1200'],
    ['USD', '_(&quot;$&quot;* #,##0.00_)', undefined],
    ['CAD', '[$$-1009]#,##0.00', undefined],
    ['DKK', '[$kr.-406]\\ 0.00', undefined],
    ['PEN', '&quot;S/.&quot;\\ 0.00', undefined],
    ['USD', '#,##0.00\\ _€', undefined],
    ['USD', '[$-407]0.00E+00', undefined],
    ['USD', '0&quot; each&quot;', undefined],
    ['USD', 'General', undefined],
    ['EUR', 7, undefined],
  ])('in %s, a workbook’s number with the format %s is refused as %s', async (currency, format, value) => {
    const row = textRow(2, '1', 'Lamp').replace('</row>', '<c s="1"><v>1200</v></c></row>')
    const file = buildWorkbook({ Lots: textRow(1, 'lot', 'title', 'opening') + row }, { formats: [format] })
    const { errors, lots } = await readText(file, { currency })
    expect(errors).toMatchObject(value === undefined ? [] : [{ code: 'amount_currency', row: 2, value }])
    if (value === undefined) expect(lots).toMatchObject([{ openingBid: 120_000 }])
  })

  it.each([
    ['USD', '$1,200.00 ', 120_000],
    ['USD', '$1,200', 120_000],
    ['USD', 'US$ 25', 2_500],
    ['USD', '3.0025E+02', 30_025],
    ['USD', '1.23E+05', 'amount_invalid'],
    ['USD', '1 200', 120_000],
    ['USD', '19.989999999999998', 1_999],
    ['EUR', '1.200,00 €', 120_000],
    ['EUR', '1.200 €', 120_000],
    ['EUR', '12,5', 1_250],
    ['CHF', 'CHF 1’200.-', 120_000],
    ['PEN', 'S/. 80', 8_000],
    ['JPY', '¥1,200', 1_200],
    ['KWD', '1.200', 1_200],
    ['USD', '1.200', 'amount_ambiguous'],
    ['EUR', '1,200', 'amount_ambiguous'],
    ['EUR', '1.200', 'amount_ambiguous'],
    ['USD', '€25', 'amount_currency'],
    ['USD', '25 CAD', 'amount_currency'],
    ['USD', 'CA$25', 'amount_currency'],
    ['USD', '1$2', 'amount_invalid'],
    ['USD', '-10', 'amount_invalid'],
    ['USD', '(10)', 'amount_invalid'],
    ['USD', '10%', 'amount_invalid'],
    ['USD', 'Priceless', 'amount_invalid'],
    ['USD', '', 'cell_empty'],
    ['USD', '#REF!', 'cell_error'],
  ])('in %s, "%s" is %s', async (currency, text, expected) => {
    expect(await readOpenings(currency, text)).toEqual([expected])
  })

  it("takes the decimal mark from the file's other amounts", async () => {
    expect(await readOpenings('EUR', '1.200', '12,50')).toEqual([120_000, 1_250])
    expect(await readOpenings('USD', '1,200', '12,50')).toEqual(['amount_ambiguous'])
  })

  it('reads the numbers of a workbook, and reports rounding', async () => {
    const rows = [
      [1, 'Lamp', 0.1 + 0.2],
      [2, 'Rug', 100 / 3],
      [3, 'Jug', 1.234],
    ]
    const { errors, lots, notices } = await readText(
      await writeWorkbook([{ name: 'Lots', headings: ['lot', 'title', 'opening'], rows }]),
    )
    expect(lots.map(({ openingBid }) => openingBid)).toEqual([30, 3_333])
    expect(notices).toMatchObject([{ code: 'amount_rounded', row: 3 }])
    expect(errors).toMatchObject([{ code: 'amount_decimals', row: 4, column: 'C', value: '1.234' }])
  })
})

describe('CLI41 rows', () => {
  it("reads a charity's working sheet", async () => {
    const { errors, lots, notices } = await readText(
      [
        'Harvest dinner;;;;;;',
        'Item #;Item name;Starting bid;Buy now;FMV;Donor;Donor phone',
        'Baskets;;;;;;',
        '001;Tea basket;$25.00 ;N/A;$60;Acme;555-0100',
        '#2a;"Lunch with\nthe mayor";$1,200.00;;Priceless;;',
        ';;;;;;',
        '3.0;Kite;5;9;;;',
        '4;;;;;;',
        ';Total;$1,230.00;;;;',
      ].join('\r\n'),
    )
    expect(errors).toEqual([])
    expect(lots).toEqual([
      {
        lot: '1',
        title: 'Tea basket',
        openingBid: 2_500,
        item: { value: '$60' },
        private: { donor: 'Acme', 'Donor phone': '555-0100' },
      },
      { lot: '2A', title: 'Lunch with the mayor', openingBid: 120_000, item: { value: 'Priceless' } },
      { lot: '3', title: 'Kite', openingBid: 500, buyNow: 900 },
    ])
    expect(notices.map(({ code, row }) => `${code} ${row}`)).toEqual([
      'title_skipped 1',
      'row_skipped 3',
      'row_skipped 8',
      'row_skipped 9',
      'read_as_empty 4',
    ])
  })

  it("names the row, the column and the value of every error, in the user's terms", async () => {
    const rows = [
      '1,Lamp,,,',
      '2,,10,,',
      ',Lamp,10,,',
      '4/B,Lamp,10,,',
      '01,Lamp,10,,',
      '6,Lamp,10,30,20',
      `7,${'x'.repeat(201)},1,,`,
      '8,La\u202Emp,1,,',
    ]
    const { errors } = await readText(['Lot #,Item name,Starting bid,Reserve,Buy now', ...rows].join('\n'))
    expect(errors.map(({ code, column, row }) => `${column}${row} ${code}`)).toEqual([
      'C2 cell_empty',
      'B3 cell_empty',
      'A4 cell_empty',
      'A5 lot_invalid',
      'A6 lot_repeated',
      'E7 amount_too_low',
      'B8 text_too_long',
      'B9 text_hidden',
    ])
    expect(errors[0]?.message).toBe('row 2, column C "Starting bid" is empty: every lot needs an opening bid')
    expect(errors[5]?.message).toBe('row 7, column E "Buy now": "20" is below "Reserve", which is "30"')
    expect((await readText('lot,title,opening')).errors).toMatchObject([{ code: 'no_lots' }])
    expect((await readText('lot,title\n1,Lamp')).errors).toMatchObject([
      { code: 'column_missing', field: 'opening' },
    ])
  })

  it('opens a lot that has only an estimate at half of it, and says so', async () => {
    const { lots, notices } = await readText(
      'lot,title,LowEst,HighEst,Estimate\n1,Lamp,"1,000",1500,\n2,Rug,,,$75 - $90',
    )
    expect(lots).toMatchObject([
      { openingBid: 50_000, item: { estimate: { low: 100_000, high: 150_000 } } },
      { openingBid: 3_800, item: { estimate: { low: 7_500, high: 9_000 } } },
    ])
    expect(notices).toMatchObject([{ code: 'opening_from_estimate', detail: '2' }])
    expect((await readText('lot,title,opening,low,high\n1,Lamp,1,20,10')).errors).toMatchObject([
      { code: 'amount_too_low' },
    ])
  })

  it.each([
    'description,description:es',
    'Description (en),Descripción',
    'Description,Description (es)',
    'Description,Descripción',
  ])('keeps both languages of %s', async (headings) => {
    const { lots } = await readText(`lot,title,opening,${headings}\n1,Lamp,1,Brass,Latón`)
    expect(lots[0]?.item).toEqual({ description: { en: 'Brass', es: 'Latón' } })
  })

  it.each([',', ', ', ' ', ';', '|', '\n'])(
    'splits pictures at %j, but not inside an address',
    async (separator) => {
      const urls = ['https://a.example/w_9,h_9/1.jpg', 'https://a.example/2?s=1', 'https://a.example/3.png']
      const { lots } = await readText(
        `lot,title,opening,images\n1,Lamp,1,"${urls.join(separator)}${separator}"`,
      )
      expect(lots[0]?.item).toEqual({ images: urls.map((url) => ({ url })) })
    },
  )

  it('reads fees, related accounts, provenance and Windows-1252', async () => {
    const text =
      'lot,title,opening,fee,related,provenance\n1,Baker\x92s rack \x96 \x8040,10,2.50,ann; bob,"Kim\nLee"'
    expect((await readText(Buffer.from(text, 'latin1'))).lots).toMatchObject([
      {
        title: 'Baker’s rack – €40',
        lotFee: 250,
        related: ['ann', 'bob'],
        item: { provenance: ['Kim', 'Lee'] },
      },
    ])
  })

  it('refuses 600,000 rows without reading them', async () => {
    const bytes = Buffer.from(`lot,title,opening\n${'1,Lamp,10\n'.repeat(600_000)}"`)
    await expect(readText(bytes)).rejects.toThrow('a sale can have at most 10000 lots')
  })

  it.each([
    ['csv', 'en'],
    ['xlsx', 'es'],
  ] as const)('knows every column of the %s template in %s', async (format, language) => {
    const { columns, errors, lots } = await readText(await makeTemplate(format, { language }))
    expect(columns.map(({ target }) => target).join(' ')).toBe(
      'lot title description tags opening reserve buynow low high value images consignor donor notes',
    )
    expect([errors, lots[0]?.openingBid]).toEqual([[], 10_000])
  })
})
