/** Checks that a dealer whose socket is taken for a flood loses no lot by it. */
import { range } from 'es-toolkit'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'
import { ServiceWatch } from '../service-watch.ts'
import { LoadShedder } from '../ws/load-shedder.ts'

const floodSize = 4_100

afterEach(() => {
  vi.restoreAllMocks()
})

test.each([false, true])(
  'LOAD4 a timely bid holds its lot (socket dismissed: %s)',
  async (isDismissed) => {
    const house = await TestHouse.open({
      settings: { bidsBurst: 2 * floodSize, commandsPerSocketMax: floodSize },
    })
    let answerBids = (): void => undefined
    onTestFinished(async () => {
      answerBids()
      await house.close()
    })
    const dueLater = await house.createAuction({ durationMs: 3_600_000 })
    const dueSoon = await house.createAuction({ durationMs: 55_000 })
    const flooder = await house.client({ token: await house.tokenFor('ann', 'bidder') })
    const dealer = await house.client({ token: await house.tokenFor('ben', 'bidder') })
    const noteRefusal = vi.spyOn(ServiceWatch.prototype, 'noteRefusal')
    const charge = vi.spyOn(LoadShedder.prototype, 'charge').mockReturnValue()
    const bid = (id: number, auctionId: string) =>
      ({ type: 'place_bid', id, auctionId, amount: 5_000, requestId: `request-${id}` }) as const

    house.cluster.replyGate = new Promise((resolve) => {
      answerBids = resolve
    })
    for (const id of range(floodSize)) flooder.send(bid(id, dueLater))
    await flooder.find(({ replyTo }) => replyTo === floodSize - 1)

    // Stands in for a used-up budget, which depends on the machine's speed.
    if (isDismissed) charge.mockImplementation((session) => session.dismiss())
    for (const id of range(40)) dealer.send(bid(id, dueLater))
    await dealer.find(({ code }) => code === 'overloaded')
    dealer.send(bid(40, dueSoon))

    await expect
      .poll(() => noteRefusal.mock.calls.map(([{ subject }]) => subject), { timeout: 4_000 })
      .toContain('ben')
  },
  30_000,
)
