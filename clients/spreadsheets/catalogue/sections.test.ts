import { expect, test } from 'vitest'
import type { SectionBody } from '../../../protocol/sales/sections.ts'
import { readCatalogueFile } from './catalogue-file.ts'
import { proposeMapping } from './mapping.ts'
import { readLots } from './read-lots.ts'

const gala: SectionBody[] = [
  { id: 'wine', title: 'Rosé table', mode: 'silent' },
  { id: 'stage', title: 'Live', mode: 'live' },
]

async function read(heading: string, cells: readonly string[], sections?: SectionBody[]) {
  const rows = cells.map((cell, at) => `${at + 1},Hamper ${at},20,${cell}`)
  const file = await readCatalogueFile(Buffer.from([`Lot,Title,Opening,${heading}`, ...rows].join('\n')), {
    currency: 'USD',
  })
  const mapping = proposeMapping(file, { currency: 'USD', sections })
  return readLots(file, { ...mapping, sale: { ...(sections && { sections }) } })
}

test.each(['Section', 'Sección', 'Table', 'Silent / Live'])(
  'the column "%s" names sections by title or id',
  async (heading) => {
    const { lots } = await read(heading, ['ROSE  table.', 'live', 'wine', ''], gala)
    expect(lots.map(({ section }) => section)).toEqual(['wine', 'stage', 'wine', null])
  },
)

test('an unknown section is an error that lists the known ones', async () => {
  const { errors } = await read('Section', ['Live', 'Beer'], gala)
  expect(errors).toMatchObject([{ code: 'section_unknown', row: 3, detail: 'Rosé table, Live' }])
})

test('a column stays a detail if the sale has no sections, or a vague heading names none', async () => {
  expect((await read('Section', ['Stalls'])).lots).toMatchObject([{ private: { Section: 'Stalls' } }])
  expect((await read('Type', ['Voucher'], gala)).lots).toMatchObject([{ private: { Type: 'Voucher' } }])
})
