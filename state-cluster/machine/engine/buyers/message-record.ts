/** The fate of one message, as a buyer's record stores it. Needs the feature `recorded_messages`. */
import { count, id, mark, optional, record, text, type ValueOf, word } from '../../../../lib/wire/codec.ts'
import { type MessageFate, messageFateCodes } from '../../../../protocol/office/message-fates.ts'

/** All fields but `fate` identify the message. `about`, `seq` and `atMs` are those of its outbox entry. */
export const messageRecordCodec = record('record of a message', {
  kind: text(64),
  about: optional(id()),
  seq: optional(count),
  atMs: count,
  isText: optional(mark),
  fate: word<MessageFate>(messageFateCodes),
})
export type MessageRecord = ValueOf<typeof messageRecordCodec>
