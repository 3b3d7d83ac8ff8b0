/** Release 0.4.0 rounds numbers when it packs a sale's books. This build reads them exactly. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { openData } from '../../state-cluster/storage/data-folder.ts'
import { hashesRange } from '../../state-cluster/storage/hash-list.ts'
import { decodeBytes, encodeBytes } from '../../state-cluster/storage/layout.ts'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { call, type House, martillo, succeeded } from '../support/processes.ts'
import { keptReleases, type Release, unpackRelease } from '../support/releases.ts'

interface Answer {
  readonly id: string
  readonly token: string
  readonly invoices: readonly { readonly id: string; readonly total: number }[]
}

async function ask(
  house: House,
  method: string,
  path: string,
  body?: object,
  token?: string,
): Promise<Answer> {
  const answer = await call(house.url, method, path, { token: token ?? house.operatorToken(), body })
  expect(answer.status, `${path}: ${JSON.stringify(answer.body)}`).toBeLessThan(300)
  return answer.body as unknown as Answer
}

async function joinSale(house: House, sale: string): Promise<Answer> {
  const guest = await ask(house, 'POST', '/buyers', { name: 'Guest' })
  await ask(house, 'POST', `/sales/${sale}/paddle`, {}, guest.token)
  return guest
}

/** Sells tickets and lots at a tax of 4.712%. */
async function sellAtFractionalTax(house: House): Promise<string> {
  const charges = { taxBasisPoints: 471.2, taxOn: 'both' }
  const { id } = await ask(house, 'POST', '/sales', { title: 'A gala', charges })
  const ticket = { title: 'A ticket', price: 1_000, stock: 100, taxable: true }
  const item = await ask(house, 'POST', `/sales/${id}/items`, ticket)
  for (let lot = 1; lot <= 12; lot++) {
    const guest = await joinSale(house, id)
    const terms = { lot: String(lot), title: 'A clock', openingBid: 1_000, durationMs: 600_000 }
    const { id: auctionId } = await ask(house, 'POST', `/sales/${id}/lots`, terms)
    await ask(house, 'POST', '/bids', { auctionId, amount: 1_000 }, guest.token)
    await ask(house, 'POST', `/auctions/${auctionId}/close`, {})
    await ask(house, 'POST', `/sales/${id}/item-orders`, { itemId: item.id }, guest.token)
    const { invoices } = await ask(house, 'POST', `/sales/${id}/invoices`, { bidderId: guest.id })
    for (const invoice of invoices) {
      const payment = { amount: invoice.total, method: 'cash' }
      await ask(house, 'POST', `/invoices/${encodeURIComponent(invoice.id)}/payments`, payment)
    }
  }
  return id
}

/** Enters the largest amount by mistake, after a discount. */
async function mistypeAnAmount(house: House): Promise<string> {
  const { id } = await ask(house, 'POST', '/sales', { title: 'A sale' })
  const { id: bidderId } = await joinSale(house, id)
  const path = `/sales/${id}/invoice-lines`
  const add = (kind: string, amount: number) => ask(house, 'POST', path, { bidderId, kind, amount })
  await add('shipping', 2_000)
  await add('discount', 500)
  const mistake = await add('shipping', Number.MAX_SAFE_INTEGER)
  await ask(house, 'DELETE', `${path}/${encodeURIComponent(mistake.id)}`)
  for (let line = 1; line <= 32; line++) await add('other', 100 * line)
  await ask(house, 'POST', `/sales/${id}/invoices`, {})
  return id
}

/** Compare the results with `toMatchObject`, because this build returns more fields than release 0.4.0. */
const readBooks = (house: House, sales: readonly string[]): Promise<unknown[]> =>
  Promise.all(
    sales.flatMap((id) => ['invoices', 'purchases'].map((list) => ask(house, 'GET', `/sales/${id}/${list}`))),
  )

const unpackOld = (folder: string): string =>
  unpackRelease(keptReleases().find(({ version }) => version === '0.4.0') as Release, join(folder, 'old'))

/** Replaces the ledger's hashes, with valid checksums. */
async function spoilLedger(dataDir: string): Promise<void> {
  const store = await openData(dataDir)
  const rows = [...store.range(hashesRange(0 as GroupId))]
  const spoil = (key: Uint8Array, value: Uint8Array) =>
    Buffer.from(decodeBytes(key, value, 'hashes')).fill(0, 6)
  await store.commit(rows.map(({ key, value }) => ({ key, value: encodeBytes(key, spoil(key, value)) })))
  await store.close()
}

test('STORE9 and LEDGER11: books that release 0.4.0 rounded open exactly, from its folder and from its backup', async () => {
  const folder = folderForTest()
  const [dataDir, restored, backup] = ['data', 'restored', 'backup.tar.gz'].map((name) =>
    join(folder, name),
  ) as [string, string, string]
  const old = await houseForTest({ dataDir, main: unpackOld(folder) })
  const sales = [await sellAtFractionalTax(old), await mistypeAnAmount(old)]
  const books = await readBooks(old, sales)
  succeeded(await martillo(['backup', backup], { MARTILLO_URL: old.url, MARTILLO_DATA_DIR: dataDir }))
  await old.stop()

  succeeded(await martillo(['verify', dataDir, backup]))
  succeeded(await martillo(['restore', backup, '--live', '--data', restored]))
  for (const copy of [dataDir, restored]) {
    const house = await houseForTest({ dataDir: copy })
    expect(await readBooks(house, sales)).toMatchObject(books)
    // These fill the rounded block, which is then written again.
    const { id: bidderId } = await joinSale(house, sales[1] as string)
    for (let amount = 1; amount <= 30; amount++)
      await ask(house, 'POST', `/sales/${sales[1]}/invoice-lines`, { bidderId, kind: 'other', amount })
    await house.stop()
  }
  succeeded(await martillo(['verify', dataDir]))

  await spoilLedger(restored)
  const house = await houseForTest({ dataDir: restored })
  expect(await readBooks(house, sales.slice(0, 1))).toMatchObject(books.slice(0, 2))
  const spoiled = join(folder, 'spoiled.tar.gz')
  succeeded(await martillo(['backup', spoiled], { MARTILLO_URL: house.url, MARTILLO_DATA_DIR: restored }))
  expect(await martillo(['verify', spoiled])).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/position \d+/),
  })
}, 240_000)
