/** What a buyer's record remembers of its sign-ins. The rules are in ways-in.ts. */
import {
  added,
  count,
  flag,
  list,
  mark,
  optional,
  record,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'

export const wayCodec = word({ email: 1, phone: 2 })
export type Way = ValueOf<typeof wayCodec>

export const signInsCodec = record('sign-ins', {
  /** The ways through which somebody has signed in, in order of first use. `wasVouched`: staff had given the address. */
  used: list(record('used way', { way: wayCodec, wasVouched: flag }), 2),
  /** Staff corrected the only proven way, so the number that they entered signs in without a confirmation. */
  isNumberOpen: optional(mark),
  /** The way of the first sign-in, until that address or number changes, or the record is merged. */
  firstWay: added(wayCodec),
})
export type SignIns = ValueOf<typeof signInsCodec>

/** The sessions that outlast the record's `tokensValidAfterMs`: those that came through `way` after `afterMs`. */
export const sparedSessionsCodec = record('spared sessions', { way: wayCodec, afterMs: count })
export type SparedSessions = ValueOf<typeof sparedSessionsCodec>
