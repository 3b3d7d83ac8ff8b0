/**
 * Records what e-mail has already told a buyer. It is replicated, so that any notifier can combine notices
 * and limit their rate.
 *
 * Source: docs/reference/spec.md OUTBOX10.
 */
import { count, id, list, optional, record, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { lotsRememberedByMail } from '../../../../protocol/mail.ts'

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
}

export const mailHistoryCodec = record('mail history', mailHistoryFields)
export type MailHistory = ValueOf<typeof mailHistoryCodec>

/** When the latest invitation to a sale was queued. */
export const invitationCodec = record('invitation', { saleId: optional(id<SaleId>()), atMs: count })
export type Invitation = ValueOf<typeof invitationCodec>
