import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { detailsOf } from '../../protocol/auctions/lot-details.ts'
import { noCharges } from '../../protocol/sales/charges.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { padPng } from '../../tests/support/pictures.ts'
import { ClientError, HouseHttp } from '../core/index.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

const folder = temporaryFolder()
let house: TestHouse
beforeAll(async () => {
  // The CLI counts down by the system clock.
  house = await TestHouse.open({ clock: systemClock, settings: { pictures: join(folder.path, 'stored') } })
})
afterAll(async () => {
  await house.close()
  folder.remove()
})

const anonymous = (...argv: string[]) =>
  startVerb(['sale', ...argv], { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: folder.path }).ended
const sale = (...argv: string[]) => anonymous(...argv, '--token', house.operatorToken)
const create = async (terms = {}) =>
  String(
    (await house.ask('/sales', { token: house.operatorToken, body: { title: 'Attic', ...terms } })).body[
      'id'
    ],
  )

function save(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder.path, name), content)
  return join(folder.path, name)
}

const load = (id: string, rows: string, ...argv: string[]) =>
  sale('import', id, save('lots.csv', `lot,title,opening\n${rows}`), ...argv)
const readViews = async (id: string) =>
  (await house.ask(`/sales/${id}/lots`)).body['lots'] as unknown as AuctionView[]
const readTerms = async (id: string) =>
  (await house.ask(`/sales/${id}/catalogue`, { token: house.operatorToken })).body['lots']

it('CLI14: a script must name the character set of a catalogue that is not in Unicode', async () => {
  const id = await create()
  const file = save('windows.csv', Buffer.from('lot,title,opening\n1,Jarrón y lámpara de araña,10', 'latin1'))
  expect(await sale('import', id, file)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('add --encoding windows-1252'),
  })
  expect(await readViews(id)).toEqual([])

  expect((await sale('import', id, file, '--encoding', 'windows-1252')).code).toBe(0)
  expect(await readTerms(id)).toMatchObject([{ title: 'Jarrón y lámpara de araña' }])
})

it('CLI41 says what each column becomes, and follows the choices of the user', async () => {
  const id = await create()
  const file = save(
    'c.csv',
    'lot,title,Ask,Reserve Price,Consigner,Donor,Wood,Shelf mark\n1,Chest,100,400,"Pat, 555-0100",Acme,oak,B2',
  )
  expect(await sale('import', id, file)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('no column of opening bids'),
  })
  expect((await sale('import', id, file, '--public', 'Donr')).stderr).toContain(
    'there is no column "Donr" to publish',
  )
  const choices = ['--column', 'Ask=opening', '--public', 'donor', '--public', 'Wood', '--private', 'H']
  const dry = await anonymous('import', id, file, ...choices, '--dry-run', '--json')
  expect(
    JSON.parse(dry.stdout)
      .columns.map(({ use }: { use: string }) => use)
      .join(' '),
  ).toBe('field field field secret private fact fact private')
  const { code, stderr } = await sale('import', id, file, ...choices)
  expect(code).toBe(0)
  expect(stderr).toMatch(
    /Reserve Price +reserve \(secret\)\nConsigner +consignor \(staff only\)\nDonor +public fact/,
  )
  expect((await readViews(id))[0]?.item).toEqual({ donor: 'Acme', wood: 'oak' })
  expect(await readTerms(id)).toMatchObject([
    { reserve: 40_000, private: { consignor: 'Pat, 555-0100', 'Shelf mark': 'B2' } },
  ])
})

it('closes lots in catalogue order, with late lots after the earlier ones', async () => {
  const id = await create({ closesEveryMs: 60_000 })
  await load(id, '1,Lamp,1\n10,Rug,1\n2,Jug,1\n3,Kite,1')
  await load(id, '12,Fan,1\n11,Map,1')
  const closes = (await readViews(id)).map(({ closesAt }) => closesAt)
  expect(closes.map((at) => at - (closes[0] ?? 0))).toEqual([0, 60_000, 120_000, 180_000, 240_000, 300_000])
})

it('updates lots as the dry run says, and names those that bids have fixed', async () => {
  const id = await create()
  await load(id, '1,Lamp,10\n2,Rug,15\n3,Jug,10', '--opens-at', '+10m')
  expect(await load(id, '1,Lamp,10\n2,Rug,15\n3,Jug,10', '--opens-at', '+10m')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('3 unchanged'),
  })
  await house.ask(`/auctions/${id}:3/open`, { token: house.operatorToken, body: {} })
  await sale('admit', id, 'ann')
  await house.ask(`/auctions/${id}:3/floor-bid`, {
    token: house.operatorToken,
    body: { paddle: 1, amount: 1_000 },
  })
  const before = await readTerms(id)
  const rows = '1,Lamp,10\n2,Rug,150\n3,Jug,5\n4,Kite,10'
  expect((await load(id, `${rows}\n5,Fan,ten`)).code).toBe(2)
  const dry = await load(id, rows, '--dry-run')
  expect(await readTerms(id)).toEqual(before)
  expect(dry.stdout).toMatch(
    /^added: 4\nunchanged: 1\nchanged: lot 2 \(row 3\): opening bid 15.00 USD → 150.00 USD\ncannot change: lot 3 /,
  )
  expect(await load(id, rows)).toMatchObject({
    code: 1,
    stdout: dry.stdout.replace('dry run, so nothing was changed: ', ''),
  })
  expect((await readViews(id)).map(({ openingBid }) => openingBid)).toEqual([1_000, 15_000, 1_000, 1_000])
  expect((await load(id, '3,Blue jug,10')).code).toBe(1)
  expect((await load(id, '3,Blue jug,10', '--reason', 'The colour was missing')).code).toBe(0)
  await house.ask(`/auctions/${id}:2/cancel`, { token: house.operatorToken, body: {} })
  // The lot was edited, so the row could be an earlier version of it.
  expect((await load(id, '2,Carpet,20')).stderr).toContain('stays so (--row 2=restore)')
  expect((await load(id, '2,Carpet,20', '--row', '2=restore')).stdout).toBe('1 lot added\n')
  expect((await readViews(id))[1]).toMatchObject({ title: 'Carpet', status: 'open' })
})

it('refuses times that no lot may have with one error', async () => {
  const rows = Array.from({ length: 400 }, (_, at) => `${at + 1},Lamp,1`).join('\n')
  expect((await load(await create(), rows, '--every', '1d')).stderr).toMatch(
    /more than 366 days.*\n.*1 error in/,
  )
})

it.each([{}, { draft: true }])(
  'exports for Excel, and imports the export without a change (%j)',
  async (terms) => {
    const id = await create(terms)
    await sale(
      'import',
      id,
      save(
        'c.csv',
        'lot,title,opening,reserve,Donor,Maker\n1,Café table,10,50,Pat,Kim\n2A,Rug,"1,200.50",,,',
      ),
      '--public',
      'Maker',
    )
    const marked = (await sale('export', id, '--bom')).stdout
    expect(marked).toMatch(
      /^\uFEFFlot,.*,winner,reserve,private:donor,paddle,name\n1,Café table,.*,50.00,Pat,,\n/,
    )
    const open = (await sale('export', id, '--public')).stdout
    expect(open).not.toMatch(/Pat|50\.00/)
    await sale('export', id, '--out', join(folder.path, 'e.xlsx'))
    for (const file of [save('e.csv', marked), save('p.csv', open), join(folder.path, 'e.xlsx')])
      expect((await sale('import', id, file)).stdout).toContain('0 added, 0 changed, 2 unchanged')
  },
)

it('uploads the photos of a folder once, and replaces one that changed', async () => {
  const id = await create()
  const photos = join(folder.path, 'photos')
  mkdirSync(photos)
  const readIcon = (side: number) => readFileSync(new URL(`../web/public/icon-${side}.png`, import.meta.url))
  const savePhoto = (name: string, side: number) =>
    save(`photos/${name}`, Buffer.concat([readIcon(side), Buffer.from('GPS 12.05S')]))
  for (const name of ['1_2.png', '1.png', 'Rug.png', 'cat.png']) savePhoto(name, 192)
  const readUrls = async () =>
    (await readViews(id)).map(({ item }) =>
      (item as { images: { url: string }[] }).images.map(({ url }) => url),
    )
  const rows = '1,Lamp,1\n2,Rug,1'
  expect(await load(id, rows, '--pictures', photos)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('photo "cat.png" matches no lot'),
  })
  const [[first, second] = [], rug] = await readUrls()
  const published = await fetch(house.server.url + first)
  expect(published.headers.get('content-type')).toBe('image/png')
  expect(await published.text()).not.toContain('GPS')
  for (const flags of [[], ['--pictures', photos]])
    expect((await load(id, rows, ...flags)).stdout).toContain('2 unchanged')
  savePhoto('1.png', 512)
  await load(id, rows, '--pictures', photos)
  expect(await readUrls()).toEqual([[expect.not.stringContaining(first ?? ''), second], rug])
})

/** Creates a folder of different photos. */
function savePhotos(name: string, files: readonly string[]): string {
  mkdirSync(join(folder.path, name))
  for (const [at, file] of files.entries()) save(`${name}/${file}`, drawPhoto(at + 1))
  return join(folder.path, name)
}

const drawPhoto = (mark: number): Buffer => padPng(20_000 + mark)
const readPictures = async (id: string) =>
  (await readViews(id)).map(({ item }) => (detailsOf(item).images ?? []).map(({ url }) => url))

it('imports the rest when a photo fails, names it, and puts it in its place on the next run', async () => {
  const id = await create()
  const rows = '1,Lamp,1\n2,Rug,1\n3,Jug,1'
  const photos = savePhotos('some-bad', ['1.png', '1_2.png', '2.png', '3.heic'])
  save('some-bad/1.png', 'not a picture')
  const dryRun = await load(id, rows, '--pictures', photos, '--dry-run')
  expect(dryRun).toMatchObject({ code: 1, stderr: expect.stringContaining('3.heic: save it as JPEG') })

  const failed = await load(id, rows, '--pictures', photos)
  expect(failed).toMatchObject({ code: 1, stdout: expect.stringContaining('3 lots added') })
  expect(failed.stderr).toMatch(/1\.png was left out.*3\.heic was left out.*2 photos could not be uploaded/s)
  const [[back] = [], rug, jug] = await readPictures(id)
  expect([back, rug, jug]).toEqual([expect.any(String), [expect.any(String)], []])

  // The rug's new photo is damaged, so its old one stays.
  save('some-bad/1.png', drawPhoto(1))
  save('some-bad/2.png', 'not a picture')
  expect((await load(id, rows, '--pictures', photos)).stdout).toContain('0 added, 1 changed, 2 unchanged')
  expect(await readPictures(id)).toEqual([[expect.any(String), back], rug, []])
})

it('names a photo that is cut short, and takes one with data after its end', async () => {
  const id = await create()
  const photos = savePhotos('cut', [])
  save('cut/1.png', drawPhoto(1).subarray(0, 10_000))
  save('cut/2.png', Buffer.concat([drawPhoto(2), Buffer.from('a video')]))

  for (const flags of [['--dry-run'], []])
    expect(await load(id, '1,Lamp,1\n2,Rug,1', '--pictures', photos, ...flags)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('1.png: the picture is cut short'),
    })
  expect(await readPictures(id)).toEqual([[], [expect.any(String)]])
})

it('asks about titles that mostly repeat, and keeps the lots when the titles change', async () => {
  const id = await create()
  const rows = [...'ABCDEF'].map((name) => `Chateau ${name},Red Bordeaux,200`)
  const file = save('wines.csv', ['WineName,RegionDescription,Opening', ...rows].join('\n'))
  expect(await sale('import', id, file)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('choose it or column A "WineName" as the title'),
  })

  const argv = ['sale', 'import', id, file, '--url', house.server.url, '--token', house.operatorToken]
  expect(await startVerb(argv, {}, async () => 'no').ended).toMatchObject({ code: 0 })
  expect((await readViews(id))[1]?.title).toBe('Red Bordeaux')

  expect((await sale('import', id, file, '--column', 'A=title')).stdout).toContain('0 added, 6 changed')
  expect((await readViews(id))[1]?.title).toBe('Chateau B')
})

it('stops when the line is down, and does not send the earlier photos again', async () => {
  const id = await create()
  const numbers = [1, 2, 3, 4, 5, 6, 7, 8, 9]
  const rows = numbers.map((lot) => `${lot},Lot ${lot},1`).join('\n')
  const photos = savePhotos(
    'line-down',
    numbers.map((lot) => `${lot}.png`),
  )
  const { uploadPicture } = HouseHttp.prototype
  const upload = vi.spyOn(HouseHttp.prototype, 'uploadPicture')
  onTestFinished(() => upload.mockRestore())

  upload.mockRejectedValue(new ClientError('unreachable', 'no response'))
  upload.mockImplementationOnce(uploadPicture).mockImplementationOnce(uploadPicture)
  const stopped = await load(id, rows, '--pictures', photos)
  expect(stopped).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('7.png: the connection was lost'),
  })

  upload.mockClear().mockImplementation(uploadPicture)
  expect(await load(id, rows, '--pictures', photos)).toMatchObject({ code: 0 })
  expect(upload).toHaveBeenCalledTimes(7)
  expect(new Set((await readPictures(id)).flat()).size).toBe(9)
})

it('leaves out a new lot whose number a colleague has taken since the check', async () => {
  const id = await create()
  // The import's first write is the check.
  const { send } = HouseHttp.prototype
  const check = vi.spyOn(HouseHttp.prototype, 'send')
  onTestFinished(() => check.mockRestore())
  check.mockImplementationOnce(async function (this: HouseHttp, ...given) {
    const checked = await send.apply(this, given)
    const body = { lot: '2', title: 'Telescope', openingBid: 500, durationMs: 3_600_000 }
    await house.ask(`/sales/${id}/lots`, { token: house.operatorToken, body })
    return checked
  })

  expect(await load(id, '1,Jug,10\n2,Mirror,40')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('has just added a lot with this number'),
  })
  expect((await readViews(id)).map(({ title }) => title)).toEqual(['Jug', 'Telescope'])
})

it('corrects cells and numbers, and imports the rest', async () => {
  const id = await create()
  const rows = 'L-10,Rug,ten\nL-9,Jug,5\nL-9,Mug,5\n4,Kite,\n5,Map,5'
  const { code, stderr } = await load(
    id,
    rows,
    '--cell',
    'C2=10',
    '--renumber',
    '--skip-invalid',
    '--skip-rows',
    '6',
  )
  expect([code, stderr]).toEqual([0, expect.stringContaining('skipped row 5')])
  expect(await readTerms(id)).toMatchObject([
    { lot: 'L-9' },
    { lot: 'L-9A' },
    { lot: 'L-10', openingBid: 1_000 },
  ])
})

it.each([false, true])('applies closing times and statuses (draft: %s)', async (draft) => {
  const closesAt = Date.now() + 86_400_000
  const id = await create({ draft, closesAt })
  const send = (earlyMs: number, status: string, ...argv: string[]) => {
    const rows = `1,Wine,5,${new Date(closesAt - earlyMs).toISOString()},\n2,Rug,5,,${status}\n3,Jug,,,Declined`
    return sale('import', id, save('times.csv', `lot,title,opening,Closing time,Status\n${rows}`), ...argv)
  }
  expect((await send(3_600_000, 'Received')).stdout).toBe('2 lots added\n')
  expect((await send(3_600_000, 'Received')).stdout).toContain('0 changed, 2 unchanged')
  if (draft) await sale('publish', id)
  expect((await readViews(id)).map((lot) => closesAt - lot.closesAt)).toEqual([3_600_000, 0])
  expect((await send(600_000, 'Withdrawn')).stderr).toContain('--row 3=withdraw')
  await send(600_000, 'Withdrawn', '--row', '3=withdraw')
  await send(600_000, 'Received')
  expect(await readViews(id)).toMatchObject([
    { closesAt: expect.closeTo(closesAt - 600_000, -4) },
    { status: 'cancelled' },
  ])
  await send(600_000, 'Received', '--row', '3=restore')
  expect((await readViews(id))[1]?.status).toBe('open')
})

it('keeps "Tax class" and "Section" as facts in a sale without classes or sections', async () => {
  const id = await create()
  const file = save('old.csv', 'lot,title,opening,Tax class,Section\n1,Lamp,1,B,Stalls')
  expect(await sale('import', id, file, '--public', 'D', '--public', 'E')).toMatchObject({ code: 0 })
  expect(Object.values((await readViews(id))[0]?.item ?? {})).toEqual(['B', 'Stalls'])
  expect((await sale('export', id)).stdout).toMatch(/,tax class,section,/i)
})

it('TAX1 gives lots the classes that a column names, and stops at an unknown one', async () => {
  const book = {
    name: 'Book',
    hammerTaxBasisPoints: 0,
    premiumTaxBasisPoints: 0,
    commissionTaxBasisPoints: 0,
  }
  const id = await create({ charges: { ...noCharges, classes: [book] } })
  const loadClass = (name: string) =>
    sale('import', id, save('classes.csv', `lot,title,opening,Tax class\n1,Atlas,1,${name}\n2,Lamp,1,`))
  expect(await loadClass('Boko')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('use one of Book'),
  })
  expect(await loadClass('book')).toMatchObject({ code: 0 })
  expect((await readViews(id)).map(({ chargeClass }) => chargeClass)).toEqual(['Book', undefined])
})

const lastYear = 'lot,name,starting_price,winner_name,Wood,Helper\n1,Chest,100,Ann Weller,oak,Ben Ortiz'

it('CLI41 publishes only the unknown columns that a script names, or that the sale shows already', async () => {
  const id = await create()
  const file = save('old.csv', lastYear)
  const { stderr } = await sale('import', id, file, '--public', 'Wood')
  expect(stderr).toMatch(/Helper +private .*--public/)
  expect((await readViews(id))[0]?.item).toEqual({ wood: 'oak' })

  await sale('import', id, save('new.csv', lastYear.replace('oak', 'elm')))
  expect((await readViews(id))[0]?.item).toEqual({ wood: 'elm' })
  await sale('import', id, file, '--private', 'Wood')
  expect(JSON.stringify(await readViews(id))).not.toMatch(/"oak"|"elm"|Ortiz/)
})

it('CLI41 asks once about an inserted row, also in a draft, and then keeps each item under its lot', async () => {
  const id = await create({ draft: true })
  await load(id, '1,Lamp,10\n2,Rug,15\n3,Teapot,20')
  const rows = '1,Lamp,10\n2,Kettle,5\n3,Rug,15\n4,Teapot,25'
  expect(await load(id, rows)).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/--match items.*\n.*1 error/),
  })
  expect((await load(id, rows, '--match', 'numbers')).code).toBe(2)
  expect((await load(id, rows, '--match', 'title')).stderr).toContain('invalid value for --match')

  await load(id, rows, '--match', 'items')
  expect(await readTerms(id)).toMatchObject([
    { lot: '1', title: 'Lamp' },
    { lot: '2', title: 'Rug' },
    { lot: '3', title: 'Teapot', openingBid: 2_500 },
    { lot: '4', title: 'Kettle' },
  ])
  expect((await load(id, rows, '--match', 'items')).stdout).toContain('0 added, 0 changed, 4 unchanged')
})

it('CLI41 asks a person about each unknown column, and only once for a sale', async () => {
  const id = await create()
  const argv = ['sale', 'import', id, save('old.csv', lastYear), '--token', house.operatorToken]
  const questions: string[] = []
  async function answer(question: string): Promise<string> {
    questions.push(question)
    return question.includes('Wood') ? 'y' : ''
  }

  for (let run = 0; run < 2; run++) await startVerb(argv, { MARTILLO_URL: house.server.url }, answer).ended
  expect(questions).toEqual([
    'Show the column "Wood" (oak) to everybody? [y/N] ',
    'Show the column "Helper" (Ben Ortiz) to everybody? [y/N] ',
  ])
  expect((await readViews(id))[0]?.item).toEqual({ wood: 'oak' })
})

it('offers to join a mixed lot, and previews groups, units and totals', async () => {
  const id = await create({ closesAt: Date.now() + 86_400_000, extendsAlone: true })
  const rows = '1,Panels,20,2,5,\n2,Posts,4,1,30,previous lot\n2,Rails,6,1,30,'
  const file = save('farm.csv', `Lot,Title,Quantity,Lot Type,Opening,Closes with\n${rows}`)
  expect(await sale('import', id, file)).toMatchObject({ code: 2, stderr: expect.stringContaining('--join') })

  const { stderr } = await sale('import', id, file, '--join', '--dry-run')
  expect(stderr).toContain('closes together: lot 1 "Panels", lot 2 "Posts; Rails"')
  expect(stderr).toMatch(/lot 1 "Panels": opening bid 5\.00 USD each.*100\.00 USD/)
})

it('SELLER12 warns an independent seller before an import voids hidden bids', async () => {
  const token = await house.plainTokenFor('shop:sue', 'seller')
  const { body } = await house.ask('/sales', { token, body: { title: 'Attic', mode: 'live' } })
  const id = String(body['id'])
  const env = { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: folder.path }
  const decline = (opening: number) => {
    const file = save('lots.csv', `lot,title,opening\n1,Chest,${opening}`)
    return startVerb(['sale', 'import', id, file, '--token', token], env, async () => 'n').ended
  }

  expect([(await decline(20)).code, (await decline(10)).code]).toEqual([0, 0])
  expect((await decline(1_000)).stderr).toContain('voids any sealed or absentee bids on these lots: 1')
  expect(await readViews(id)).toMatchObject([{ openingBid: 1_000 }])
})

it('EDIT9 an import deletes written bids only after a yes, or with --void-written-bids', async () => {
  const id = await create({ mode: 'live' })
  const token = house.operatorToken
  await load(id, '1,Clock,100\n2,Globe,100\n3,Chest,100')
  await house.ask(`/sales/${id}/paddles`, { token, body: { bidderId: 'bob', status: 'approved', number: 7 } })
  for (const lot of ['1', '3'])
    await house.ask(`/auctions/${id}:${lot}/written-bid`, { token, body: { paddle: 7, amount: 50_000 } })
  const readBook = async () => (await house.ask(`/sales/${id}/written-bids`, { token })).body['bids']
  const addFees = (rows: string) => save('fees.csv', `lot,title,opening,lot fee\n${rows}`)
  const file = addFees('1,Clock,100,5\n2,Globe,100,5')

  const script = await sale('import', id, file)
  expect(script).toMatchObject({ code: 1, stderr: expect.stringContaining('--void-written-bids') })
  expect(script.stderr).toContain('voids any sealed or absentee bids on these lots: 2')
  expect(await readTerms(id)).toMatchObject([{ version: 1 }, { lotFee: 500 }, { version: 1 }])

  const env = { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: folder.path }
  const answer = (word: string) =>
    startVerb(['sale', 'import', id, file, '--token', token], env, async () => word).ended
  expect((await answer('n')).stderr).toContain('deletes the written bids on these lots: 1')
  expect(await readBook()).toHaveLength(2)
  expect((await answer('y')).code).toBe(0)
  expect(await readBook()).toMatchObject([{ lot: '3' }])

  expect((await sale('import', id, addFees('3,Chest,100,5'), '--void-written-bids')).code).toBe(0)
  expect(await readBook()).toEqual([])
})

it('CONSIGN13 a file that brings a withdrawn lot back keeps its consignor, and says so', async () => {
  const token = house.operatorToken
  const commission = { bands: [{ from: 0, basisPoints: 1_000 }] }
  const ida = await house.ask('/consignors', { token, body: { name: 'Ida Moss', code: '31', commission } })
  const id = await create({ mode: 'live' })
  const file = save('withdrawn.csv', 'lot,title,opening,consignor\n1,Clock,100,31')
  await sale('import', id, file)
  await house.ask(`/auctions/${id}:1/cancel`, { token, body: { reason: 'To be repaired' } })
  const body = { code: '13', lotsFollow: true }
  await house.ask(`/consignors/${ida.body['id']}`, { method: 'PATCH', token, body })

  expect((await sale('import', id, file, '--row', '2=restore')).stderr).toContain('which stays with "13"')
  expect(await readTerms(id)).toMatchObject([{ status: 'scheduled', private: { consignor: '13' } }])
})

it('CONSIGN13 an unchanged file keeps each lot with its consignor after they have swapped codes', async () => {
  const token = house.operatorToken
  const commission = { bands: [{ from: 0, basisPoints: 1_000 }] }
  const addConsignor = async (name: string, code: string) =>
    (await house.ask('/consignors', { token, body: { name, code, commission } })).body['id']
  const eve = await addConsignor('Eve Stone', '21')
  const dan = await addConsignor('Dan Wood', '12')
  const id = await create({ mode: 'live' })
  const write = (first: string, opening = 100) =>
    save('consigned.csv', `lot,title,opening,consignor\n1,Clock,100,${first}\n2,Clock,${opening},12`)
  await sale('import', id, write('21'))
  await house.ask(`/sales/${id}/paddles`, { token, body: { bidderId: 'bob', status: 'approved', number: 7 } })
  await house.ask(`/auctions/${id}:1/paper-result`, { token, body: { paddle: 7, amount: 100_000 } })
  async function listOwed(): Promise<string[]> {
    const { statements } = await house.call(token, 'listStatements', { id })
    return statements.filter(({ due }) => due > 0).map(({ due, name }) => `${name} ${due}`)
  }

  for (const [consignorId, code] of [
    [eve, '99'],
    [dan, '21'],
    [eve, '12'],
  ])
    await house.ask(`/consignors/${consignorId}`, {
      method: 'PATCH',
      token,
      body: { code, lotsFollow: true },
    })

  expect(await sale('import', id, write('21'))).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('2 unchanged'),
    stderr: expect.stringContaining('lot 1, which stays with "12"'),
  })
  expect((await sale('import', id, write('21', 120))).code).toBe(0)
  expect(await readTerms(id)).toMatchObject([
    { private: { consignor: '12' } },
    { private: { consignor: '21' }, openingBid: 12_000 },
  ])
  expect(await listOwed()).toEqual(['Eve Stone 90000'])

  expect((await sale('import', id, write('Dan Wood', 120))).code).toBe(0)
  expect(await listOwed()).toEqual(['Dan Wood 90000'])
})
