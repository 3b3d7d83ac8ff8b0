import { expect, it } from 'vitest'
import { findDonorCredit } from '../../../protocol/auctions/anonymous-donor.ts'
import { readCatalogueFile } from './catalogue-file.ts'
import { compareLots } from './compare-lots.ts'
import { proposeMapping } from './mapping.ts'
import { readLots } from './read-lots.ts'

const currency = 'USD'
const sheet = `Lot,Title,Starting bid,Donated by,Anonymous,Notes
1,Cabin,200,The Olsen family,yes,
2,Portrait by an anonymous painter,80,Spoke Shop,no,
3,Cake,20,Ana Ruiz,,Donante anónima`

it.each([
  [{ target: 'public' }, 'private'],
  [{ isAlsoPublic: true }, 'public'],
  [{ isAlsoPublic: true }, 'skip'],
] as const)(
  'LETTER5 a column of donors with %j names no anonymous donor, if the mark is %s',
  async (shown, mark) => {
    const file = await readCatalogueFile(Buffer.from(sheet), { currency })
    const proposed = proposeMapping(file, { currency, existing: [] })
    const choices: Record<string, object> = { 'Donated by': shown, Anonymous: { target: mark } }
    const columns = proposed.columns.map((column) => ({ ...column, ...choices[column.heading] }))
    const { lots } = await compareLots(readLots(file, { ...proposed, columns }).lots, {
      currency,
      existing: [],
    })

    const published = lots.map(({ terms }) => JSON.stringify(terms.item ?? {}).match(/Olsen|Spoke|Ruiz/)?.[0])
    expect(published).toEqual([undefined, 'Spoke', undefined])
    // Staff still know whom to thank, and the sale's own switch finds the mark.
    expect(lots[0]?.terms.private).toMatchObject({ donor: 'The Olsen family', Anonymous: 'yes' })
  },
)

it.each(['private', 'public', 'skip'] as const)(
  "LETTER5 the sale's switch names no anonymous donor, if the import's mark was %s",
  async (mark) => {
    const file = await readCatalogueFile(Buffer.from(sheet), { currency })
    const proposed = proposeMapping(file, { currency })
    const columns = proposed.columns.map((one) =>
      one.heading === 'Anonymous' ? { ...one, target: mark } : one,
    )
    const { lots } = readLots(file, { ...proposed, columns })
    expect(lots.map((lot) => findDonorCredit(Object.entries(lot.private)))).toEqual([
      undefined,
      'Spoke Shop',
      undefined,
    ])
  },
)
