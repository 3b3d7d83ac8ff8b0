/**
 * A warning that waits in a buyer's record, and the field with which a command asks for one.
 *
 * Source: docs/internals/spec.md WARN1 to WARN4.
 */
import {
  added,
  count,
  id,
  list,
  mark,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { ServerId } from '../../../../protocol/ids.ts'
import { languageCodec } from './contact.ts'

const accountChangeCodec = word({ replaced: 1, restored: 2, merged: 3, postal: 4 })

export const warningCodec = record('warning', {
  /** The position of its outbox entry, which also identifies it after a merge. */
  position: count,
  change: accountChangeCodec,
  email: text(),
  language: optional(languageCodec),
  atMs: count,
  /** The record's user made the change, and so knew the address. */
  isOwn: optional(mark),
})
export type Warning = ValueOf<typeof warningCodec>

const warningRequestCodec = record('warning request', {
  /** The server that publishes the outbox entries, if it is live. */
  serverId: id<ServerId>(),
  changes: list(accountChangeCodec, 4),
  isOwn: optional(mark),
})
export type WarningRequest = ValueOf<typeof warningRequestCodec>

/** Warns of each of `changes` that the command really makes. Needs the feature `delivered_notices`. */
export const warningRequest = { warns: added(warningRequestCodec) }
