/** Operations for reminders and thank-you letters. See docs/guides/letters.md. */
import { letterKinds, wordedKinds } from '../office/billing/letter-terms.ts'
import { letterBody, letterPreview, lettersQueued, lotDonor } from '../office/billing/letters.ts'
import { byDispatcher, plain } from './effects.ts'
import { decided, type Operation } from './operation.ts'

const onLetter = {
  path: '/sales/:id/letters/:kind',
  parts: { kind: letterKinds },
  allow: ['seller', 'operator'],
  resource: 'sale-book',
  permission: 'invoices.issue',
  personFields: ['recipientId'],
  status: 200,
} as const
const read = {
  ...onLetter,
  method: 'GET',
  query: 'letter',
  audit: 'none',
  refusals: ['sale_not_found', 'not_the_seller', 'terms_invalid'],
} as const
const change = {
  ...onLetter,
  refusals: [...decided, 'sale_not_found', 'not_the_seller'],
} as const

const worded = { parts: { kind: wordedKinds } } as const

export const letterOperations = {
  showLetter: {
    ...read,
    ...worded,
    summary: "Shows a letter's words and recipients. Letters to donors also need `results.export`",
    answer: letterBody,
  },
  setLetter: {
    ...change,
    ...worded,
    method: 'PUT',
    summary: "Saves the organiser's own words for a letter or the invitation",
    body: 'setLetter',
    status: 204,
    audit: byDispatcher('Saved a letter', plain),
  },
  resetLetter: {
    ...change,
    ...worded,
    method: 'DELETE',
    summary: "Restores a letter's standard words",
    status: 204,
    audit: byDispatcher('Saved a letter', plain),
  },
  previewLetter: {
    ...read,
    path: '/sales/:id/letters/:kind/preview',
    summary: 'Shows a letter as one recipient would read it',
    answer: letterPreview,
  },
  printLetters: {
    ...read,
    path: '/sales/:id/letters/:kind/pdf',
    summary: 'Letters for the post, as PDF',
    audit: byDispatcher('Printed letters', plain),
    mediaTypes: ['application/pdf'],
    headers: ['Content-Disposition', 'Missing-Glyphs'],
    refusals: [...read.refusals, 'limit_exceeded'],
  },
  sendLetters: {
    ...change,
    method: 'POST',
    path: '/sales/:id/letters/:kind/send',
    summary:
      'Queues a letter for everyone who has not had it, which is final. A reminder first issues missing invoices',
    body: 'sendLetters',
    appliesToAllWithout: ['recipientId'],
    answer: lettersQueued,
    audit: byDispatcher('Sent letters', plain),
  },
  showLotDonor: {
    method: 'GET',
    path: '/auctions/:id/donor',
    summary: 'Shows who donated a lot',
    resource: 'none',
    permission: 'public',
    link: 'path.id',
    audit: 'none',
    status: 200,
    answer: lotDonor,
    refusals: ['auction_not_found'],
    live: { sharedBy: ['guests'] },
  },
} as const satisfies Record<string, Operation>
