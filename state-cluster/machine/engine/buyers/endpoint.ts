/**
 * An additional webhook of a buyer.
 *
 * Its secrets are numbered from 1, and after a rotation the previous one keeps signing for a while. No secret
 * is stored: each is derived from the webhook key, the buyer's id, the webhook's id and the number.
 * Source: docs/internals/spec.md ENDPOINT1 to ENDPOINT4.
 */
import {
  added,
  count,
  flag,
  id,
  list,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { wayCodec } from './sign-ins.ts'

/** A push subscription remembers its latest message about this many lots. */
export const pushedLotsMax = 200

export const pushedWordCodec = record('pushed word', {
  auctionId: id<AuctionId>(),
  told: word({ leading: 1, outbid: 2, none: 3, lost: 4, withdrawn: 5, won: 6, reopened: 7 }),
  price: optional(count),
})

export const endpointCodec = record('endpoint', {
  id: text(),
  url: text(),
  /** The notification kinds that the webhook receives. An empty list means all. */
  kinds: list(text()),
  isPaused: flag,
  secret: count,
  /** The cluster time until which the previous secret also signs. */
  formerUntilMs: count,
  /** A session from this clerk's link added the push subscription, which ends with that session. */
  linkIssuer: added(id<SubjectId>()),
  /** What the browser of a push subscription shows about each lot, the latest last. */
  pushed: added(list(pushedWordCodec, pushedLotsMax)),
  /** A session that came through this way added the push subscription. */
  way: added(wayCodec),
  /** A token from this backend saved the webhook, which stops when the backend is revoked. */
  backendId: added(id<SubjectId>()),
})
export type Endpoint = ValueOf<typeof endpointCodec>
