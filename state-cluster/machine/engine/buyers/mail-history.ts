/**
 * Records what e-mail has already told a buyer. It is replicated, so that any notifier can combine notices
 * and limit their rate.
 *
 * Source: docs/internals/spec.md OUTBOX10.
 */
import { added, count, id, list, optional, record, type ValueOf, word } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { lotsRememberedByMail } from '../../../../protocol/office/mail.ts'

export const toldCloseShape = { auctionId: id<AuctionId>(), closesAt: count, extensions: count }

export const mailHistoryFields = {
  outbid: optional(
    record('last outbid message', {
      /** By the notifier's clock. */
      sentAtMs: count,
      /** The group's time just before the message was composed. */
      coversUntilMs: count,
      /** Lots on which the buyer knows that it is outbid, each with the buyer's own beaten bid. */
      lots: list(record('beaten bid', { auctionId: id<AuctionId>(), bid: count }), lotsRememberedByMail),
    }),
  ),
  /** Lots that the buyer was reminded of, the latest last. */
  closing: optional(list(id<AuctionId>(), lotsRememberedByMail)),
  /** What the latest message about each lot said, the latest last. Needs the feature `own_records`. */
  standings: added(
    list(
      record('told standing', {
        auctionId: id<AuctionId>(),
        told: word({ leading: 1, outbid: 2, none: 3, lost: 4, withdrawn: 5 }),
        /** The message covered the lot's events up to this one. */
        seq: count,
      }),
      lotsRememberedByMail,
    ),
  ),
  /** The times that the reminders of the lots in `closing` stated. Needs the feature `one_answer`. */
  closes: added(list(record('told close', toldCloseShape), lotsRememberedByMail)),
}

export const mailHistoryCodec = record('mail history', mailHistoryFields)
export type MailHistory = ValueOf<typeof mailHistoryCodec>

/** When the latest invitation to a sale was queued. */
export const invitationCodec = record('invitation', { saleId: optional(id<SaleId>()), atMs: count })
export type Invitation = ValueOf<typeof invitationCodec>
