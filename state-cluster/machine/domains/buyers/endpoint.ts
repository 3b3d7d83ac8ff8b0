/**
 * A further webhook of a buyer.
 *
 * Its secrets are numbered from 1 on; after a change the former one signs too, for a while. Invariant: nothing here knows a secret: each
 * follows from the key of the house, the buyer, this id and the number. Source: docs/reference/spec.md ENDPOINT1 to ENDPOINT4.
 */
import { count, flag, list, record, text, type ValueOf } from '../../../../lib/wire/codec.ts'

export const endpointCodec = record('endpoint', {
  id: text(),
  url: text(),
  /** Of notifications; none: all. */
  kinds: list(text()),
  isPaused: flag,
  secret: count,
  /** House time until which the secret before this one signs too. */
  formerUntilMs: count,
})
export type Endpoint = ValueOf<typeof endpointCodec>
