/**
 * The identity domain: which record belongs to the owner of an address, which records are one person, and who has left.
 *
 * Source: docs/internals/spec.md PERSON1 to PERSON7.
 */

import { added, count, flag, id, mark } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { type ByType, declareCommand } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { followErasure } from '../billing/invoices/erased-recipients.ts'
import { claimRecordCommands } from './claim-record.ts'
import { addressProved } from './commands.ts'
import { ErasedPeople, erasedKind } from './erased.ts'
import { mergeRecordsCommand } from './merge-records.ts'
import { noteMessagesCommand } from './message-records.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly erased: ErasedPeople
  }
}

/** Tells a group that a person has erased their details, or has registered again. Idempotent. */
const noteErasedCommand = declareCommand('note_erased', 515, { buyerId: id<SubjectId>(), isErased: flag }).as(
  {
    mayRepeat: true,
    run({ state }, { buyerId, isErased }) {
      state.erased.set(buyerId, isErased)
      followErasure(state, buyerId)
      return { ok: true, type: 'done' }
    },
  },
)

/** Records whether the mail server refused the latest message to a person for good. Idempotent. */
const noteBounceCommand = declareCommand('note_bounce', 516, {
  buyerId: id<SubjectId>(),
  hasBounced: flag,
  /** The mail server refused the address, and not only this message. */
  ofAddress: added(mark),
}).as({
  mayRepeat: true,
  run({ atMs, state }, { buyerId, hasBounced, ofAddress }) {
    const buyer = state.buyers.getPresent(buyerId)
    if (buyer?.contact?.email !== undefined)
      state.buyers.setBounce(buyer, hasBounced ? atMs : undefined, ofAddress)
    return { ok: true, type: 'done' }
  },
})

/** Forgets a warning and its address, once it has been mailed or given up. Idempotent. */
const forgetWarningCommand = declareCommand('forget_warning', 517, {
  buyerId: id<SubjectId>(),
  position: count,
}).as({
  mayRepeat: true,
  run({ state: { buyers } }, { buyerId, position }) {
    const buyer = buyers.getPresent(buyerId)
    if (buyer?.warnings !== undefined)
      buyers.setWarnings(
        buyer,
        buyer.warnings.filter((one) => one.position !== position),
      )
    return { ok: true, type: 'done' }
  },
})

const commands = [
  ...claimRecordCommands,
  mergeRecordsCommand,
  noteErasedCommand,
  noteBounceCommand,
  forgetWarningCommand,
  noteMessagesCommand,
] as const

export const identity: Domain = {
  name: 'identity',
  firstCode: 512,
  commands,
  replies: [addressProved],
  parts: ({ changes }) => ({ erased: new ErasedPeople(changes) }),
  rowKinds: [erasedKind],
  rows: ({ erased }) => erased.rows,
  loader: ({ erased }) => ({
    load({ value }) {
      erased.load(value)
      return true
    },
    finish: () => [],
  }),
}
