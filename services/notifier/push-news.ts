/**
 * Holds a push message against the state and against its browser's history, at each attempt.
 *
 * Source: docs/internals/spec.md PUSH4, NOTICE6, MATCH2.
 */
import { hasBookAbovePrice } from '../../protocol/auctions/advance-bids.ts'
import { isStillToSell, isStillTrue, needsCorrection } from '../../protocol/auctions/last-word.ts'
import type { NotificationData, PushNote } from '../../protocol/auctions/notifications.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { type MailKind, messageRules } from '../../protocol/office/mail-kinds.ts'
import { findSaleChange } from '../../protocol/office/match-notices.ts'
import type { MailSource } from './mail/source.ts'
import type { BuyerSource } from './recipients.ts'
import type { PostResult } from './webhook.ts'

/** `atMs` is the time of the event that the message reports. */
export type PushData = Partial<NotificationData & { readonly push: PushNote; readonly atMs: number }>

const obsolete: PostResult = {
  ok: false,
  failure: 'obsolete',
  detail: 'the notice is no longer true, or has nothing to correct',
}

/** The kind that treats a push message about a lot, if the message could ask for a bid. */
function findInvitingKind({ auction, kind, push }: PushData): MailKind | undefined {
  const told = push?.says?.told
  if (told === 'outbid') return 'OUTBID'
  if (told === 'reopened') return 'LOT_REOPENED'
  if (told !== undefined || auction === undefined) return undefined

  // A message that says nothing of the reader's standing announces the lot's call, the lot or a bid on it.
  if (push?.isReminder) return 'LOT_COMING_UP'
  if (kind === 'NEW_AUCTION') return 'NEW_MATCHES'
  return kind === 'NEW_BID' ? 'OUTBID' : undefined
}

async function invitesBlocked(buyers: BuyerSource | undefined, data: PushData): Promise<boolean> {
  const { auction, recipient } = data
  const kind = findInvitingKind(data)
  if (kind === undefined || messageRules[kind].invitesBid === 'never') return false
  if (buyers?.mail === undefined || recipient === undefined) return false
  return await buyers.mail.isBlocked(recipient, auction?.id)
}

/** Calls `send` if the message is news to the subscription at `address`. Rejects if the state cannot be reached. */
export async function sendIfNews(
  buyers: BuyerSource | undefined,
  address: string,
  data: PushData,
  send: () => Promise<PostResult>,
): Promise<PostResult> {
  const { auction, push, recipient } = data
  const { isReminder, says, tells } = push ?? {}
  if (tells !== undefined && buyers?.mail !== undefined && recipient !== undefined)
    return await sendMatches(buyers.mail, recipient, tells, send)

  const onlyCorrects = push?.onlyCorrects === true || (await invitesBlocked(buyers, data))
  if (
    isReminder &&
    !onlyCorrects &&
    buyers?.mail !== undefined &&
    auction !== undefined &&
    recipient !== undefined
  ) {
    await buyers.mail.refresh()
    const own = await buyers.mail.readOwnBid(auction.id, recipient)
    return own !== undefined && isStillToSell(own.auction) ? await send() : obsolete
  }
  if (buyers?.mail === undefined || says === undefined || auction === undefined || recipient === undefined)
    return onlyCorrects ? obsolete : await send()

  await buyers.mail.refresh()
  const [own, buyer] = await Promise.all([
    buyers.mail.readOwnBid(auction.id, recipient),
    buyers.find(recipient),
  ])
  if (own === undefined || !isStillTrue(says, own)) return obsolete

  const needsNoBid = says.told === 'outbid' && hasBookAbovePrice(own.auction, own.you)
  const isNews = !onlyCorrects && !needsNoBid

  // A subscription that came with the buyer's registration has no history.
  const subscription = buyer?.endpoints?.find(({ url }) => url === address)
  if (subscription === undefined) return buyer?.endpoint === address && isNews ? await send() : obsolete

  const last = subscription.pushed?.find(({ auctionId }) => auctionId === auction.id)
  const remember = () => buyers.notePush?.(recipient, subscription.id, { ...says, auctionId: auction.id })
  const corrects = last !== undefined && needsCorrection(last, own)

  // A correction counts only once it is accepted, so that a failed one stays due.
  if (corrects) {
    const result = await send()
    if (result.ok) await remember()
    return result
  }
  if (!isNews) return obsolete

  // Other news counts before it leaves, because it may arrive even if the response is lost.
  if (last?.told !== says.told) await remember()
  return await send()
}

/** A notice of matching auctions counts as told once any of the person's browsers has been sent it. */
async function sendMatches(
  source: MailSource,
  buyerId: SubjectId,
  tells: NonNullable<PushNote['tells']>,
  send: () => Promise<PostResult>,
): Promise<PostResult> {
  const { facts, saleId } = tells
  await source.refresh()
  const now = await source.readMatchNotice({ buyerId, channel: 'push', ...(saleId && { saleId }), limit: 1 })
  if (now.told === undefined) return now.toldBy === tells.toldBy ? await send() : obsolete

  // The change that has made this message untrue leads to a notice of its own.
  const isUntrue =
    facts && now.told.facts && findSaleChange(facts, now.told.facts, now.nowMs ?? 0) !== undefined
  if (isUntrue) return obsolete

  const result = await send()
  // If this fails, the reader may be told again. Retrying the message would make that certain.
  if (result.ok)
    await source.noteHistory(buyerId, { matches: { ...tells, channel: 'push' } }).catch(() => undefined)
  return result
}
