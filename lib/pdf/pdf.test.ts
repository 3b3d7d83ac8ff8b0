/** The files are read back with pdf.js, which shares no code with the writer. */

import { execFileSync } from 'node:child_process'
import { createRequire } from 'node:module'
import PdfDocument from 'pdfkit'
import { getDocumentProxy } from 'unpdf'
import { expect, test } from 'vitest'
import { hasTool } from '../../tests/support/processes.ts'
import { readQrCodes } from '../../tests/support/qr-codes.ts'
import { Fonts } from './fonts.ts'
import { renderPdf, type Sheet } from './index.ts'
import { isFontFile } from './settings.ts'
import { Typesetter } from './typesetter.ts'

const mathFont = createRequire(import.meta.url).resolve('dejavu-fonts-ttf/ttf/DejaVuMathTeXGyre.ttf')
const columns = [
  { heading: 'Title', kind: 'text' },
  { heading: 'Price', kind: 'amount' },
] as const

async function render(parts: Partial<Sheet>, fonts: string[] = []) {
  const sheet = {
    title: '',
    reference: '',
    issuer: { name: '', details: [] },
    facts: [],
    blocks: [],
    ...parts,
  }
  const { bytes, missingGlyphs } = await renderPdf([sheet], {
    title: 'Test',
    language: 'en',
    createdAtMs: 0,
    fonts,
  })
  const document = await getDocumentProxy(new Uint8Array(bytes))
  const items = []
  for (let page = 1; page <= document.numPages; page++)
    for (const item of (await (await document.getPage(page)).getTextContent()).items)
      if ('str' in item && item.str.trim() !== '')
        items.push({
          page,
          text: item.str,
          left: item.transform[4],
          right: item.transform[4] + item.width,
          y: item.transform[5],
        })
  return { items, missingGlyphs, pages: document.numPages }
}

test('a document does not depend on those that were printed before it', async () => {
  const print = async (text: string) => (await render({ blocks: [{ text }] })).items
  const before = await print('office ﬁle')
  await print('ﬁle office محمد')
  expect(await print('office ﬁle')).toEqual(before)
  expect((await print('file'))[0]?.text).toBe('file')
})

test.each(['דוד בן כהן', 'محمد بن علي'])('the name %s is read back in reading order', async (name) => {
  const { items } = await render({ blocks: [{ text: name }] })
  expect(items[0]?.text).toBe(name)
})

test.each([
  ['Lot 12: אב גד', ['Lot 12: ', 'אב גד']],
  ['אב (1920) Smith, גד!', ['!', 'גד', ' ', ',', 'Smith', ' ', '(', '1920', ')', 'אב ']],
  ['رقم ١٢٣', ['١', '٢', '٣', 'رقم ']],
])('the pieces of %s stand in the right order from left to right', async (text, expected) => {
  const typesetter = new Typesetter(new PdfDocument(), await Fonts.open([]))
  const [line] = typesetter.wrap(text, { size: 9, face: 'regular', colour: 'black' })
  expect(line?.pieces.map((piece) => piece.text)).toEqual(expected)
})

test('a long address and long titles are whole, and stay inside their columns', async () => {
  const address = Array.from({ length: 40 }, (_, at) => `Line${at}`)
  const title = `${'山'.repeat(50)}${'x'.repeat(150)} the end`
  const rows = Array.from({ length: 30 }, () => ({ cells: [title, '9,007,199,254,740,991'] }))
  const { items, pages } = await render({
    recipient: { label: 'To', name: 'Pat', details: [address.join('\n'), undefined, 'XX123'] },
    blocks: [{ columns, rows }],
  })
  const text = items.map((item) => item.text).join('')
  for (const line of [...address, 'XX123']) expect(text).toContain(line)
  expect(text.match(/x/g)).toHaveLength(30 * 150)
  expect(text.match(/Price/g)).toHaveLength(pages)
  expect(text).toContain(`Page ${pages} of ${pages}`)
  expect(pages).toBeGreaterThan(1)
  const amountsLeft = Math.min(
    ...items.filter((item) => item.text.startsWith('9,007')).map(({ left }) => left),
  )
  for (const { right, y } of items.filter((item) => /[x□]/.test(item.text))) {
    expect(right).toBeLessThan(amountsLeft)
    expect(y).toBeGreaterThan(75)
  }
})

test('a missing glyph is reported once, and an extra font supplies it', async () => {
  const blocks = [{ text: '𝔄 山 山 e\u0301\u200b' }]
  expect((await render({ blocks })).missingGlyphs).toEqual(['𝔄', '山'])
  const { items, missingGlyphs } = await render({ blocks }, [mathFont])
  expect(missingGlyphs).toEqual(['山'])
  expect(items[0]?.text).not.toContain('□')
})

test('only font files are accepted as fonts', async () => {
  const source = import.meta.filename
  expect([mathFont, source, '/no/such.ttf', '/'].map(isFontFile)).toEqual([true, false, false, false])
  await expect(render({}, [source])).rejects.toThrow('cannot read the font')
})

test.runIf(hasTool('pdftoppm', 'pdftoppm', ['-v']))(
  'a QR code reads back from the printed page',
  async () => {
    const url = `https://auctions.example.org/pay/${'aB3_-'.repeat(30)}`
    const blocks = [{ text: 'Line\n'.repeat(50) }, { heading: 'Pay by card', text: 'Scan this code.', url }]
    const sheet = { title: 'Invoice', reference: '', issuer: { name: '', details: [] }, facts: [], blocks }
    const { bytes } = await renderPdf([sheet], { title: 'Test', language: 'en', createdAtMs: 0, fonts: [] })
    const { numPages } = await getDocumentProxy(new Uint8Array(bytes))
    const picture = execFileSync('pdftoppm', ['-png', '-r', '150', '-f', String(numPages), '-'], {
      input: bytes,
    })
    expect(await readQrCodes(picture)).toEqual([url])
  },
)

test.each([
  ['totals', [{ totals: [{ label: 'Due', amount: '1.00' }] }]],
  ['a table', []],
  ['text', [{ heading: 'How to pay', text: 'At the desk' }]],
])('a closing note after %s never has a page of its own', async (_, between) => {
  const pageCounts = new Set<number>()
  for (let length = 24; length <= 31; length++) {
    const rows = Array.from({ length }, () => ({ cells: ['Chair', '1.00'] }))
    const { items, pages } = await render({ blocks: [{ columns, rows }, ...between, { text: 'Recorded' }] })
    pageCounts.add(pages)
    expect(items.at(items.findIndex(({ text }) => text === 'Recorded') - 1)?.page).toBe(pages)
  }
  expect([...pageCounts]).toEqual([1, 2])
})

const mm = 72 / 25.4

test.each([
  { paperSize: 'a4', left: 4.65 * mm, top: 15.15 * mm, pitch: 101.6 * mm, height: 38.1 * mm },
  { paperSize: 'letter', left: 11.25, top: 60, pitch: 301.5, height: 96 },
] as const)('each label lies within its place on an adhesive sheet of $paperSize', async (sheet) => {
  const placards = Array.from({ length: 14 }, (_, at) => ({
    caption: `Lot ${at}`,
    title: 'A long title '.repeat(10),
    text: 'Consignor',
    issuer: `House ${at}`,
    facts: [],
    prompt: '',
    url: 'https://bids.example',
  }))
  const options = {
    title: 'Labels',
    language: 'en',
    createdAtMs: 0,
    fonts: [],
    paperSize: sheet.paperSize,
  } as const
  const { bytes } = await renderPdf([{ size: 'label', placards }], options)
  const page = await (await getDocumentProxy(new Uint8Array(bytes))).getPage(1)
  const places = new Map()
  for (const item of (await page.getTextContent()).items)
    if ('str' in item) places.set(item.str, item.transform)

  for (const [at, { caption, issuer }] of placards.entries())
    for (const text of [caption, issuer]) {
      const [size, , , , x, y] = places.get(text)
      const baseline = Number(page.view[3]) - y - sheet.top - Math.floor(at / 2) * sheet.height
      expect(x - sheet.left - (at % 2) * sheet.pitch, text).toBeCloseTo(14, 0)
      expect(baseline, text).toBeGreaterThan(size)
      expect(baseline, text).toBeLessThan(sheet.height - 2)
    }
})
