/** An organiser imports spreadsheets and photos in Chromium, by the visible labels. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import { readLotViews } from '../../clients/spreadsheets/catalogue/sale-lots.ts'
import { buildWorkbook, textRow } from '../../clients/spreadsheets/testing/workbook.ts'
import { detailsOf } from '../../protocol/auctions/lot-details.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { type House, removeFolder, root, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let http: HouseHttp
let browser: Browser

const openPage = keepSignedInPages(() => ({ browser, url: house.url }))

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  http = houseHttp(house.url, house.operatorToken())
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

async function openSale(id: SaleId, options: Parameters<Browser['newPage']>[0] = {}): Promise<Page> {
  return await openPage(house.operatorToken(), `manage/${id}/catalogue`, {
    viewport: screens.desktop,
    reducedMotion: 'reduce',
    ...options,
  })
}

type Within = Pick<Page, 'getByRole' | 'getByText'>
const press = (within: Within, name: string) => within.getByRole('button', { name, exact: true }).click()
const sees = (within: Within, text: string | RegExp) => within.getByText(text).first().waitFor()
const region = (page: Page, name: string) => page.getByRole('region', { name, exact: true })
const csv = (...lines: readonly string[]) => ({
  name: 'lots.csv',
  mimeType: 'text/csv',
  buffer: Buffer.from(lines.join('\n')),
})

const location = 'GPS 12.05S 77.04W'
const photo = (name: string, side: 192 | 512) => ({
  name,
  mimeType: 'image/png',
  buffer: Buffer.concat([
    readFileSync(join(root, `clients/web/public/icon-${side}.png`)),
    Buffer.from(location),
  ]),
})

const lotsOf = async (id: SaleId) => (await apiOf(http).listCatalogue({ id })).lots
const widthsOf = async (id: SaleId) =>
  (await lotsOf(id)).map(({ item }) => (detailsOf(item).images ?? []).map(({ width }) => width))

test.runIf(here)(
  'a volunteer imports a working spreadsheet into a draft, and adds photos later',
  async () => {
    const { id } = await apiOf(http).createSale({
      body: { title: 'Gala', draft: true, closesAt: Date.now() + 86_400_000 },
    })
    const page = await openSale(id)
    const workbook = buildWorkbook({
      Items: [
        textRow(1, 'Spring gala'),
        textRow(3, 'Item #', 'Item name', 'Starting bid', 'Donor', 'Donor phone', 'Size', 'Blurb'),
        textRow(4, '001', 'Quilt', '$25.00', 'Pat Example', '555-0100', 'Queen', 'Sewn by hand.'),
        textRow(5, '2a', 'Spa day', '$1,200.00', 'Kim Example', '555-0101', 'For two', 'Any weekday.'),
      ].join(''),
      Ideas: textRow(1, 'Ask') + textRow(2, 'The bakery'),
    })
    const file = { name: 'gala.xlsx', mimeType: 'application/octet-stream', buffer: Buffer.from(workbook) }
    await page.getByLabel('Catalogue file').setInputFiles(file)
    await sees(region(page, 'Only staff see'), 'Queen')
    await page.getByLabel('Sheet').selectOption('Ideas')
    await sees(page, 'Nothing can be imported yet')
    await page.getByLabel('Sheet').selectOption('Items')
    await page.getByLabel('Show “Size” to bidders').check()
    await page.getByLabel('Import “Blurb” as').selectOption({ label: 'Description' })
    await press(region(page, 'Preview of a lot'), 'Next lot')
    await sees(region(page, 'Bidders see'), 'Any weekday.')
    await expect.poll(() => region(page, 'Bidders see').textContent()).toMatch(/\$1,200\.00.*For two/s)
    await expect.poll(() => region(page, 'Only staff see').textContent()).toMatch(/Kim Example.*555-0101/s)
    await press(page, 'Review changes')
    await sees(page, 'To add: 2. To change: 0. Unchanged: 0.')
    expect(await findingsOn(page)).toEqual([])
    expect(await lotsOf(id)).toEqual([])
    await press(page, 'Import')
    await sees(page, 'Added: 2. Changed: 0. Unchanged: 0.')
    const [quilt, spa] = await lotsOf(id)
    expect([quilt?.lot, quilt?.openingBid, spa?.lot, spa?.openingBid]).toEqual(['1', 2_500, '2A', 120_000])
    expect(Object.values(quilt?.private ?? {}).sort()).toEqual(['555-0100', 'Pat Example'])
    expect(Object.values(quilt?.item ?? {}).sort()).toEqual(['Queen', 'Sewn by hand.'])

    const photos = [photo('1_2.png', 192), photo('1.png', 512), photo('Spa day.png', 192)]
    await page.getByLabel('Pictures', { exact: true }).setInputFiles([...photos, photo('IMG_7.png', 192)])
    await sees(page, 'Matched: 0 of 1.')
    await press(page, 'Review changes')
    await sees(page, 'Pictures without a lot, which are left out: 1.')
    await press(page, 'Import')
    await sees(page, 'Added: 0. Changed: 2. Unchanged: 0.')
    expect(await widthsOf(id)).toEqual([[512, 192], [192]])
    const stored = detailsOf((await lotsOf(id))[0]?.item)
    expect(stored.description).toBe('Sewn by hand.')
    expect(await (await fetch(house.url + stored.images?.[0]?.url)).text()).not.toContain(location)

    await page.getByLabel('Pictures', { exact: true }).setInputFiles(photos)
    await press(page, 'Review changes')
    await sees(page, 'To add: 0. To change: 0. Unchanged: 2.')

    const damaged = { ...photo('1_3.png', 192), buffer: Buffer.from('not a picture') }
    const cut = { ...photo('1_4.png', 512), buffer: photo('1_4.png', 512).buffer.subarray(0, -200) }
    await page.getByLabel('Pictures', { exact: true }).setInputFiles([damaged, cut, photo('2A_2.png', 512)])
    await press(page, 'Review changes')
    await press(page, 'Import')
    await sees(page, 'Picture 1_3.png was left out')
    await sees(page, '1_4.png is cut short')
    expect(await widthsOf(id)).toEqual([
      [512, 192],
      [192, 512],
    ])
  },
)

test.runIf(here)('problems are named in Spanish on a phone, and stop the whole import', async () => {
  const { id } = await apiOf(http).createSale({ body: { title: 'Relojes' } })
  const page = await openSale(id, {
    locale: 'es-PE',
    viewport: screens.phone,
    isMobile: true,
    hasTouch: true,
  })
  const lines = ['lot,title,opening,images', '1,Reloj,100,front.png back.png']
  await page
    .getByLabel('Fotos', { exact: true })
    .setInputFiles([photo('Front.png', 512), photo('back.png', 192)])
  await page
    .getByLabel('Archivo del catálogo')
    .setInputFiles(csv(...lines, '2,Globo,mucho,', '3,Jarrón,5,lost.png'))
  await sees(page, /Fila 3, columna C \(opening\), «mucho»: .*importe/)
  await sees(page, /Fila 4, columna D \(images\), «lost\.png»/)
  await expect.poll(() => page.getByRole('button', { name: 'Revisar los cambios' }).count()).toBe(0)
  expect(await findingsOn(page)).toEqual([])
  await page.getByLabel('Archivo del catálogo').setInputFiles(csv(...lines, '10,Globo,50,', '2,Jarrón,5,'))
  await page.getByLabel('Segundos entre lotes').fill('60')
  await press(page, 'Revisar los cambios')
  await press(page, 'Importar')
  await sees(page, 'Añadidos: 3.')
  expect(await widthsOf(id)).toEqual([[512, 192], [], []])
  const closes = (await http.lots(id)).lots.map(({ closesAt }) => closesAt)
  expect(closes.map((at) => Math.round((at - (closes[0] ?? 0)) / 60_000))).toEqual([0, 1, 2])
})

test.runIf(here)(
  'importing again shows what differs, and asks for a reason if the lot has bids',
  async () => {
    const { id } = await apiOf(http).createSale({
      body: { title: 'Furniture', closesAt: Date.now() + 86_400_000 },
    })
    const page = await openSale(id)
    async function review(...lines: readonly string[]): Promise<void> {
      await page
        .getByLabel('Catalogue file')
        .setInputFiles(csv('Lot #,Title,Opening,Reserve Price', ...lines))
      await press(page, 'Review changes')
    }
    await review('1,Oak chets,10,400', '2,Wall clock,15,', '3,Blue vase,10,')
    await press(page, 'Import')
    await sees(page, 'Added: 3.')
    const ann = houseHttp(house.url, await tokenFor(house, 'ann', 'bidder'))
    await ann.enterSale(id)
    await ann.placeBid({ auctionId: lotIdOf(id, '1'), amount: 1_000 })

    await review('1,Oak chets,10,500', '4,Brass lamp,10,')
    await sees(page, 'To add: 1. To change: 0. Unchanged: 0.')
    await sees(page.getByRole('row').filter({ hasText: 'Cannot change' }), 'This lot has bids')
    await review('1,Oak chest,10,400', '2,Wall clock,150,', '3,Blue vase,10,', '4,Brass lamp,10,')
    await sees(page, 'To add: 1. To change: 2. Unchanged: 1.')
    await sees(page, 'Opening bid: $15.00 → $150.00')
    await page.getByLabel('Reason for the correction').fill('A typing error')
    await press(page, 'Import')
    await sees(page, 'Added: 1. Changed: 2. Unchanged: 1.')
    expect(await http.auction(lotIdOf(id, '1'))).toMatchObject({
      title: 'Oak chest',
      corrections: [{ reason: 'A typing error' }],
    })
    expect((await lotsOf(id)).map(({ openingBid }) => openingBid)).toEqual([1_000, 15_000, 1_000, 1_000])
  },
)

test.runIf(here)('one answer settles an inserted row, in a file whose character set is chosen', async () => {
  const { id } = await apiOf(http).createSale({ body: { title: 'House', closesAt: Date.now() + 86_400_000 } })
  const lots = ['Rug', 'Teapot'].map((title, at) => ({ lot: `${at + 1}`, title, openingBid: 1_000 }))
  await apiOf(http).batchLots({ id, body: { lots } })
  const page = await openSale(id)
  const buffer = Buffer.from('Lot,Title,Opening\n1,Caf\x8E table,10\n2,Rug,10\n3,Teapot,10', 'latin1')
  await page.getByLabel('Catalogue file').setInputFiles({ ...csv(), buffer })
  await page.getByLabel('Character set').selectOption('UTF-8')
  await sees(page, 'is not utf-8 text')
  await page.getByLabel('Character set').selectOption('Western European (Mac)')
  await sees(page, 'look wrong: “Café table”')

  await page.getByLabel('How should rows be matched').selectOption('Each item keeps its lot and number')
  await press(page, 'Review changes')
  await press(page, 'Import')
  await sees(page, 'Added: 1. Changed: 0. Unchanged: 2.')
  expect((await lotsOf(id)).map(({ title }) => title)).toEqual(['Rug', 'Teapot', 'Café table'])
})

test.runIf(here)('private fields that someone edits during the review are not overwritten', async () => {
  const { id } = await apiOf(http).createSale({
    body: { title: 'Clocks', closesAt: Date.now() + 86_400_000 },
  })
  const lots = ['1', '2'].map((lot) => ({ lot, title: 'Clock', openingBid: 100, private: { donor: 'Pat' } }))
  await apiOf(http).batchLots({ id, body: { lots } })
  const page = await openSale(id)
  await page.getByLabel('Catalogue file').setInputFiles(csv('Lot,Title,Donor', '1,Clock,Kim', '2,Clock,Kim'))
  await press(page, 'Review changes')
  await page.getByRole('button', { name: 'Import', exact: true }).waitFor()
  await http.editAuction(lotIdOf(id, '1'), { private: { donor: 'Pat', location: 'Shelf 4' } })
  await http.editAuction(lotIdOf(id, '2'), { private: { donor: 'Lee' } })
  await press(page, 'Import')
  await sees(page, 'Lot 2 was left out')
  expect((await lotsOf(id)).map((lot) => [lot.version, lot.private])).toEqual([
    [1, { donor: 'Kim', location: 'Shelf 4' }],
    [1, { donor: 'Lee' }],
  ])
})

test.runIf(here)('leaving the page during an import asks first, and staying finishes it', async () => {
  const { id } = await apiOf(http).createSale({ body: { title: 'Maps', closesAt: Date.now() + 86_400_000 } })
  const page = await openSale(id)
  await page.getByLabel('Catalogue file').setInputFiles(csv('Lot,Title,Starting bid', '1,Atlas,10'))
  await press(page, 'Review changes')
  await page.getByRole('button', { name: 'Import', exact: true }).waitFor()
  const { promise: released, resolve: release } = Promise.withResolvers<void>()
  // Every request is held, because the first may be one with which the page refreshes its list of lots.
  await page.route('**/sales/**', (route) => released.then(() => route.continue()))
  await press(page, 'Import')
  await page.getByRole('link', { name: 'Office', exact: true }).first().click()
  await sees(page, 'You have changes that are not saved.')
  await page.keyboard.press('Escape')
  release()
  await sees(page, 'Import finished. Added: 1.')
  expect(page.url()).toContain(`#/manage/${id}`)
})

test.runIf(here)(
  'a lot that was closed early without bids shows neither a price nor its planned close',
  async () => {
    const { id } = await apiOf(http).createSale({
      body: { title: 'Globes', closesAt: Date.now() + 86_400_000 },
    })
    await apiOf(http).batchLots({ id, body: { lots: [{ lot: '1', title: 'Globe', openingBid: 12_300 }] } })
    await fetch(`${house.url}/auctions/${lotIdOf(id, '1')}/close`, {
      method: 'POST',
      headers: { authorization: `Bearer ${house.operatorToken()}`, 'content-type': 'application/json' },
      body: '{}',
    })
    const row = (await openSale(id)).getByRole('row').filter({ hasText: 'Ended early' })
    await expect.poll(() => row.textContent()).not.toContain('123')
  },
)

/** 300 rows in six sections. Each has a title, 44 items with one repeated number, four spare tags and a subtotal. */
function buildCommitteeSheet(): Buffer {
  const contacts = [
    'pat@donor.example',
    '(202) 555-0143',
    '12 Mill Lane',
    'Kim, 555-0100 / kim@donor.example',
  ]
  const rows = ['Wine', 'Travel', 'Art', 'Home', 'Kids', 'Live'].flatMap((section) => {
    const tag = (number: number) => `${section[0]}-${number}`
    const items = Array.from({ length: 44 }, (_, at) => [
      '',
      tag(at === 43 ? 7 : at + 1),
      `${section} gift ${at + 1}`,
      'A fine gift.',
      at === 1 ? 'Priceless' : `$${130 + 10 * at}.00`,
      'Pat Donorson',
      contacts[at % 4] ?? '',
      'Hard to sell',
    ])
    return [
      ['', '', section],
      ...items,
      ...[45, 46, 47, 48].map((number) => ['', tag(number)]),
      ['', '', `${section} subtotal`, '', '$15,040.00'],
    ]
  })
  const headings = [
    'no',
    'Tag # (from the roll)',
    'Item name (as it should appear in the programme)',
    'Blurb',
    'Estimated retail value of the donated item',
    'Donated by',
    'Contact (phone, e-mail or address)',
    'Description',
  ]
  const sheet = [['Harvest gala: master list'], headings, ...rows].map((texts, at) =>
    textRow(at + 1, ...texts),
  )
  return Buffer.from(
    buildWorkbook({ Items: `<cols><col min="8" max="8" hidden="1"/></cols>${sheet.join('')}` }),
  )
}

test.runIf(here)("a volunteer imports a committee's sheet of 300 rows without editing the file", async () => {
  const { id } = await apiOf(http).createSale({
    body: {
      title: 'Harvest',
      closesAt: Date.now() + 86_400_000,
      increments: [{ from: 0, step: 500 }],
    },
  })
  const page = await openSale(id)
  const file = { ...csv(), name: 'master.xlsx', buffer: buildCommitteeSheet() }
  await page.getByLabel('Catalogue file').setInputFiles(file)
  await page.getByLabel('Import “Blurb” as').selectOption({ label: 'Description' })
  await page.getByLabel(/Show “Contact/).check()
  await sees(page, 'Row 4 seems to contain an e-mail address.')
  await page.getByLabel(/Show “Contact/).uncheck()
  await press(page, 'Start at 40% of value')
  await sees(page, 'Skipped rows (36)')
  await press(page, 'Add letters to repeated numbers')
  const row = (number: number) => page.getByRole('group', { name: `Row ${number}`, exact: true })
  await row(5).getByLabel('Opening bid').fill('75')
  await page.keyboard.press('Tab')
  await row(55).getByLabel('Skip this row').check()
  await sees(page, 'Rows with problems: 4.')
  expect(await findingsOn(page)).toEqual([])
  await sees(page, 'Rows with problems that look like real lots:')
  await press(page, 'Skip all rows with problems')
  await sees(page, 'Skipped rows that look like real lots:')
  await page.getByLabel('Open another row by its number').fill('4')
  await row(4).getByLabel('Item name').fill('Magnum')
  await page.keyboard.press('Tab')
  await press(page, 'Review changes')
  await press(page, 'Import')
  await sees(page, 'Added: 259.')
  const views = await readLotViews(houseHttp(house.url), id)
  expect(views.slice(5, 10).map((lot) => lot.id)).toEqual(
    ['A-7', 'A-7A', 'A-8', 'A-9', 'A-10'].map((lot) => lotIdOf(id, lot)),
  )
  expect(views.slice(-44, -42)).toMatchObject([{ title: 'Magnum', openingBid: 5_000 }, { openingBid: 7_500 }])
  expect(JSON.stringify(views)).not.toMatch(/donor|555-|Mill Lane|Hard to sell/i)

  await http.manage(lotIdOf(id, 'W-1'), 'cancel')
  await page.reload()
  await page
    .getByLabel('Catalogue file')
    .setInputFiles(csv('Blurb,Lot,Title,Opening,FMV', 'Back again,W-1,Magnum,50,130'))
  await page.getByLabel('lot W-1 was withdrawn').selectOption('Put this row on sale')
  await press(page, 'Review changes')
  await press(page, 'Import')
  await sees(page, 'Added: 1.')
  await page.goto(`${house.url}/#/auction/${lotIdOf(id, 'W-1')}`)
  await sees(page, 'Back again')
})

test.runIf(here)('a later guest list is mapped, corrected and previewed', async () => {
  const { id: saleId } = await apiOf(http).createSale({ body: { title: 'Dinner' } })
  await apiOf(http).importPeople({ body: { saleId, people: [{ name: 'Ola Paz' }] } })
  const page = await openSale(saleId)
  await page.getByRole('link', { name: 'Guests', exact: true }).first().click()
  await press(page, 'Import a guest list')
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Sale').selectOption('Dinner')
  await dialog
    .getByLabel('Guest list file')
    .setInputFiles(csv('Name,Email,Sits at', 'Ola Paz,ola at x,4', 'Guest of Paz,,4', 'Guest of Paz,,4'))
  await dialog.getByLabel('Import “Sits at” as').selectOption('Table')
  await dialog.getByLabel('Email', { exact: true }).fill('ola@x.example')
  await page.keyboard.press('Tab')
  await sees(dialog, 'E-mail: none → ola@x.example')
  await dialog.getByLabel('Add and correct the details').uncheck()
  await sees(dialog, 'stay as they are')
  await dialog.getByLabel('Add and correct the details').check()
  await press(dialog, 'Import guests')
  await sees(dialog, 'Imported: 2.')
  expect((await apiOf(http).listPeople({ query: { saleId } })).people).toMatchObject([
    { email: 'ola@x.example', table: '4' },
    { table: '4' },
    { table: '4' },
  ])
})

test.runIf(here)('the preview joins a mixed lot, and shows groups, totals and doubts', async () => {
  const { id } = await apiOf(http).createSale({
    body: {
      title: 'Farm',
      closesAt: Date.now() + 86_400_000,
      extendsAlone: true,
    },
  })
  const page = await openSale(id)
  const file = csv(
    'Lot,Title,Quantity,Lot Type,Opening,Closes with',
    '1,Panels,20,2,5,',
    '2,Posts,4,1,30,previous lot',
    '2,Rails,6,1,30,',
    '3,Ram,1,1,90,yes',
  )
  await page.getByLabel('Catalogue file').setInputFiles(file)
  await page.getByLabel('Join rows with the same number').check()

  await sees(page, 'Group 1: Lot 1 (Panels), Lot 2 (Posts; Rails)')
  await sees(page, 'Opening bid: $5.00 each ($100.00 for 20)')
  await sees(page, 'a group that has no other lot')
})

test.runIf(here)('titles that mostly repeat are questioned, and another column is offered', async () => {
  const { id } = await apiOf(http).createSale({
    body: { title: 'Cellar', draft: true, closesAt: Date.now() + 86_400_000 },
  })
  const page = await openSale(id)
  const rows = [...'ABCDEF'].map((name, at) => `${at + 1},Chateau ${name},Red Bordeaux,200`)
  await page
    .getByLabel('Catalogue file')
    .setInputFiles(csv('ITEM ID,WineName,RegionDescription,Opening', ...rows))
  await sees(page, 'choose it or column B "WineName" as the title')

  await press(page, 'Use “WineName” as the title')
  await press(page, 'Review changes')
  await press(page, 'Import')
  await sees(page, 'Added: 6.')
  expect((await lotsOf(id))[1]).toMatchObject({ lot: '2', title: 'Chateau B' })
})
