/** Generates docs/reference/messages.md from the table in protocol/office/mail-kinds.ts. */

import { type MailKind, mailKinds, messageRules } from '../../protocol/office/mail-kinds.ts'
import { findObstacle } from '../../protocol/office/message-obstacles.ts'
import { formatCode, formatTable, generatedNote } from './markdown.ts'

const blanks: readonly unknown[] = [false, 'never', 'nothing', 'none']

function formatCell(value: string | boolean): string {
  if (blanks.includes(value)) return ''
  return value === true || value === 'always' ? 'yes' : String(value).replaceAll('_', ' ')
}

function formatRow(kind: MailKind): string[] {
  const { address, corrects, followsOwnAct, invitesBid, list, priority, push, sellerLimits, text } =
    messageRules[kind]
  const refused = { emailStatus: 'verified', interestNotices: true, isAddressRefused: true } as const
  const isStopped = findObstacle(kind, 'mail', refused) !== undefined
  const cells = [
    followsOwnAct,
    corrects,
    invitesBid,
    sellerLimits.join(', '),
    text,
    push,
    priority,
    list,
    address,
    isStopped,
  ]
  return [formatCode(kind), ...cells.map(formatCell)]
}

export function writeMessagesPage(): string {
  const head = [
    'kind',
    'own act',
    'corrects',
    'invites a bid',
    "seller's share",
    'text',
    'push',
    'priority',
    'list',
    'address',
    'stops at a refusal',
  ]
  return `# Kinds of message

${generatedNote}

E-mail carries every kind. [E-mail](../operating/mail.md#messages) says when each is sent. An empty cell means no, or none.

${formatTable(head, mailKinds.map(formatRow))}

| column | meaning |
|---|---|
| own act | It follows a bid, a watch or a payment of its reader |
| corrects | What an earlier message said that is no longer true. *Standing* is the reader's position on a lot |
| invites a bid | A blocked bidder does not get it. With *unless correcting*, they get only the part that corrects an earlier message |
| seller's share | The [limits on an independent seller](../operating/mail.md#independent-sellers) against which it counts: a quarter of the *day*'s quota, 30 messages to one *person*, and three *repeats* |
| text, push | *After interruption*: only if an interruption has moved the close. *Instead of mail*: only if e-mail does not reach the reader |
| priority | Its [place in the order of sending](../operating/mail.md#order-and-daily-quota): billing, then notice, then interest |
| list | The list that its reader can stop. Without one, unsubscribing does not stop it |
| address | *Any* includes an address that nobody has confirmed. *Its own* comes with the message, such as a donor's or an account's previous one |
| stops at a refusal | It is not mailed to a [refused address](../operating/mail.md#refused-addresses) |
`
}
