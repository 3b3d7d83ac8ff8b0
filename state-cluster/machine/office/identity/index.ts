/**
 * The identity domain: which record belongs to the owner of an address, which records are one person, and who has left.
 *
 * Source: docs/reference/spec.md PERSON1 to PERSON7.
 */
import type { ApplyContext, Domain, Reply } from '../../core/domain.ts'
import { claimRecord, proveAddress } from './claim-record.ts'
import * as commands from './commands.ts'
import { ErasedPeople, erasedKind } from './erased.ts'
import { mergeRecords } from './merge-records.ts'

declare module '../../core/domain.ts' {
  interface StateParts {
    readonly erased: ErasedPeople
  }
}

function noteErased({ state }: ApplyContext, { buyerId, isErased }: commands.NoteErased): Reply {
  state.erased.set(buyerId, isErased)
  return { ok: true, type: 'done' }
}

function noteBounce({ atMs, state }: ApplyContext, { buyerId, hasBounced }: commands.NoteBounce): Reply {
  const buyer = state.buyers.getPresent(buyerId)
  if (buyer?.contact?.email !== undefined) {
    buyer.bouncedAtMs = hasBounced ? atMs : undefined
    state.changes.touch(buyer)
  }
  return { ok: true, type: 'done' }
}

const rules = { mayRepeat: true as const, feature: () => 'one_account' as const }

export const identity: Domain = {
  name: 'identity',
  firstCode: 512,
  commands: [
    { ...commands.proveAddress, ...rules, run: proveAddress },
    { ...commands.claimRecord, ...rules, run: claimRecord },
    { ...commands.mergeRecords, ...rules, run: mergeRecords },
    { ...commands.noteErased, ...rules, run: noteErased },
    { ...commands.noteBounce, ...rules, run: noteBounce },
  ],
  replies: [commands.addressProved],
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
