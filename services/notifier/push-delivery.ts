/** Decides how a push service keeps a message for a browser that is offline. Source: RFC 8030 §5; docs/internals/spec.md PUSH5. */

import { createHash } from 'node:crypto'
import { clamp } from 'es-toolkit'
import { takesAdvanceBids } from '../../protocol/auctions/advance-bids.ts'
import type { Subscription } from '../../protocol/auctions/web-push.ts'
import type { PushData } from './push-news.ts'

/** The shortest allows for late bids that extend the lot. The longest is Google's limit. */
const ttlSeconds = { shortest: 600, usual: 86_400, longest: 28 * 86_400 }

/**
 * These services only replace a waiting message that has the same topic. Google also throttles messages with a topic after
 * the first 20, and stores no more than four.
 */
const takesTopics = /(^|\.)(push\.apple\.com|push\.services\.mozilla\.com)$/

export function chooseTtlSeconds({ auction, kind, push }: PushData, nowMs: number): number {
  const { longest, shortest, usual } = ttlSeconds
  if (push?.isReminder) return shortest
  const isStanding = kind === 'OUTBID' || push?.says?.told === 'leading'

  // A result must outlive every earlier message about its lot, or the browser could get only the untrue one.
  if (!isStanding || auction === undefined) return push?.says === undefined ? usual : longest
  // An auctioneer's lot has no closing time. It can wait days for its call, and is then open for minutes.
  if (auction.live) return takesAdvanceBids(auction) ? usual : shortest

  const untilClose = Math.ceil((auction.closesAt - nowMs) / 1_000)
  return clamp(untilClose, auction.status === 'open' ? shortest : usual, longest)
}

/** The subscription's secret hides the lot from the service. */
export function chooseTopic(
  { endpoint, keys }: Subscription,
  { auction, push }: PushData,
): string | undefined {
  // A reminder expires soon, so it must not take the place of a message that would last.
  if (push?.isReminder) return undefined
  if (auction === undefined || !takesTopics.test(new URL(endpoint).hostname)) return undefined
  return createHash('sha256').update(`${keys.auth} ${auction.id}`).digest('hex').slice(0, 32)
}
