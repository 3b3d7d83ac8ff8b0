/**
 * note_messages: records what became of messages to people, for their pages in the office.
 *
 * Replies: done. Events: none.
 * Source: docs/internals/spec.md NOTICE9.
 */
import { flag, id, list, record } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import type { Buyers } from '../../engine/buyers/buyers.ts'
import { type MessageRecord, messageRecordCodec } from '../../engine/buyers/message-record.ts'

/** As many as a person's page lists. */
const keptMax = 100
/** More would make the bids behind the command wait. */
export const messagesPerNote = 100

const isSameMessage = (one: MessageRecord, other: MessageRecord): boolean =>
  one.atMs === other.atMs &&
  one.kind === other.kind &&
  one.about === other.about &&
  one.seq === other.seq &&
  one.isText === other.isText

/** Keeps the latest records, the oldest first. */
export function addMessageRecords(buyers: Buyers, buyer: Buyer, added: readonly MessageRecord[]): void {
  if (added.length === 0) return
  const others = (buyer.messages ?? []).filter((known) => !added.some((one) => isSameMessage(one, known)))
  buyers.setMessages(buyer, [...others, ...added].sort((x, y) => x.atMs - y.atMs).slice(-keptMax))
}

export const noteMessagesCommand = declareCommand('note_messages', 518, {
  notes: list(
    record('note of a message', { buyerId: id<SubjectId>(), message: messageRecordCodec }),
    messagesPerNote,
  ),
  /** The notifier replaces a fate. The publisher does not, because its note may arrive after the notifier's. */
  replaces: flag,
}).as({
  mayRepeat: true,
  run({ state }, { notes, replaces }) {
    for (const { buyerId, message } of notes) {
      const buyer = state.buyers.getPresent(buyerId)
      const isKnown = buyer?.messages?.some((one) => isSameMessage(one, message))
      if (buyer !== undefined && (replaces || !isKnown)) addMessageRecords(state.buyers, buyer, [message])
    }
    return { ok: true, type: 'done' }
  },
})

/** Oldest first. Needs the feature `recorded_messages`. */
export const messageRecords = readOfGroup({
  code: 516,
  args: record('message records', { buyerId: id<SubjectId>() }),
  answer: list(messageRecordCodec),
  scope: () => 'first',
  dependsOn: ({ buyerId }) => [keys.person(buyerId)],
  run: ({ state }, { buyerId }) => state.buyers.getPresent(buyerId)?.messages ?? [],
})
