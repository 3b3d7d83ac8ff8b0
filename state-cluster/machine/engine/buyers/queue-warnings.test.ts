import { expect, it } from 'vitest'
import type { ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { Sale } from '../../testing/sale.ts'
import type { ContactChange } from './contact.ts'

const buyerId = 'ann' as SubjectId
const warns = { serverId: 's1' as ServerId, changes: ['replaced', 'postal'] } as const

function registerAnn() {
  const house = new Sale()
  house.enlist()
  house.buyer(buyerId, [])
  house.ask({ type: 'change_buyer', buyerId, email: 'owner@example.org' })
  return {
    house,
    change: (contact: ContactChange) => house.ask({ type: 'change_buyer', buyerId, ...contact, warns }),
    listAddresses: () => house.state.buyers.get(buyerId)?.warnings?.map(({ email }) => email),
  }
}

it('WARN1: a command that is retried, or that changes nothing, queues no further warning', () => {
  const { change, house, listAddresses } = registerAnn()
  change({ email: 'new@example.org' })
  change({ email: 'new@example.org' })
  change({ phone: '555 0100' })
  expect([listAddresses(), house.outbox().length]).toEqual([['owner@example.org'], 1])
})

it('WARN4: further changes never push out the oldest warning, and the latest is queued too', () => {
  const { change, listAddresses } = registerAnn()
  for (let at = 1; at <= 30; at++) change({ email: `intruder${at}@example.org` })

  const addresses = listAddresses() ?? []
  expect([addresses.length, addresses[0], addresses.at(-1)]).toEqual([
    20,
    'owner@example.org',
    'intruder29@example.org',
  ])
})

it('WARN4: a change that is repeated within ten minutes adds no outbox entry while its warning waits', () => {
  const { change, house, listAddresses } = registerAnn()
  for (let at = 1; at <= 5; at++) change({ postalAddress: `${at} High Street` })
  expect(house.outbox()).toHaveLength(1)

  house.pass(600_000)
  change({ postalAddress: '6 High Street' })
  expect([listAddresses(), house.outbox().length]).toEqual([['owner@example.org'], 2])
})
