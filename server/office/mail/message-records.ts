/** Stores the fate of a message in its reader's record, when it is queued or given up. Source: docs/internals/spec.md NOTICE9. */
import { chunk } from 'es-toolkit'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import type { MessageFate } from '../../../protocol/office/message-fates.ts'
import {
  type Cluster,
  type MessageRecord,
  messagesPerNote,
  type OutboxEntry,
} from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { EntryWatcher } from '../../engine/jobs/watched-entries.ts'

interface Note {
  readonly buyerId: SubjectId
  readonly message: MessageRecord
}

/** The decisions about each entry, from its publication until they are stored. */
const waitingNotes = new WeakMap<OutboxEntry, Note[]>()

function writeNote(
  { about, atMs, kind, recipient, seq }: MailNotice,
  fate: MessageFate,
  isText = false,
): Note {
  const subject = { ...(about !== undefined && { about }), ...(seq !== undefined && { seq }) }
  return { buyerId: recipient, message: { kind, ...subject, atMs, ...(isText && { isText }), fate } }
}

async function storeNotes(cluster: Cluster, all: readonly Note[], replaces: boolean): Promise<void> {
  for (const notes of chunk(all, messagesPerNote))
    await cluster.propose(firstGroup(cluster), { type: 'note_messages', notes, replaces })
}

/** `messageRecorder` stores the fate later, so that the publisher waits for no write. */
export function noteDecision(entry: OutboxEntry, notice: MailNotice, fate: MessageFate): void {
  const notes = waitingNotes.get(entry) ?? []
  notes.push(writeNote(notice, fate))
  waitingNotes.set(entry, notes)
}

export const messageRecorder: EntryWatcher = {
  watches: (entry) => waitingNotes.has(entry),
  async note({ cluster }, entries) {
    const notes = entries.flatMap((entry) => waitingNotes.get(entry) ?? [])
    await storeNotes(cluster, notes, false)
  },
}

/** For the notifier. Rejects with `ClusterError`. */
export function recordDelivery(
  cluster: Cluster,
  notice: MailNotice,
  fate: MessageFate,
  isText: boolean,
): Promise<void> {
  return storeNotes(cluster, [writeNote(notice, fate, isText)], true)
}
