/** A paddle's limit holds over all sections of a sale. The check uses the views alone, so it costs no request. */

import { sumBy, uniqBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { Scene } from './episode.ts'
import { check, type Verdict } from './verdicts.ts'

export const limitRules = {
  total:
    'what a paddle has won and leads stays within its limit, apart from prices that were already reached',
}

/** The paddles from before the episode whose people hold this paddle now. After a link or a merge, there are several. */
function listEarlierPaddles({ after, before }: Scene, saleId: string, { paddle }: Json): Json[] {
  const held = (before.findSale(saleId)?.paddles ?? []).filter(
    ({ bidderId }) => after.findPaddle(saleId, after.resolve(bidderId))?.paddle === paddle,
  )
  return uniqBy(held, (one) => one.paddle)
}

/** The price that a paddle had already reached on the lot that is being called. It takes nothing from the paddle's other lots. */
function sumCalledLeads({ before }: Scene, saleId: string, earlier: readonly Json[]): number {
  const names = earlier.map(({ paddle }) => `paddle-${paddle}`)
  const led = (before.findSale(saleId)?.lots ?? []).filter(
    ({ highBidder, live, status }) => live && status === 'open' && names.includes(highBidder),
  )
  return sumBy(led, ({ multiplier = 1, price }) => price * multiplier)
}

/** Staff read a paddle's `exposure` at public prices: its purchases, and the prices of the lots that it leads. */
export function* limitsHold(scene: Scene): Generator<Verdict> {
  for (const { id, paddles } of scene.after.realSales)
    for (const paddle of paddles.filter(({ exposure, limit }) => limit !== undefined && exposure > 0)) {
      const earlier = listEarlierPaddles(scene, id, paddle)
      const reached = sumBy(earlier, ({ exposure }) => exposure)
      yield check(
        limitRules.total,
        paddle.exposure <= Math.max(paddle.limit + sumCalledLeads(scene, id, earlier), reached),
        `paddle ${paddle.paddle} of ${id} has gone from ${reached} to ${paddle.exposure}, and its limit is ${paddle.limit}`,
      )
    }
}
