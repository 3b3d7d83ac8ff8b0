/**
 * The record of an auction's edits, stored with its terms. An auction that was never edited has none.
 *
 * Source: docs/internals/spec.md EDIT2.
 */
import {
  added,
  count,
  list,
  mark,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'

/** An edit that bidders should know of. */
export const correction = record('correction', {
  version: count,
  atMs: count,
  /** The public fields that changed, by their names in the protocol. */
  fields: list(text()),
  reason: optional(text()),
  /** Any sealed or absentee bid placed before this edit is void. Set whether or not there was one. */
  voidsBids: optional(mark),
})
export type Correction = ValueOf<typeof correction>

export const revision = record('revision', {
  /** 2 after the first edit. */
  version: count,
  /** The latest corrections, oldest first. */
  corrections: list(correction),
  /** How often the reserve was lowered to an amount that the public price had not reached. */
  reserveCuts: count,
  /** If the lot took the number of a withdrawn one: the `seq` of its first event. */
  relistedSeq: added(count),
})
export type Revision = ValueOf<typeof revision>
