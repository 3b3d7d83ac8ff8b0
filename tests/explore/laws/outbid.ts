/** Law 6 for "outbid", which means the same in mail, texts and push. */

import { dropWhile } from 'es-toolkit'
import type { Act } from '../stories/stage.ts'
import type { Episode, Scene } from './episode.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

interface OutbidMessage {
  readonly lotId: string
  readonly readerIds: readonly string[]
  readonly arrivedIn: (episode: Episode) => boolean
}

/** Only a bidder's own device shows their standing. */
export async function readBidderStanding(
  { after, cast, stage }: Scene,
  lotId: string,
  readerIds: readonly string[],
): Promise<string | undefined> {
  const device = cast.keys.findLast(
    ({ kind, subject }) => kind === 'device' && readerIds.includes(after.resolve(subject)),
  )
  return device && (await stage.send(device, 'GET', `/auctions/${lotId}`)).body.you?.status
}

/** Whether the reader's own paddle has bid on this very lot after the bid that beat it. */
function hasBidAgain(scene: Scene, { arrivedIn, lotId, readerIds }: OutbidMessage): boolean {
  const { after, cast, past } = scene
  const [saleId = ''] = lotId.split(':')
  const isBidOnLot = ({ body, name, path }: Act): boolean =>
    /^(place|enter|execute).*Bid$/.test(name) &&
    (body.auctionId === lotId || decodeURIComponent(path).includes(`/${lotId}/`))
  const isOwn = ({ actor, body }: Act): boolean =>
    readerIds.some((id) =>
      body.paddle === undefined
        ? after.shareBill(saleId, id, body.bidderId ?? cast.findId(actor ?? ''))
        : after.findPaddle(saleId, id)?.paddle === body.paddle,
    )

  const since = dropWhile<Episode>([...past, scene], (episode) => !arrivedIn(episode))
  const [first = [], ...later] = since.map(({ acts }) => acts.filter(isBidOnLot))
  // In the message's own episode, the first bid cannot be an answer to it.
  return [...first.slice(1).slice(-1), ...later.flat()].some(isOwn)
}

export async function* checkOutbid(
  scene: Scene,
  rule: string,
  message: OutbidMessage,
): AsyncGenerator<Verdict> {
  const { lotId, readerIds } = message
  const { showsAdvanceBids, status } = scene.after.findLot(lotId) ?? {}
  if (status !== 'open' && !(status === 'scheduled' && showsAdvanceBids)) return
  if (hasBidAgain(scene, message)) return yield exempt(rule, 'the reader has bid on that lot again')

  const standing = await readBidderStanding(scene, lotId, readerIds)
  if (standing === undefined) yield exempt(rule, 'no device shows their standing')
  else yield check(rule, standing !== 'winning', `${readerIds[0]} leads ${lotId} again`)
}
