import { strFromU8, strToU8, unzipSync, Zip, ZipDeflate, zipSync } from 'fflate'
import { describe, expect, it } from 'vitest'
import { buildWorkbook, textRow } from '../testing/workbook.ts'
import { readTable } from './read-table.ts'
import { cellAt, type Table } from './table.ts'

const read = (file: string | Uint8Array, options = {}) =>
  readTable(typeof file === 'string' ? strToU8(file) : file, {
    isHeading: (text) => /^(lot|title)$/i.test(text),
    rowsMax: 1_000,
    ...options,
  })
const grid = ({ columns, rows }: Table) =>
  rows.map((row) => [row.number, ...columns.map((column) => cellAt(row, column).text)])
const codes = ({ notices }: Table) => notices.map(({ code }) => code)
const latin = (text: string) => Buffer.from(text, 'latin1')

describe('CSV', () => {
  it.each([',', ';', '\t'].flatMap((separator) => ['\n', '\r\n', '\r'].map((end) => [separator, end])))(
    'is read with the separator %j and the line end %j, and keeps the row numbers of a spreadsheet',
    async (separator, end) => {
      const text =
        'Gala, spring; 2026, final\n\nLot¦Title¦\n1¦"Two\nlines, ""quoted"""\n¦¦\n="002"¦12" vase\n3\n'
      const table = await read(text.replaceAll('¦', separator).replaceAll('\n', end))
      expect(grid(table)).toEqual([
        [4, '1', 'Two\nlines, "quoted"'],
        [6, '002', '12" vase'],
        [7, '3', ''],
      ])
      expect(table).toMatchObject({ headerRow: 3, notices: [{ code: 'title_skipped', row: 1 }] })
    },
  )

  it('obeys a sep= line, and keeps the commas of a single column', async () => {
    expect(grid(await read('sep=;\r\na,b;c\r\n1,5;2\r\n'))).toEqual([[2, '1,5', '2']])
    expect(grid(await read('Title;;\nClock;;\n'))).toEqual([[2, 'Clock']])
    expect(grid(await read('Title\nClock, oak\n'))).toEqual([[2, 'Clock, oak']])
  })

  it('is decoded from UTF-8, UTF-16 and windows-1252', async () => {
    const text = 'Lot,Title\n1,Child’s chair – Sèvres €40\n'
    const western = latin('Lot,Title\n1,Child\x92s chair \x96 S\xE8vres \x8040\n')
    const utf16 = (mark: string) => Buffer.from(mark + text, 'utf16le')
    for (const file of [text, `\uFEFF${text}`, utf16('\uFEFF'), utf16(''), utf16('\uFEFF').swap16()])
      expect(grid(await read(file))).toEqual([[2, '1', 'Child’s chair – Sèvres €40']])
    const named = await read(western, { encoding: 'windows-1252' })
    expect([grid(named), codes(named)]).toEqual([
      [[2, '1', 'Child’s chair – Sèvres €40']],
      ['encoding_guessed'],
    ])
  })

  it.each([
    ['windows-1251', '\xD1\xF2\xE0\xF0\xE8\xED\xED\xFB\xE5 \xF7\xE0\xF1\xFB', 'Старинные часы'],
    ['windows-1250', 'D\xF8ev\xECn\xE1 sk\xF8\xED\xF2 z o\xF8echu', 'Dřevěná skříň z ořechu'],
    ['windows-1252', 'Jarr\xF3n y l\xE1mpara de ara\xF1a', 'Jarrón y lámpara de araña'],
  ])('is detected as %s, and the note quotes what was read', async (encoding, bytes, title) => {
    const table = await read(latin(`Lot,Title\n1,${bytes}\n`))
    expect(grid(table)).toEqual([[2, '1', title]])
    expect(table.notices[0]?.message).toContain(`${encoding}: "${title}"`)
  })

  it.each([
    'Café table',
    'CAFÉ',
    '¡Hola!',
    'Child’s chair',
    '£40 voucher',
    'Dvořák',
    'Старые часы',
    '青花瓷',
  ])(
    'is refused if %s is in UTF-8 and another cell is not, unless a character set is named',
    async (title) => {
      const western = latin('Lot,Title\n1,Jarr\xF3n y l\xE1mpara de ara\xF1a\n')
      const file = Buffer.concat([western, Buffer.from(`2,${title}\n`)])
      await expect(read(file)).rejects.toMatchObject({
        code: 'encoding',
        message: expect.stringMatching(/^line \d: .*character set/),
      })
      const named = await read(file, { encoding: 'windows-1252' })
      expect(grid(named)[0]).toEqual([2, '1', 'Jarrón y lámpara de araña'])
    },
  )

  it.each([
    ['gb18030', 'c7e5b4fac7e0bba8b4c9bba8c6bfd2bbb6d4a3acb1a3b4e6cdeabac3', '33c2a5', '3楼'],
    ['shift_jis', '8d5d8ccb8e9e91e382cc8cc382a28e9e8c7682c689d4957282c582b7', 'c3b1', 'ﾃｱ'],
    ['windows-1251', 'd1f2e0f0e8ededfbe520f7e0f1fb20e820eaf0e5f1ebee', 'cdb3', 'Ні'],
    ['windows-1252', '4a617272f36e2079206ce16d7061726120646520617261f161', '434146c99253', 'CAFÉ’S'],
  ])('is read as %s although a cell is valid UTF-8 by chance', async (_, usual, rare, title) => {
    const rows = [usual, usual, rare].flatMap((hex) => [latin('\n1,'), Buffer.from(hex, 'hex')])
    const table = await read(Buffer.concat([latin('Lot,Title'), ...rows]))
    expect(grid(table)[2]).toEqual([4, '1', title])
  })

  it('says to name the character set if a cell only looks like UTF-8', async () => {
    const vases = 'c7e5b4fac7e0bba8b4c9bba8c6bfd2bbb6d4a3acb1a3b4e6cdeabac3'
    const rows = [vases, vases, '4b69747479c3a8'].flatMap((hex) => [latin('\n1,'), Buffer.from(hex, 'hex')])
    const file = Buffer.concat([latin('Lot,Title'), ...rows])
    await expect(read(file)).rejects.toThrow('name the set')
    expect(grid(await read(file, { encoding: 'gb18030' }))[2]).toEqual([4, '1', 'Kitty猫'])
  })

  it('follows a byte-order mark, then a named character set, and refuses what that cannot read', async () => {
    const mac = latin('Lot,Title\n1,Jos\x8E\n')
    expect(grid(await read(mac, { encoding: 'macintosh' }))).toEqual([[2, '1', 'José']])
    expect(grid(await read('\uFEFFLot,Title\n1,José', { encoding: 'macintosh' }))).toEqual([[2, '1', 'José']])
    for (const file of [mac, 'Lot,Title\n1,Jos\uFFFD\n'])
      await expect(read(file, { encoding: 'utf-8' })).rejects.toMatchObject({
        code: 'encoding',
        place: { row: 2 },
      })
  })

  it('shows a rare accent far down a long file', async () => {
    const plain = `1,${'Oak table '.repeat(30)}\n`.repeat(900)
    expect((await read(`Lot,Title\n${plain}2,Sèvres`)).accented).toEqual(['Sèvres'])
    const cafes = Array.from({ length: 30 }, (_, at) => `${at},Café ${at}\n`).join('')
    expect((await read(`Lot,Title\n${cafes}${plain}2,Dvořák`)).accented).toContain('Dvořák')
  })

  it.each([
    ['Lot\tTitle\tPrice\n\n1\t"Dusk" in oils\t5\n', '"Dusk" in oils'],
    ['Lot,Title\n\n1,"Clock, oak\n2,"Rug"\n', '"Clock, oak'],
  ])('is refused with the cell whose quotes are wrong: %j', async (file, value) => {
    await expect(read(file)).rejects.toMatchObject({
      message: expect.stringContaining(value),
      place: { row: 3, column: 'B', value },
    })
  })

  it('keeps and reports cells without a heading and columns with one name', async () => {
    const table = await read('Lot,,Title,title\n1,,a,b,extra\nLot,,Title,title\n')
    expect(grid(table)).toEqual([[2, '1', 'a', 'b', 'extra']])
    expect(table.notices.map(({ message }) => message)).toEqual([
      'row 3 repeats the headings and was skipped',
      'columns C and D are both called "title"',
      'column E has no heading, but row 2 has "extra" in it',
    ])
    await expect(read('Lot,Title\n1,"open\n2,b\n')).rejects.toThrow('row 2: a quoted field is not closed')
  })
})

describe('a workbook', () => {
  it.each([
    ['<c><v>12025550143</v></c>', '12025550143'],
    ['<c><v>4.47700900123E+11</v></c>', '447700900123'],
    ['<c><f>0.1+0.2</f><v>0.30000000000000004</v></c>', '0.3'],
    ['<c s="1"><v>46143</v></c>', '2026-05-01'],
    ['<c s="2"><v>46143.8125</v></c>', '2026-05-01 19:30:00'],
    ['<c s="3"><v>7</v></c>', '007'],
    ['<c s="4"><v>2025550143</v></c>', '(202) 555-0143'],
    ['<c s="5"><v>1200.505</v></c>', '1200.505'],
    ['<c s="6"><v>0.07</v></c>', '7%'],
    ['<c s="7"><v>0.8125</v></c>', '19:30:00'],
    ['<c t="s"><v>0</v></c>', 'Rich & 𠮷\ntext'],
    ['<c t="str"><f>A1</f><v>result</v></c>', 'result'],
    ['<c t="b"><v>1</v></c>', 'TRUE'],
    ['<c t="e"><v>#REF!</v></c>', '#REF!'],
    ['<c><f>1+1</f></c>', '#NOT-CALCULATED'],
  ])('reads %s as %j', async (cell, text) => {
    const file = buildWorkbook(
      { Lots: `${textRow(1, 'Lot')}<row r="9">${cell}</row>` },
      {
        formats: [14, 22, '000', '[&lt;=9999999]###\\-####;\\(###\\)\\ ###\\-####', '$#,##0.00', 9, 20],
        strings:
          '<si><r><t xml:space="preserve">Rich </t></r><r><rPr><b/></rPr><t>&amp; &#134071;_x000D_\ntext</t></r><rPh><t>guide</t></rPh></si>',
      },
    )
    expect(grid(await read(file))).toEqual([[9, text]])
  })

  it('is read with parts in UTF-16, and with a photo whose bytes look like a part', async () => {
    const chunks: Uint8Array[] = []
    const zip = new Zip((_, chunk) => chunks.push(chunk))
    const parts = unzipSync(buildWorkbook({ Lots: textRow(1, 'Title') + textRow(2, 'Sèvres') }))
    const files = Object.entries(parts).map(
      ([name, xml]) => [name, Buffer.from(`\uFEFF${strFromU8(xml)}`, 'utf16le')] as const,
    )
    for (const [name, bytes] of [
      ['xl/media/1.jpg', latin('photo PK\x03\x04'.repeat(20))] as const,
      ...files,
    ]) {
      const part = new ZipDeflate(name, { level: 0 })
      zip.add(part)
      part.push(bytes, true)
    }
    zip.end()
    expect(grid(await read(Buffer.concat(chunks)))).toEqual([[2, 'Sèvres']])
  })

  it('counts dates from 1904 if it says so', async () => {
    const sheet = `${textRow(1, 'Lot')}<row><c s="1"><v>44681</v></c></row>`
    const file = buildWorkbook({ sheet }, { formats: [14], workbook: '<workbookPr date1904="1"/>' })
    expect(grid(await read(file))).toEqual([[2, '2026-05-01']])
  })

  it('finds the table among sheets and below a merged title, and reports the rest', async () => {
    const merges = '<mergeCells><mergeCell ref="A1:B2"/><mergeCell ref="B4:B5"/></mergeCells>'
    const rows = textRow(1, 'Gala') + textRow(3, 'Lot', 'Title') + textRow(4, '1', 'Wine') + textRow(5, '2')
    const file = buildWorkbook({ Notes: textRow(1, 'Read me'), Blank: '', Lots: rows + merges })
    const table = await read(file)
    expect(grid(table)).toEqual([
      [4, '1', 'Wine'],
      [5, '2', 'Wine'],
    ])
    expect(table).toMatchObject({ sheet: 'Lots', otherSheets: ['Notes'] })
    expect(codes(table)).toEqual(['sheet_skipped', 'title_skipped'])
    expect((await read(file, { sheet: 'notes' })).columns[0]?.heading).toBe('Read me')
    await expect(read(file, { sheet: 'x' })).rejects.toThrow('"Notes", "Blank", "Lots"')
    await expect(read(file.subarray(0, 300))).rejects.toMatchObject({ code: 'damaged' })
  })
})

it.each([
  [latin('\xD0\xCF\x11\xE0\xA1\xB1\x1A\xE1'), /old Excel workbook.*save it as .xlsx/],
  ['%PDF-1.7', /PDF file/],
  [zipSync({ 'content.xml': strToU8('<a/>') }), /\.ods.*save it as .xlsx/],
  [zipSync({ 'Index/Document.iwa': strToU8('x') }), /Numbers.*Export To/],
  ['<html><table>', /web page/],
  ['\n,,\n', /empty/],
])('another kind of file gets advice: %#', async (file, message) => {
  await expect(read(file)).rejects.toThrow(message)
})

it('refuses too many rows before it decodes the rest, and counts a cell of many lines once', async () => {
  const rows = '1,Jarrón\n'.repeat(300_000)
  await expect(read(`Lot,Title\n${rows}\0`)).rejects.toMatchObject({ code: 'too_large' })

  const long = `1,"${'Jarrón\n'.repeat(300)}"\n`.repeat(1_000)
  expect((await read(`Lot,Title\n${long}`)).rows).toHaveLength(1_000)
})

it('refuses too many rows, far columns, and a workbook that expands without saying so', async () => {
  const chunks: Uint8Array[] = []
  const zip = new Zip((_, chunk) => chunks.push(chunk))
  const part = new ZipDeflate('xl/workbook.xml', { level: 1 })
  zip.add(part)
  const filler = strToU8(`<a>${' '.repeat(2 ** 20)}</a>`)
  for (let count = 0; count <= 65; count += 1) part.push(filler, count === 65)
  zip.end()
  const bomb = Buffer.concat(chunks)
  const understated = Buffer.from(bomb)
  understated.writeUInt32LE(100, bomb.lastIndexOf('PK\x01\x02') + 24)
  for (const file of [
    `Lot\n${'1\n'.repeat(600_000)}`,
    `Lot\n${'1\n'.repeat(1_001)}`,
    buildWorkbook({ long: '<row><c><v>1</v></c></row>'.repeat(2_000) }),
    buildWorkbook({ wide: '<row><c r="XFD1"><v>1</v></c></row>' }),
    bomb,
    understated,
  ])
    await expect(read(file)).rejects.toMatchObject({ code: 'too_large' })
})
