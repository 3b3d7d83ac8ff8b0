/** Law 6 for push: the notification that a browser shows about each lot is true. */
import { sumBy } from 'es-toolkit'
import type { ShownPush } from '../../support/push-service.ts'
import type { Json } from '../steps.ts'
import { guests } from '../stories/cast.ts'
import { type Breach, parseDollars, type Scene } from './episode.ts'

export async function readSubscriptions({ after, stage }: Scene, id: string): Promise<string[]> {
  const { endpoints = [] } = (await stage.send('olga', 'GET', `/buyers/${after.resolve(id)}/endpoints`)).body
  return endpoints.filter(({ paused }: Json) => !paused).map(({ url }: Json) => url)
}

function* checkResult(
  { after }: Scene,
  id: string,
  { auctionId, kind, text = '' }: ShownPush,
): Generator<string> {
  const isBuyer = after.isBuyer(auctionId, [id])
  if (kind !== 'WON_AUCTION') {
    if (isBuyer) yield 'the browser of a buyer shows nothing but the win'
    return
  }

  const total = sumBy(after.listWins(auctionId, [id]), ({ price }) => price)
  if (!isBuyer || parseDollars(text.split(' · ')[0]) !== total)
    yield 'somebody whose browser shows a win has won, at that price'
}

/** Only a bidder's own device shows their standing. */
async function* checkStanding(
  { acts, after, cast, stage }: Scene,
  id: string,
  { auctionId, kind }: ShownPush,
): AsyncGenerator<string> {
  const device = cast.keys.findLast((key) => key.kind === 'device' && after.resolve(key.subject) === id)
  const status = device && (await stage.send(device, 'GET', `/auctions/${auctionId}`)).body.you?.status
  if (status === undefined) return

  if (kind === 'NEW_BID' && status !== 'winning')
    yield 'somebody whose browser shows that they lead does lead'
  if (kind === 'REOPENED_AUCTION' && /sold|passed|cancelled/.test(after.findLot(auctionId)?.status))
    yield 'a lot that a browser shows as open again is open'

  // Somebody who bids again needs no message about it, so the lead is checked after corrections.
  const isCorrected = acts.some(
    ({ name, path }) =>
      /^(removeBids|retractBid)$/.test(name) && decodeURIComponent(path).includes(`/${auctionId}/`),
  )
  if (kind === 'OUTBID' && status === 'winning' && isCorrected)
    yield 'somebody whose browser shows that they are outbid does not lead'
}

export async function* lastPushIsTrue(scene: Scene): AsyncGenerator<Breach> {
  const { after, cast, stage } = scene
  const { push } = stage.deployment.services

  for (const guest of guests) {
    const id = after.resolve(cast.findId(guest))
    const all = [...push.shown.values()].filter(
      ({ auctionId, browser }) =>
        browser.startsWith(cast.findId(guest)) && !cast.auctions.includes(auctionId),
    )
    // A browser whose subscription has ended cannot be corrected.
    const urls = all.length === 0 ? [] : await readSubscriptions(scene, id)

    for (const shown of all.filter(({ browser }) => urls.includes(push.addressFor(browser)))) {
      const detail = `${guest} sees "${shown.heading ?? shown.kind} ${shown.text ?? ''}" for ${shown.auctionId}`
      for (const rule of checkResult(scene, id, shown)) yield [rule, detail]
      for await (const rule of checkStanding(scene, id, shown)) yield [rule, detail]
    }
  }
}
