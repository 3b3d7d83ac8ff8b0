import { unzipSync, zipSync } from 'fflate'
import { describe, expect, it } from 'vitest'
import { buildWorkbook, textRow } from '../testing/workbook.ts'
import { readLotNumber } from './cell-values.ts'
import { readClosingTime } from './closing-times.ts'
import type { SaleLot } from './lots.ts'
import { readText } from './testing/read-text.ts'

describe('a workbook', () => {
  const head = textRow(1, 'Lot', 'Title', 'Opening', 'Description')
  const row = (number: number, cells: string) =>
    textRow(number, `${number}`, 'Vase').replace('</row>', `${cells}</row>`)

  it('is read as it is shown', async () => {
    const rows = [
      '<cols><col min="4" max="9" hidden="1"/></cols>',
      head,
      row(2, '<c s="1"><v>19.996</v></c><c t="str"><v>Chipped</v></c>'),
      row(3, '<c t="inlineStr"><v>25</v><is><t>25</t></is></c><c t="e" vm="1"><v>#VALUE!</v></c>'),
      '<hyperlink ref="B2"/>',
    ]
    const { lots, notices } = await readText(
      buildWorkbook({ Lots: rows.join('') }, { formats: ['$#,##0.00'] }),
    )
    expect(lots).toEqual([
      { lot: '2', title: 'Vase', openingBid: 2_000, private: { Description: 'Chipped' } },
      { lot: '3', title: 'Vase', openingBid: 2_500 },
    ])
    expect(notices.map(({ code }) => code)).toEqual(['pictures_skipped', 'links_skipped', 'amount_rounded'])
  })

  it('may keep its parts in any folder', async () => {
    const parts = Object.entries(unzipSync(buildWorkbook({ Lots: head + row(2, '<c><v>5</v></c>') })))
    const moved = zipSync({
      ...Object.fromEntries(parts.map(([path, bytes]) => [path.replace('xl/', 'my book/'), bytes])),
      '_rels/.rels': Buffer.from(
        '<Relationships><Relationship Type="x/officeDocument" Target="./my%20book/workbook.xml"/></Relationships>',
      ),
    })
    expect((await readText(moved)).lots).toMatchObject([{ openingBid: 500 }])
  })
})

it('judges a column by its values, and reads a heading that explains itself', async () => {
  const { columns } = await readText(
    'no,Tag,Item name (as printed),Start,Starting bid - 40% of value,Description (internal),Value (last year)\n,A1,Rug,Friday,5,Worn,9',
    { unknown: 'private' },
  )
  expect(columns.map(({ target }) => target).join(' ')).toBe(
    'private lot title private opening private private',
  )
})

it('refuses a closing time or a lot number that a spreadsheet has converted', async () => {
  const { errors } = await readText('lot,title,opening,Closing time\nJan-12,Rug,5E+00,46452.85')
  expect(errors.map(({ code }) => code)).toEqual(['lot_invalid', 'time_invalid'])
})

it('reads lot numbers with a prefix', () => {
  expect(['l-007', 'a 101', 'Lot L–2b', 'North-1', 'No12', 'Table 3'].map(readLotNumber)).toEqual([
    'L-7',
    'A101',
    'L-2B',
    'NORTH-1',
    '12',
    undefined,
  ])
})

it('names each value that a receipt cannot state', async () => {
  const { notices } = await readText('lot,title,opening,FMV\n1,Rug,5,C$100\n2,Jug,5,€100\n3,Mug,5,2 x 50', {
    currency: 'CAD',
  })
  expect(notices).toMatchObject([3, 4].map((row) => ({ code: 'value_unread', row })))
})

it.each([
  ['8:30 PM', '2027-03-07T01:30Z'],
  ['20:30:00', '2027-03-07T01:30Z'],
  ['3/6/27 8pm', '2027-03-07T01:00Z'],
  ['06/03/2027 20:00', '2027-03-07T01:00Z'],
  ['March 5, 2027 12:15 p.m.', '2027-03-05T17:15Z'],
  ['8:30', undefined],
  ['7/8/2027 20:00', undefined],
  ['Friday 8 pm', undefined],
])('reads the closing time %s as %s', (text, moment) => {
  expect(readClosingTime(text, 'America/Lima', Date.parse('2027-03-07T02:00Z'))).toBe(
    moment && Date.parse(moment),
  )
})

describe('a bid stays on its item', () => {
  const existing = ['Bakery', 'Day spa'].map(
    (description, at): SaleLot => ({
      lot: `${at + 1}`,
      title: 'Gift card',
      openingBid: 500,
      item: { description },
      status: 'open',
      hasBids: at === 1,
    }),
  )
  const head = 'title,description,opening'

  it('when rows without numbers are sorted', async () => {
    const { planned } = await readText(
      `${head}\nGift card,Cinema,5\nGift card,Day spa,5\nGift card,Bakery,5`,
      { existing },
    )
    expect(planned.map(({ outcome, row }) => `${outcome} ${row}`)).toEqual([
      'unchanged 4',
      'unchanged 3',
      'added 2',
    ])
  })

  it.each([
    [`${head}\nGift card,Cinema,5`, 'lot_ambiguous'],
    [`${head}\nGift card,Cinema,5\nGift card,Bakery,5`, 'lot_ambiguous'],
    [`lot,${head}\n2,Gift card,Bakery,5\n1,Gift card,Day spa,5`, 'lots_moved'],
    [`lot,${head}\n2,Kite,,5`, 'lot_ambiguous'],
  ])('because %j is a question', async (text, code) => {
    expect((await readText(text, { existing })).errors).toMatchObject([
      code === 'lots_moved' ? { code } : { code, row: 2 },
    ])
  })
})

describe('a workbook with dates and several sheets', () => {
  const head = textRow(1, 'Lot', 'Title', 'Opening', 'Valid')
  const voucher = (cell: string) => textRow(2, '1', 'Voucher', '25').replace('</row>', `${cell}</row>`)

  it.each([
    ['mmmm yyyy', '<c s="1"><v>46539</v></c>', 'June 2027'],
    ['mmm-yy', '<c s="1" t="d"><v>2027-06-01T00:00:00</v></c>', 'Jun-27'],
    ['yyyy', '<c s="1"><v>46539</v></c>', '2027'],
    ['d mmm', '<c s="1"><v>46539</v></c>', '1 Jun'],
    ['d/m/yyyy', '<c s="1"><v>46539</v></c>', '2027-06-01'],
  ])('adds no day or year to a date shown as %s', async (format, cell, valid) => {
    const { lots } = await readText(buildWorkbook({ Lots: head + voucher(cell) }, { formats: [format] }))
    expect(lots[0]?.item).toEqual({ valid })
  })

  it('ignores the size of the other sheets, and names a chosen sheet that is too long', async () => {
    const members = Array.from({ length: 12_000 }, (_, at) => textRow(at + 2, `Member ${at}`)).join('')
    const wide = '<row r="1"><c r="XFD1"><v>1</v></c></row>'
    const { lots } = await readText(buildWorkbook({ Members: members, Lots: head + voucher(''), Wide: wide }))
    expect(lots).toMatchObject([{ title: 'Voucher', openingBid: 2_500 }])
    await expect(readText(buildWorkbook({ Members: head + members, Wide: wide }))).rejects.toThrow(
      'sheet "Members": a sale can have at most',
    )
  })
})

describe('a file without titles', () => {
  const rest = 'Forty prints in fair condition, some with foxing and short tears at the margins. '
    .repeat(3)
    .trim()

  it.each([
    ['Lot,Description,Opening', `Harbour scenes. ${rest}`, 'Harbour scenes'],
    ['Lot,Details,Opening', `<b>Harbour scenes</b><br>${rest}`, 'Harbour scenes'],
    [
      'Lot,Item Description,Opening',
      `Views of St. Ives by J. Hill, c. 1850\n${rest}`,
      'Views of St. Ives by J. Hill, c. 1850',
    ],
    ['Lot,Description,Opening,Title', 'Oak chairs '.repeat(30).trim(), `${'Oak chairs '.repeat(9).trim()}…`],
  ])('takes them from long descriptions under %s, and keeps the text', async (head, description, title) => {
    const file = `${head}\n1,"${description}",5\n2,Two maps,5`
    const { errors, lots, notices } = await readText(file)
    expect(errors).toEqual([])
    expect(lots).toMatchObject([{ title, item: { description } }, { title: 'Two maps' }])
    expect(notices).toMatchObject([{ code: 'title_from_description' }])
    const existing = [{ ...lots[0], status: 'open', hasBids: false } as SaleLot]
    expect((await readText(file, { existing })).errors).toEqual([])
  })

  it('takes them from a description in one language', async () => {
    expect((await readText(`Lot,Description (es),Opening\n1,"Dos mapas. ${rest}",5`)).lots).toMatchObject([
      { title: 'Dos mapas', item: { description: { es: `Dos mapas. ${rest}` } } },
    ])
  })
})

it.each([
  ['Item Donated Title', 'Vase', 'title'],
  ['Título del artículo donado', 'Jarrón', 'title'],
  ['Artwork Title', 'Dawn', 'title'],
  ['Item Starting Bid', '25', 'opening'],
  ['Committee Approved Minimum Bid ($)', '25', 'opening'],
  ['Item Donated Value', '25', 'value'],
  ['Item Fair Market Value', '25', 'value'],
  ['Item Buy Now Price', '25', 'buynow'],
  ['Donation Description', 'Blue', 'description'],
  ['Auction Lot Number', '7', 'lot'],
  ['Title Sponsor', 'Acme', 'public'],
  ['Job Title', 'Chef', 'public'],
  ['Donor Title', 'Dr', 'private'],
  ['Internal Description', 'Chipped', 'private'],
  ['Last Year Starting Bid', '25', 'public'],
  ['Item Starting Bid', 'Yes', 'public'],
  ['Face Value', '25', 'public'],
  ['Parking Lot', '7', 'public'],
])('reads the heading "%s" above "%s" as %s', async (heading, value, target) => {
  const { columns } = await readText(`${target === 'description' ? 'Title' : 'Maker'},${heading}\nx,${value}`)
  expect(columns[1]?.target).toBe(target)
})
