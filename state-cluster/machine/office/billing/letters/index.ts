/** The letters domain: receipts, reminders and thanks, as events in a sale's book. Source: docs/internals/spec.md LETTER1 to LETTER4. */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import * as records from './records.ts'
import { letterEvents } from './records.ts'
import { sendCommands } from './send.ts'

const kept = (code: number) => ({ code, isReplaceable: false, isDroppable: false })

const commands = [...sendCommands] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const letters: Domain = {
  name: 'letters',
  firstCode: 640,
  commands,
  replies: [records.lettersCounted],
  events: {
    billing: letterEvents,
  },
  outboxKinds: {
    RECEIPT: kept(640),
    REMINDER: kept(641),
    THANKS: kept(642),
    DONOR_THANKS: kept(643),
    ANNOUNCEMENT: kept(644),
    SECTION_WON: kept(645),
    COLLECTION_CHANGED: { ...kept(646), isReplaceable: true },
  },
}
