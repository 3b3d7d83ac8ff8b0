/** Operations for e-mail: invitations, the mail server's status, and unsubscribing. See docs/operating/mail.md. */
import { invitationQueued, mailStatus, testMailResult } from '../mail.ts'
import type { Operation } from './operation.ts'

export const mailOperations = {
  inviteBuyer: {
    method: 'POST',
    path: '/buyers/:id/invitation',
    summary: 'Queues an invitation by e-mail',
    allow: ['seller', 'operator'],
    body: 'inviteBuyer',
    status: 200,
    answer: invitationQueued,
    refusals: ['sale_not_found', 'not_the_seller', 'terms_invalid'],
  },
  showMail: {
    method: 'GET',
    path: '/mail',
    summary: 'Whether e-mail is set up, and the messages that could not be delivered',
    allow: ['operator'],
    status: 200,
    answer: mailStatus,
  },
  sendTestMail: {
    method: 'POST',
    path: '/mail/test',
    summary: 'Sends a test message, and waits for the reply of the mail server',
    allow: ['operator'],
    body: 'sendTestMail',
    status: 200,
    answer: testMailResult,
  },
  showUnsubscribe: {
    method: 'GET',
    path: '/mail/unsubscribe/:id/:key',
    summary: 'A page with a button to unsubscribe; opening it changes nothing',
    status: 200,
    mediaTypes: ['text/html'],
  },
  unsubscribe: {
    method: 'POST',
    path: '/mail/unsubscribe/:id/:key',
    summary: 'Stops all e-mail to a person except sign-in codes (RFC 8058)',
    status: 200,
    mediaTypes: ['text/html'],
  },
} as const satisfies Readonly<Record<string, Operation>>
