import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { CustomerHistoryBody } from '../../../../protocol/office/billing/customers.ts'
import { ClusterError, type Command, reads } from '../../../../state-cluster/index.ts'
import { CustomerHouse } from '../../../testing/customer-house.ts'

const office = new CustomerHouse()
beforeAll(() => office.start(), 120_000)
afterAll(() => office.close())
afterEach(() => vi.restoreAllMocks())

test.each(['Abandon', 'Undo'])(
  'INTENT3: %s takes back a set-off that cannot finish, and its last leg stays out',
  async (way) => {
    const id = await office.addCustomer(way)
    await office.holdSale([[await office.addCustomer(`Dealer of ${way}`), 1_000, way]])
    await office.holdSale([[id, 400]])
    const account = `/people/${id}/account`
    const listOpen = async () => (await office.readAccount(id)).items.map(({ amount }) => amount).sort()
    const before = await listOpen()
    const { cluster } = office.house
    const propose = cluster.propose.bind(cluster)
    const stuck: Extract<Command, { type: 'post_leg' }>[] = []
    vi.spyOn(cluster, 'propose').mockImplementation(async (groupId, command) => {
      if (command.type !== 'post_leg' || command.leg === 0) return propose(groupId, command)
      stuck.push(command)
      throw new ClusterError('unknown', 'the book has not decided')
    })
    expect((await office.ask(`${account}/set-offs`, {})).body['code']).toBe('outcome_unknown')
    expect(await listOpen()).not.toEqual(before)

    const [work] = await cluster.read(reads.openIntents, {})
    const { entries } = await office.send<CustomerHistoryBody>(`${account}/history`)
    const { transferId } = entries.find((one) => one.transferId) ?? {}
    if (way === 'Abandon')
      expect(await office.send(`/unfinished-work/${work?.id}/abandon`, {})).toEqual({ work: [] })
    else await office.send(`${account}/transfers/${transferId}/undo`, { reason: 'It cannot finish' })
    const late = stuck[0] ?? expect.unreachable()
    expect(await propose(cluster.groupOf(late.bookId as AuctionId), late)).toMatchObject({ ok: false })
    expect([await listOpen(), await cluster.read(reads.openIntents, {})]).toEqual([before, []])
  },
)
