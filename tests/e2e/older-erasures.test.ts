/** The built command finishes an erasure that an earlier release began. tests/support/kept-setups.ts describes the folder. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { askHouse } from '../support/kept-orders.ts'
import { erasedName, type KeptSetups } from '../support/kept-setups.ts'
import { setClockAfter } from '../support/kept-start.ts'
import { readPart, unpackFiles } from '../support/releases.ts'

test('PERSON10: the invoice of a buyer whom 0.12.0 erased loses their contact details at the upgrade', async () => {
  const kept: KeptSetups = JSON.parse(readPart('0.12.0', 'setups-answers').toString('utf8'))
  const folder = folderForTest()
  const dataDir = join(folder, 'data')
  unpackFiles(readPart('0.12.0', 'setups-killed'), dataDir)
  const house = await houseForTest({ dataDir, env: setClockAfter(kept.killedAtMs, folder) })

  await askHouse(house, '/house', { features: 'all' })
  const invoice = await askHouse(house, `/invoices/${kept.erasedInvoiceId}`)
  expect(invoice['recipient']).toEqual({ name: erasedName, postalAddress: '77 Mill Street' })
  expect(JSON.stringify(invoice)).not.toMatch(/zeb@example|4155550199/)
})
