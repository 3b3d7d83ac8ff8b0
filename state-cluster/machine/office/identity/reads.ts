/** Reads of merged records, of the warnings that wait in a record, and of what outlives an erasure. */

import { added, type Codec, count, id, list, message, record, text } from '../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../protocol/ids.ts'
import { keys, listPeopleKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { warningCodec } from '../../engine/buyers/warning.ts'
import { messageRecords } from './message-records.ts'

const mergesPerRead = 2_000
const buyerId = id<SubjectId>()

/** The ids of one person, with the one that remains first, and the addresses that sign the person in. */
const family = readOfGroup({
  code: 512,
  args: record('family', { buyerId }),
  answer: message('family', {
    ids: list(buyerId),
    addresses: list(text()),
    signedInAtMs: count,
    attemptId: added(id()),
  }),
  scope: () => 'first',
  dependsOn: ({ buyerId }, { ids }) => listPeopleKeys([buyerId, ...ids]),
  run({ state }, args) {
    const records = state.buyers.listFamily(args.buyerId)
    return {
      ids: records.length === 0 ? [args.buyerId] : records.map((one) => one.id),
      addresses: records.flatMap(({ contact }) => contact?.email ?? []),
      signedInAtMs: records[0]?.lastSignIn?.atMs ?? 0,
      ...(records[0]?.lastSignIn && { attemptId: records[0].lastSignIn.attemptId }),
    }
  },
})

/** A page of all merges, in order. */
const merges = readOfGroup({
  code: 513,
  args: record('merges', { skip: count }),
  answer: list(message('merge', { fromId: buyerId, intoId: buyerId, atMs: count })),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run: ({ state }, { skip }) =>
    state.buyers.mergedRecords
      .slice(skip, skip + mergesPerRead)
      .flatMap(({ id: fromId, merged }) =>
        merged ? { fromId, intoId: merged.intoId, atMs: merged.atMs } : [],
      ),
})

/** They are not part of the read `person`, so that an old address reaches only the notifier and the export. */
const warnings = readOfGroup({
  code: 515,
  args: record('warnings', { buyerId }),
  answer: list(warningCodec),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run: ({ state }, args) => state.buyers.getPresent(args.buyerId)?.warnings ?? [],
})

/** When this group deletes the last name and address that these people have on an invoice. 0: it has none. */
const recipientKeptUntil = readOfGroup({
  code: 520,
  args: record('recipient kept until', { groupId: count as Codec<GroupId>, personIds: list(buyerId) }),
  answer: count,
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ personIds }) => personIds.map(keys.accountOf),
  run: ({ state }, { personIds }) =>
    Math.max(0, ...personIds.map((one) => state.recipients.findKeptUntil(one))),
})

export const identityReads = { messageRecords, family, merges, recipientKeptUntil, warnings }
