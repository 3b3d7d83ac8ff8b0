/**
 * An additional webhook of a buyer.
 *
 * Its secrets are numbered from 1, and after a rotation the previous one keeps signing for a while. No secret
 * is stored: each is derived from the webhook key, the buyer's id, the webhook's id and the number.
 * Source: docs/internals/spec.md ENDPOINT1 to ENDPOINT4.
 */
import { added, count, flag, id, list, record, text, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'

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
})
export type Endpoint = ValueOf<typeof endpointCodec>
