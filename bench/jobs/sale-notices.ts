/** Subscribers get an e-mail about a newly published sale (docs/guides/notifications.md). */
import { startMailServer } from '../../tests/support/mail-server.ts'
import { until } from '../../tests/support/until.ts'
import type { Job } from './job.ts'
import { createSale, step } from './sales.ts'

const readerCount = 200
const floorLotCount = 50

export const saleNotices: Job = {
  name: 'sale-notices',
  unit: 'lots',
  usualSize: 500,
  measure: `the server's CPU for ${readerCount} notices, from the first on`,
  floor: `as many notices of a sale of ${floorLotCount} lots`,
  toFloorMax: 2,
  async run({ random, size, startHouse }) {
    const mail = await startMailServer()

    async function measureNotices(lotCount: number): Promise<number> {
      const house = await startHouse(mail.env)
      const { api } = house
      const word = `vase${random.bits()}`
      for (let at = 0; at < readerCount; at++) {
        const email = `${word}-${at}@example.org`
        await api.send('/buyers', { name: 'Reader', email, interests: [word], interestNotices: true })
      }
      const { id } = await createSale(api, lotCount - 1, [], { draft: true })
      await api.send(`/sales/${id}/lots`, {
        lot: String(lotCount),
        title: word,
        openingBid: step,
        durationMs: 86_400_000,
      })

      const countNotices = (): number => mail.messages.filter(({ text }) => text.includes(word)).length
      await api.send(`/sales/${id}/publish`, {})
      // Counting from the first notice leaves out the opening of the lots.
      await until('the first notice', () => countNotices() > 0)
      const earlierMs = house.readServerCpuMs()
      await until('every notice', () => countNotices() === readerCount)
      return house.readServerCpuMs() - earlierMs
    }

    try {
      const ms = await measureNotices(size)
      return { ms, floorMs: await measureNotices(floorLotCount), serverCpuMs: ms }
    } finally {
      await mail.close()
    }
  },
}
