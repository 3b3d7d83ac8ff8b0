/**
 * Notifications for tests. They are built with the publisher's code, so their ids and events match
 * production.
 */

import { type NotificationMessage, notificationMessage } from '../../../protocol/auctions/notifications.ts'
import type { GroupId, SubjectId } from '../../../protocol/ids.ts'

/** Builds a `NEW_BID` notification for a buyer, at `position` in the outbox. */
export function bidNotification(position: number, recipient: string, endpoint?: string): NotificationMessage {
  return notificationMessage({
    timeline: 0,
    groupId: 0 as GroupId,
    position,
    atMs: 1_800_000_000_000 + position,
    ...(endpoint === undefined ? {} : { endpoint }),
    data: { kind: 'NEW_BID', recipient: recipient as SubjectId, price: 100 * position },
  })
}
