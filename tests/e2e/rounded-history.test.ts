/**
 * Release 0.4.0 rounds numbers when it packs a sale's books. This build reads them exactly.
 *
 * In the first sale, that release has sold tickets and lots at a tax of 4.712%. In the second, staff entered the largest amount
 * by mistake, after a discount, and removed it.
 */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { openData } from '../../state-cluster/storage/data-folder.ts'
import { hashesRange } from '../../state-cluster/storage/hash-list.ts'
import { decodeBytes, encodeBytes } from '../../state-cluster/storage/layout.ts'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { unpackScene } from '../support/kept-scenes.ts'
import { call, type House, martillo, succeeded } from '../support/processes.ts'

interface Answer {
  readonly id: string
  readonly token: string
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

/** Compare the results with `toMatchObject`, because this build returns more fields than release 0.4.0. */
const readBooks = (house: House, sales: readonly string[]): Promise<unknown[]> =>
  Promise.all(
    sales.flatMap((id) => ['invoices', 'purchases'].map((list) => ask(house, 'GET', `/sales/${id}/${list}`))),
  )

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
  const { dataDir, env, facts } = unpackScene('0.4.0', 'rounded-books', folder)
  const { books, sales } = facts
  const backup = join(folder, 'backup.tar.gz')
  const restored = join(folder, 'restored')

  succeeded(await martillo(['verify', dataDir, backup]))
  succeeded(await martillo(['restore', backup, '--live', '--data', restored], env))
  for (const copy of [dataDir, restored]) {
    const house = await houseForTest({ dataDir: copy, env })
    expect(await readBooks(house, sales)).toMatchObject(books)
    // These fill the rounded block, which is then written again.
    const { id: bidderId } = await joinSale(house, sales[1] as string)
    for (let amount = 1; amount <= 30; amount++)
      await ask(house, 'POST', `/sales/${sales[1]}/invoice-lines`, { bidderId, kind: 'other', amount })
    await house.stop()
  }
  succeeded(await martillo(['verify', dataDir]))

  await spoilLedger(restored)
  const house = await houseForTest({ dataDir: restored, env })
  expect(await readBooks(house, sales.slice(0, 1))).toMatchObject(books.slice(0, 2))
  const spoiled = join(folder, 'spoiled.tar.gz')
  succeeded(await martillo(['backup', spoiled], { MARTILLO_URL: house.url, MARTILLO_DATA_DIR: restored }))
  expect(await martillo(['verify', spoiled])).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/position \d+/),
  })
}, 240_000)
