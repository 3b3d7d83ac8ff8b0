/** A site's webhook catches up with the events of several sales, after its receiver was down. It keeps refusing one more sale (docs/guides/marketplace.md). */
import type { LotEvent } from '../../protocol/office/billing/marketplace.ts'
import { startReceiver } from '../../tests/support/webhook-receiver.ts'
import { checkCount, type Job } from './job.ts'
import { createSale, placeBids, registerBidders } from './sales.ts'

const saleCount = 10
const lotsPerSale = 5
const receiverMs = 50

export const siteWebhook: Job = {
  name: 'site-webhook',
  unit: 'events',
  usualSize: 200,
  measure: 'time from the first delivery to the last',
  floor: `${saleCount} sales side by side, each event ${receiverMs} ms after the one before it`,
  toFloorMax: 2,
  async run({ random, size, startHouse }) {
    const house = await startHouse()
    const { api } = house
    const tokens = await registerBidders(api)
    const lotIds: string[] = []
    for (let count = 0; count < saleCount; count++)
      lotIds.push(...(await createSale(api, lotsPerSale, tokens)).lotIds)

    const [stuckLotId] = (await createSale(api, 1, tokens)).lotIds

    let isUp = false
    const takenIds = new Set<string>()
    const latestBySale = new Map<string, number>()
    let lateCount = 0
    let first: { readonly ms: number; readonly serverCpuMs: number } | undefined
    const receiver = await startReceiver(({ body, id }, response) => {
      const { at, auctionId } = (JSON.parse(body) as { readonly data: LotEvent }).data
      if (!isUp) return void response.writeHead(503).end()
      if (auctionId === stuckLotId) return void response.writeHead(500).end()
      first ??= { ms: performance.now(), serverCpuMs: house.readServerCpuMs() }

      const [saleId = ''] = auctionId.split(':')
      if (at >= (latestBySale.get(saleId) ?? 0)) latestBySale.set(saleId, at)
      else if (!takenIds.has(id)) lateCount += 1
      takenIds.add(id)
      setTimeout(() => response.writeHead(204).end(), receiverMs)
    })
    try {
      await api.send('/marketplace/webhooks', { url: receiver.endpoint('site'), kinds: ['outbid'] })
      // The first bid on a lot outbids nobody.
      await placeBids(api, { count: 3, lotIds: [stuckLotId as string], random, tokens })
      await placeBids(api, { count: size + lotIds.length, lotIds, random, tokens })
      isUp = true
      await receiver.until(() => takenIds.size === size)
    } finally {
      await receiver.stop()
    }

    checkCount('events after a later one of their sale', lateCount, 0)
    const ms = performance.now() + receiverMs - (first?.ms ?? 0)
    const serverCpuMs = house.readServerCpuMs() - (first?.serverCpuMs ?? 0)
    return { ms, floorMs: (size * receiverMs) / saleCount, serverCpuMs }
  },
}
