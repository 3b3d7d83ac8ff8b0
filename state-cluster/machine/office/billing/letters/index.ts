/** The letters domain: receipts, reminders and thanks, as events in a sale's book. Source: docs/reference/spec.md LETTER1 to LETTER4. */
import type { Domain } from '../../../core/domain.ts'
import { defineBookCommand } from '../book-commands.ts'
import * as records from './records.ts'
import { saveWording, sendDueLetters } from './send.ts'

const feature = () => 'whole_gala' as const
const kept = (code: number) => ({ code, isReplaceable: false, isDroppable: false })

export const letters: Domain = {
  name: 'letters',
  firstCode: 640,
  commands: [
    { ...defineBookCommand(records.setLetter, saveWording), feature },
    { ...defineBookCommand(records.sendLetters, sendDueLetters, ['recipients', 'serverId']), feature },
  ],
  replies: [records.lettersCounted],
  events: {
    billing: [records.letterSet, records.lettersQueued, records.announcementQueued, records.winsAnnounced],
  },
  outboxKinds: {
    RECEIPT: kept(640),
    REMINDER: kept(641),
    THANKS: kept(642),
    DONOR_THANKS: kept(643),
    ANNOUNCEMENT: kept(644),
    SECTION_WON: kept(645),
  },
  loader: () => ({ load: () => true, finish: () => [] }),
}
