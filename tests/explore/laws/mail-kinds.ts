/** Every kind of mail that a story can cause. The rules find their mail through this table, so a rewording cannot switch them off. */

import type { ReceivedMail } from '../../support/mail-server.ts'
import { staffWords } from '../stories/cast.ts'
import type { Scene } from './episode.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

/** The parts of a message from which rules take their facts. */
export const phrases = {
  lotLink: /#\/auction\/(\S+)/,
  saleLink: /#\/sale\/(\S+)/,
  invoiceLink: /#\/invoice\/(\S+)/,
  price: /(?:Winning bid|Total for these units): (\S+)/,
  summaryLine: /^Lot (\S+): .*: (\S+)$/m,
  close: /^Closes: /m,
  balance: /^(Balance due|Refund due(?: to you)?): (\S+)/m,
  payment: /(?:payment of|We have put) ([$€][\d,]+(\.\d\d)?)/,
  received: /^(Total received|Received from you): /m,
  statement: /^Balance due (to|from) you: (\S+)/m,
}

interface MailKind {
  readonly subject: RegExp
  /** Its text must have all of these. */
  readonly states: readonly RegExp[]
  readonly lacks?: RegExp
  /** Why no rule checks what it says. Its links are still opened. */
  readonly exemption?: string
}

const { balance, close, invoiceLink, lotLink, payment, price, received, saleLink, statement, summaryLine } =
  phrases

const kinds = {
  win: { subject: /^(You won|Correction: your winning bid)/, states: [lotLink, price] },
  summary: { subject: /^You won/, states: [saleLink, summaryLine] },
  sectionSummary: { subject: /^You won/, states: [/The section “.*” has closed/, summaryLine] },
  outbid: { subject: /^You have been outbid/, states: [lotLink] },
  cut: { subject: /^Your spending limit lowered your bid/, states: [lotLink] },
  restored: { subject: /^Your bid counts in full again/, states: [lotLink] },
  noWin: {
    subject:
      /not the buyer of|^Bidding is open again|^You did not win|in the lead again|^Withdrawn from sale/,
    states: [lotLink],
  },
  closing: { subject: /^(Closing soon|New closing time)/, states: [lotLink, close] },
  call: { subject: /^(The sale has started|Coming up|Being sold now): /, states: [lotLink] },
  matches: { subject: /^New for you: | match(es)? your interests/, states: [lotLink] },
  saleChange: { subject: /^(New date|New place|Going ahead|Closing earlier): /, states: [saleLink] },
  saleEnd: { subject: /^(Called off|Ended early): /, states: [] },
  invoice: {
    subject: /^(Invoice|Correction to invoice|Please pay invoice) /,
    states: [invoiceLink, balance],
  },
  receipt: { subject: /^Your receipt/, states: [payment, received, invoiceLink, balance] },
  updatedReceipt: { subject: /^Your updated receipt/, states: [received, invoiceLink, balance] },
  // Somebody who paid towards another person's bill reads neither its invoices nor its balance.
  ownMoney: { subject: /^Your (updated )?receipt/, states: [received], lacks: /^Invoice \S+: /m },
  reminder: { subject: /^A reminder/, states: [balance] },
  thanks: { subject: /^Thank you for being part/, states: [] },
  statement: { subject: /^Consignor statement/, states: [statement] },
  offer: { subject: /^An offer for you/, states: [lotLink] },
  offerWithdrawn: { subject: /^Offer withdrawn/, states: [] },
  sharedPaddle: { subject: /^You (no longer )?share a paddle/, states: [] },
  merged: { subject: /^Your account was merged/, states: [] },
  newAddress: { subject: /^Your postal address was changed/, states: [] },
  account: {
    subject: /^(Your sign-in code|How to sign in|The e-mail address of your account|Join the staff)/,
    states: [],
    exemption: 'it is about signing in',
  },
  admission: {
    subject: /^(You are invited|Your paddle (for|number in)) /,
    states: [],
    exemption: 'it gives an invitation or a paddle number',
  },
  change: {
    subject:
      /^(Your bids on|Your earlier bid|A lot that you bid on|The conditions of|New times for|Collecting your lots) /,
    states: [],
    exemption: 'it reports a change, and states no result or amount',
  },
  donorThanks: { subject: /^Thank you for your gift/, states: [], exemption: 'it thanks the donor of a lot' },
  practice: { subject: /^\[PRACTICE\]/, states: [], exemption: 'law 7 forbids it, whatever it says' },
} satisfies Record<string, MailKind>

type KindName = keyof typeof kinds

const findKind = ({ subject, text }: ReceivedMail): MailKind | undefined =>
  Object.values<MailKind>(kinds).find(
    (kind) =>
      kind.subject.test(subject) &&
      kind.states.every((phrase) => phrase.test(text)) &&
      !kind.lacks?.test(text),
  )

export function isMail(mail: ReceivedMail, ...names: readonly KindName[]): boolean {
  const kind = findKind(mail)
  return names.some((name) => kinds[name] === kind)
}

export const findAll = (text: string, phrase: RegExp): RegExpMatchArray[] => [
  ...text.matchAll(new RegExp(phrase, 'gm')),
]

export const listLinkedIds = (text: string, link: RegExp): string[] =>
  findAll(text, link).map(([, id = '']) => decodeURIComponent(id))

export function* mailIsRecognised(scene: Scene): Generator<Verdict> {
  const rule = 'a rule recognises each e-mail'
  for (const mail of scene.mail) {
    const kind = findKind(mail)
    if (mail.subject.includes(staffWords)) yield exempt(rule, 'staff wrote it')
    else if (kind?.exemption !== undefined) yield exempt(rule, kind.exemption)
    else yield check(rule, kind !== undefined, `${mail.to} got "${mail.subject}": ${mail.text}`)
  }
}
