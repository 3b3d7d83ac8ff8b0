/** A sample of each command for letters. */
import type { Command } from '../core/domain.ts'

const onBook = { subject: 'sam', requestId: 'letter', operator: false, bookId: 'spring', kind: 'buyers' }

export const letterCommands = [
  { type: 'set_letter', ...onBook, wording: { subject: 'Thank you', text: 'Dear {name}' } },
  { type: 'send_letters', ...onBook, recipients: ['ann'], again: false, serverId: 's1' },
] as unknown as readonly Command[]
