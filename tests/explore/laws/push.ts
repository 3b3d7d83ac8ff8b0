/** Law 6 for push: the notification that a browser shows about each lot is true. */

import { sumBy } from 'es-toolkit'
import type { ShownPush } from '../../support/push-service.ts'
import type { Json } from '../steps.ts'
import { guests } from '../stories/cast.ts'
import { parseDollars, type Scene } from './episode.ts'
import { isMatchPush } from './match-notices.ts'
import { checkOutbid, readBidderStanding } from './outbid.ts'
import { check, type Verdict } from './verdicts.ts'

export async function readSubscriptions({ after, stage }: Scene, id: string): Promise<string[]> {
  const { endpoints = [] } = (await stage.send('olga', 'GET', `/buyers/${after.resolve(id)}/endpoints`)).body
  return endpoints.filter(({ paused }: Json) => !paused).map(({ url }: Json) => url)
}

const knownKinds = [
  'WON_AUCTION',
  'OUTBID',
  'NEW_BID',
  'REOPENED_AUCTION',
  'CANCELED_AUCTION',
  'END_OF_AUCTION',
  'MATCHING_AUCTIONS',
]

/** It has the kind of a reopening, and a heading of its own. */
const isCallReminder = ({ heading = '' }: ShownPush): boolean =>
  /^The sale has started|^Lot \S+ is (coming up|being sold now)$/.test(heading)

const hasEnded = (lot: Json): boolean => /sold|passed|cancelled/.test(lot?.status)

const describePush = ({ auctionId, browser, heading, kind, text = '' }: ShownPush): string =>
  `${browser} shows "${heading ?? kind} ${text}" for ${auctionId}`

function* checkResult({ after }: Scene, id: string, shown: ShownPush): Generator<Verdict> {
  const { auctionId, kind, text = '' } = shown
  const isBuyer = after.isBuyer(auctionId, [id])
  if (kind !== 'WON_AUCTION')
    return yield check('the browser of a buyer shows nothing but the win', !isBuyer, describePush(shown))

  const wins = after.listWins(auctionId, [id])
  const total = sumBy(wins, ({ price }) => price)
  const isTrue = isBuyer && parseDollars(text.split(' · ')[0]) === total
  const detail = `${describePush(shown)}, and they bought for ${total}`
  if (wins.some(({ quantity }) => quantity > 1))
    yield check('a browser shows a win of several units at their total', isTrue, detail)
  else yield check('somebody whose browser shows a win has won, at that price', isTrue, detail)
}

async function* checkStanding(scene: Scene, id: string, shown: ShownPush): AsyncGenerator<Verdict> {
  const { auctionId: lotId, kind } = shown
  const rule = 'somebody whose browser shows that they are outbid does not lead'
  if (kind === 'OUTBID')
    yield* checkOutbid(scene, rule, {
      lotId,
      readerIds: [id],
      arrivedIn: ({ pushes }) => pushes.includes(shown),
    })
  if ((kind !== 'NEW_BID' && kind !== 'REOPENED_AUCTION') || isCallReminder(shown)) return

  const standing = await readBidderStanding(scene, lotId, [id])
  if (standing === undefined) return
  if (kind === 'NEW_BID')
    yield check(
      'somebody whose browser shows that they lead does lead',
      standing === 'winning',
      describePush(shown),
    )
  else
    yield check(
      'a lot that a browser shows as open again is open',
      !hasEnded(scene.after.findLot(lotId)),
      describePush(shown),
    )
}

export async function* lastPushIsTrue(scene: Scene): AsyncGenerator<Verdict> {
  const { after, before, cast, stage } = scene
  const { push } = stage.deployment.services

  for (const one of scene.pushes)
    yield check('a rule recognises each push message', knownKinds.includes(one.kind), describePush(one))
  for (const one of scene.pushes.filter(isCallReminder))
    yield check(
      'a lot that is announced as coming up has not ended',
      [before, after].some((view) => !hasEnded(view.findLot(one.auctionId))),
      describePush(one),
    )

  for (const guest of guests) {
    const id = after.resolve(cast.findId(guest))
    const all = [...push.shown.values()].filter(
      (one) => one.browser.startsWith(cast.findId(guest)) && !isMatchPush(one),
    )
    // A browser whose subscription has ended cannot be corrected.
    const urls = all.length === 0 ? [] : await readSubscriptions(scene, id)

    for (const shown of all.filter(({ browser }) => urls.includes(push.addressFor(browser)))) {
      yield* checkResult(scene, id, shown)
      yield* checkStanding(scene, id, shown)
    }
  }
}
