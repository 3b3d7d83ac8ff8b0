import { expect, it } from 'vitest'
import type { AuctionId } from '../../../protocol/ids.ts'
import { placeOfLot } from '../../../protocol/sales/lots.ts'
import { findNeighbours } from './neighbours.ts'

const numbers = ['3', '4', '12', '12A', '12B', '12C', '12D', '12E', '13', '14', '15', '5000', '999999']

it('finds the neighbours of every lot, across gaps and inserted lots', async () => {
  let requests = 0
  const http = {
    async lots(_: unknown, { after, limit = 100 }: { after?: string; limit?: number } = {}) {
      requests += 1
      const rest = numbers.filter((one) => after === undefined || placeOfLot(one) > placeOfLot(after))
      const lots = rest.slice(0, limit).map((one) => ({ id: `s:${one}` }))
      return { lots, ...(rest.length > limit && { next: rest[limit - 1] }) } as never
    },
  }
  const idAt = (at: number) => numbers[at] && (`s:${numbers[at]}` as AuctionId)
  for (const [at, number] of numbers.entries()) {
    requests = 0
    const found = await findNeighbours(http, `s:${number}` as AuctionId)
    expect(found).toEqual({ previous: idAt(at - 1), next: idAt(at + 1) })
    expect(requests).toBeLessThanOrEqual(number === '15' ? 1 : 7)
  }
})
