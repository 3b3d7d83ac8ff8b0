import { expect, it } from 'vitest'
import { cards } from './office/billing/cards/index.ts'
import { consignors } from './office/billing/consignors/index.ts'
import { giving } from './office/billing/giving/index.ts'
import { invoices } from './office/billing/invoices/index.ts'
import { resale } from './office/billing/resale/index.ts'
import { playBilling } from './testing/billing-play.ts'

const [first = 1, last = first] = (process.env['MARTILLO_FUZZ_SEEDS'] ?? '1-8').split('-').map(Number)

it('ENTRY3, HASH1, PURCHASE5: random billing commands break no rule, and a restored replica agrees', () => {
  const accepted = new Set<string>()
  for (let seed = first; seed <= last; seed++)
    expect(() => playBilling(seed, 300, accepted), `seed ${seed}`).not.toThrow()
  const types = [invoices, resale, consignors, cards, giving].flatMap(({ commands = [] }) =>
    commands.map(({ type }) => type),
  )
  if (last - first < 7) return
  const listMissing = () => types.filter((type) => !accepted.has(type))
  // Each new command changes what a seed produces, so the rare ones may need further seeds.
  for (let seed = last + 1; seed <= last + 60 && listMissing().length > 0; seed++)
    expect(() => playBilling(seed, 300, accepted), `seed ${seed}`).not.toThrow()
  expect(listMissing()).toEqual([])
}, 600_000)
