/** The kinds of e-mail, and who may receive each. The state machine imports this file, so it has no schemas. */

/** The kinds that follow from one event in a book. */
const letterMailKinds = [
  'RECEIPT',
  'REMINDER',
  'THANKS',
  'DONOR_THANKS',
  'ANNOUNCEMENT',
  'SECTION_WON',
] as const

export const isLetterMail = (kind: MailKind): boolean => letterMailKinds.some((one) => one === kind)

/** The kinds whose text is written from a sale's books. */
export const billingMailKinds = ['INVOICE', 'OFFER', 'STATEMENT', ...letterMailKinds] as const

export const mailKinds = [
  'INVITATION',
  'PADDLE_APPROVED',
  'OUTBID',
  'CLOSING_SOON',
  'SALE_STARTED',
  'LOT_COMING_UP',
  'NEW_MATCHES',
  'WON_AUCTION',
  'WIN_UNDONE',
  'WIN_REPRICED',
  'BIDS_REMOVED',
  'LOT_CORRECTED',
  'CONDITIONS_CORRECTED',
  'LOT_WITHDRAWN',
  'LOT_REOPENED',
  'STANDING_CHANGED',
  'SALE_RESCHEDULED',
  'COLLECTION_CHANGED',
  'PADDLE_SHARED',
  'PADDLE_UNSHARED',
  'PADDLE_SWAPPED',
  'ACCOUNT_WARNING',
  ...billingMailKinds,
] as const

export type MailKind = (typeof mailKinds)[number]

/** News that somebody else's bids and charges may now be on the reader's bill, or have left it. */
export const isLinkMail = (kind: MailKind): boolean =>
  kind === 'PADDLE_SHARED' || kind === 'PADDLE_UNSHARED' || kind === 'PADDLE_SWAPPED'

/** The reminders of a live sale, whose lots have no closing time. */
export const isCallNotice = (kind: MailKind): kind is 'SALE_STARTED' | 'LOT_COMING_UP' =>
  kind === 'SALE_STARTED' || kind === 'LOT_COMING_UP'

const correctingKinds: readonly MailKind[] = [
  'WIN_UNDONE',
  'WIN_REPRICED',
  'BIDS_REMOVED',
  'LOT_WITHDRAWN',
  'LOT_REOPENED',
  'STANDING_CHANGED',
]

/** Whether the cause of this notice can make an earlier message about a lot untrue, on any channel. */
export const mayNeedCorrection = (kind: MailKind): boolean =>
  correctingKinds.includes(kind) || isLinkMail(kind)

const ownActKinds: readonly MailKind[] = ['OUTBID', 'CLOSING_SOON', 'WON_AUCTION', 'SECTION_WON', 'RECEIPT']

/** Whether each such notice needs a bid, a watch or a payment of its reader, so that a seller cannot repeat it at will. */
export const followsOwnAct = (kind: MailKind): boolean => ownActKinds.includes(kind)

const alwaysSentKinds: readonly MailKind[] = [
  'INVOICE',
  'STATEMENT',
  'RECEIPT',
  'REMINDER',
  'ACCOUNT_WARNING',
]

/** Unsubscribing does not stop records of money, requests to pay, news of who shares a bill, or warnings about the account. */
export const isAlwaysSent = (kind: MailKind): boolean => alwaysSentKinds.includes(kind) || isLinkMail(kind)

/** Results, money and corrections. A new kind reaches no blocked bidder until it is listed here. */
const kindsForBlocked: readonly MailKind[] = [
  'WON_AUCTION',
  'SECTION_WON',
  'COLLECTION_CHANGED',
  'THANKS',
  'DONOR_THANKS',
  'LOT_CORRECTED',
  'CONDITIONS_CORRECTED',
  'SALE_RESCHEDULED',
  // These can invite a bid or correct an earlier message. Their writers leave a blocked bidder only the correction.
  'OUTBID',
  'CLOSING_SOON',
  'OFFER',
  'NEW_MATCHES',
]

export const mayReachBlocked = (kind: MailKind): boolean =>
  isAlwaysSent(kind) || mayNeedCorrection(kind) || kindsForBlocked.includes(kind)

/** Whether this mail stops once the mail server has refused the address. With an invitation, staff try the address again. */
export const stopsAfterRefusal = (kind: MailKind): boolean => !isAlwaysSent(kind) && kind !== 'INVITATION'

interface Addressed {
  readonly emailStatus?: string
  readonly mailOptOut?: boolean
  readonly interestNotices?: true
  readonly isRetained?: boolean
}

/** An address gets only invitations and receipts until its owner verifies it or staff vouch for it. A removed buyer gets nothing. */
export function findMailObstacle(
  person: Addressed | undefined,
  kind: MailKind,
): 'no_address' | 'removed' | 'unverified' | 'unsubscribed' | undefined {
  if (person?.emailStatus === undefined) return 'no_address'
  if (person.isRetained === true) return 'removed'
  if (person.emailStatus === 'unverified' && kind !== 'INVITATION' && kind !== 'RECEIPT') return 'unverified'
  if (kind === 'NEW_MATCHES' && person.interestNotices !== true) return 'unsubscribed'
  return person.mailOptOut === true && !isAlwaysSent(kind) ? 'unsubscribed' : undefined
}

export const mayReceiveMail = (person: Addressed | undefined, kind: MailKind): boolean =>
  findMailObstacle(person, kind) === undefined

export const isMailKind = (kind: string): kind is MailKind => (mailKinds as readonly string[]).includes(kind)
