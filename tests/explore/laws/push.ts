/** Law 6 for push: the notification that a browser shows about each lot is true. */
import type { Breach, Scene } from './episode.ts'

export async function* lastPushIsTrue({ acts, after, cast, stage }: Scene): AsyncGenerator<Breach> {
  // Somebody who bids again needs no message about it, so the lead is checked after corrections.
  const isCorrection = acts.some(({ name }) => name === 'removeBids')

  for (const { auctionId, buyerId, kind } of stage.deployment.services.push.shown.values()) {
    const device = cast.keys.findLast((key) => key.kind === 'device' && key.subject === buyerId)
    const status = device && (await stage.send(device, 'GET', `/auctions/${auctionId}`)).body.you?.status
    if (status === undefined) continue

    const detail = `${buyerId} sees ${kind} for ${auctionId}, and their standing is ${status}`
    if ((kind === 'WON_AUCTION') !== after.isBuyer(auctionId, [buyerId]))
      yield ['a browser shows a win exactly if its reader has won', detail]
    if (kind === 'OUTBID' && status === 'winning' && isCorrection)
      yield ['somebody whose browser shows that they are outbid does not lead', detail]
  }
}
