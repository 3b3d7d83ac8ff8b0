/**
 * How each kind of message to a person is treated. message-obstacles.ts decides from this table, and
 * docs/reference/messages.md is generated from it. The state machine does not import it, so a row is free to change.
 *
 * Source: docs/internals/spec.md NOTICE8.
 */

/** `after_interruption`: only if an interruption has moved the close. `instead_of_mail`: only if e-mail does not arrive. */
type ChannelUse = 'always' | 'never' | 'after_interruption' | 'instead_of_mail'

/** A quarter of the daily limit, 30 messages to one person, and three of one kind about one thing. */
export type SellerLimit = 'day' | 'person' | 'repeats'

export interface MessageRule {
  /** Chooses the code that writes it. A `document` comes from a sale's books, and a `letter` from one event there. */
  readonly topic: 'document' | 'letter' | 'standing' | 'link' | 'call' | 'other'
  /** It needs a bid, a watch or a payment of its reader. */
  readonly followsOwnAct: boolean
  /** What an earlier message said that is no longer true. `standing` is the reader's position on a lot. */
  readonly corrects: 'nothing' | 'standing' | 'date' | 'details'
  /** A blocked bidder gets no message that `always` does. With `unless_correcting`, its writer leaves them only the correction. */
  readonly invitesBid: 'always' | 'unless_correcting' | 'never'
  /** The limits of an independent seller's share against which it counts. */
  readonly sellerLimits: readonly SellerLimit[]
  /** `any` includes an unconfirmed or refused address. `its_own` is an address that comes with the message. */
  readonly address: 'confirmed' | 'any' | 'its_own'
  /** It is mailed only to somebody who was invited or uses their account, because nobody else has heard anything. */
  readonly needsContact: boolean
  /** The channels besides e-mail, which carries every kind. */
  readonly text: ChannelUse
  readonly push: ChannelUse
  /**
   * When it pushes the reader's standing on a lot. `with_notification`: the event's own notification has told its recipient.
   * `always` is for a changed win, which a browser may show from before its history began.
   */
  readonly pushesStanding: 'with_notification' | 'always' | 'to_correct'
  /** Its place in the order of sending, and its part of the daily quota. */
  readonly priority: 'billing' | 'notice' | 'interest'
  /** The list that its reader can stop. */
  readonly list: 'notices' | 'interests' | 'none'
  /**
   * A reader's e-mails in one queue leave in order, so a kind that can wait long must not share one with an urgent kind.
   * `outbid` is limited to one message a minute, and drops further notices when it is far behind.
   */
  readonly queue: 'mail' | 'billing' | 'outbid' | 'matches' | 'warning'
  /** The person's page lists it, with its fate. */
  readonly isRecorded: boolean
  /** It says something about a hidden maximum, so the person's page does not list it even if it was dropped. */
  readonly isSecret?: true
}

/** The reader chooses these lots, so their reminders must not crowd out the invoice that follows. */
const callNotice: MessageRule = {
  topic: 'call',
  followsOwnAct: true,
  corrects: 'nothing',
  invitesBid: 'always',
  sellerLimits: ['day', 'repeats'],
  address: 'confirmed',
  needsContact: false,
  text: 'never',
  push: 'always',
  pushesStanding: 'to_correct',
  priority: 'notice',
  list: 'notices',
  queue: 'mail',
  isRecorded: false,
}

/** The reader's position on a lot has changed without a bid. */
const standingNotice: MessageRule = {
  topic: 'standing',
  followsOwnAct: false,
  corrects: 'standing',
  invitesBid: 'never',
  sellerLimits: ['day', 'person'],
  address: 'confirmed',
  needsContact: false,
  text: 'always',
  push: 'always',
  pushesStanding: 'to_correct',
  priority: 'notice',
  list: 'notices',
  queue: 'mail',
  isRecorded: false,
}

/** Staff have corrected something on which the reader has relied. */
const detailsNotice: MessageRule = {
  topic: 'other',
  followsOwnAct: false,
  corrects: 'details',
  invitesBid: 'never',
  sellerLimits: ['day', 'person'],
  address: 'confirmed',
  needsContact: false,
  text: 'never',
  push: 'never',
  pushesStanding: 'to_correct',
  priority: 'notice',
  list: 'notices',
  queue: 'mail',
  isRecorded: false,
}

/** Somebody else's bids and charges may now be on the reader's bill, or have left it. */
const linkNotice: MessageRule = {
  topic: 'link',
  followsOwnAct: false,
  corrects: 'standing',
  invitesBid: 'never',
  sellerLimits: ['day', 'person'],
  address: 'confirmed',
  needsContact: true,
  text: 'always',
  push: 'always',
  pushesStanding: 'to_correct',
  priority: 'billing',
  list: 'none',
  queue: 'billing',
  isRecorded: false,
}

const rules = {
  INVITATION: {
    topic: 'other',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'always',
    sellerLimits: ['day', 'person', 'repeats'],
    address: 'any',
    needsContact: false,
    text: 'always',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: true,
  },
  PADDLE_APPROVED: {
    topic: 'other',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'always',
    sellerLimits: ['day', 'person', 'repeats'],
    address: 'confirmed',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: false,
  },
  OUTBID: {
    topic: 'other',
    followsOwnAct: true,
    corrects: 'nothing',
    invitesBid: 'unless_correcting',
    sellerLimits: ['day'],
    address: 'confirmed',
    needsContact: false,
    text: 'always',
    push: 'always',
    pushesStanding: 'with_notification',
    priority: 'notice',
    list: 'notices',
    queue: 'outbid',
    isRecorded: false,
  },
  CLOSING_SOON: {
    topic: 'other',
    followsOwnAct: true,
    corrects: 'nothing',
    invitesBid: 'unless_correcting',
    sellerLimits: ['day'],
    address: 'confirmed',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: false,
  },
  SALE_STARTED: callNotice,
  LOT_COMING_UP: callNotice,
  NEW_MATCHES: {
    topic: 'other',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'unless_correcting',
    sellerLimits: [],
    address: 'confirmed',
    needsContact: false,
    text: 'never',
    push: 'always',
    pushesStanding: 'to_correct',
    priority: 'interest',
    list: 'interests',
    queue: 'matches',
    isRecorded: false,
  },
  MATCHES_CORRECTED: {
    topic: 'other',
    followsOwnAct: false,
    corrects: 'date',
    invitesBid: 'unless_correcting',
    sellerLimits: [],
    address: 'confirmed',
    needsContact: false,
    text: 'never',
    push: 'always',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'interests',
    queue: 'mail',
    isRecorded: false,
  },
  WON_AUCTION: {
    topic: 'other',
    followsOwnAct: true,
    corrects: 'nothing',
    invitesBid: 'never',
    sellerLimits: ['day'],
    address: 'confirmed',
    needsContact: false,
    text: 'always',
    push: 'always',
    pushesStanding: 'with_notification',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: false,
  },
  WIN_UNDONE: { ...standingNotice, pushesStanding: 'always' },
  WIN_REPRICED: { ...standingNotice, topic: 'other', pushesStanding: 'always' },
  BIDS_REMOVED: standingNotice,
  MAXIMUM_CUT: { ...detailsNotice, isSecret: true },
  MAXIMUM_RESTORED: { ...detailsNotice, isSecret: true },
  LOT_CORRECTED: { ...detailsNotice, invitesBid: 'unless_correcting' },
  CONDITIONS_CORRECTED: detailsNotice,
  LOT_WITHDRAWN: standingNotice,
  LOT_REOPENED: { ...standingNotice, invitesBid: 'unless_correcting' },
  STANDING_CHANGED: standingNotice,
  SALE_RESCHEDULED: {
    topic: 'other',
    followsOwnAct: false,
    corrects: 'date',
    invitesBid: 'never',
    sellerLimits: ['day', 'person'],
    address: 'confirmed',
    needsContact: true,
    text: 'after_interruption',
    push: 'after_interruption',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: false,
  },
  COLLECTION_CHANGED: { ...detailsNotice, text: 'always' },
  PADDLE_SHARED: linkNotice,
  PADDLE_UNSHARED: linkNotice,
  PADDLE_SWAPPED: linkNotice,
  ACCOUNT_WARNING: {
    topic: 'other',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'never',
    sellerLimits: [],
    address: 'its_own',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'billing',
    list: 'none',
    queue: 'warning',
    isRecorded: false,
  },
  INVOICE: {
    topic: 'document',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'never',
    sellerLimits: ['day', 'person', 'repeats'],
    address: 'confirmed',
    needsContact: false,
    text: 'instead_of_mail',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'billing',
    list: 'none',
    queue: 'billing',
    isRecorded: true,
  },
  OFFER: {
    topic: 'document',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'unless_correcting',
    sellerLimits: ['day', 'person', 'repeats'],
    address: 'confirmed',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: false,
  },
  STATEMENT: {
    topic: 'document',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'never',
    sellerLimits: ['day', 'person', 'repeats'],
    address: 'confirmed',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'billing',
    list: 'none',
    queue: 'billing',
    isRecorded: true,
  },
  RECEIPT: {
    topic: 'letter',
    followsOwnAct: true,
    corrects: 'nothing',
    invitesBid: 'never',
    sellerLimits: ['day'],
    address: 'any',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'billing',
    list: 'none',
    queue: 'billing',
    isRecorded: true,
  },
  REMINDER: {
    topic: 'letter',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'never',
    sellerLimits: ['day', 'person', 'repeats'],
    address: 'confirmed',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'billing',
    list: 'none',
    queue: 'billing',
    isRecorded: true,
  },
  THANKS: {
    topic: 'letter',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'never',
    sellerLimits: ['day', 'person', 'repeats'],
    address: 'confirmed',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: true,
  },
  DONOR_THANKS: {
    topic: 'letter',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'never',
    sellerLimits: ['day', 'person', 'repeats'],
    address: 'its_own',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: false,
  },
  ANNOUNCEMENT: {
    topic: 'letter',
    followsOwnAct: false,
    corrects: 'nothing',
    invitesBid: 'always',
    sellerLimits: ['day', 'person', 'repeats'],
    address: 'confirmed',
    needsContact: false,
    text: 'never',
    push: 'never',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: false,
  },
  SECTION_WON: {
    topic: 'letter',
    followsOwnAct: true,
    corrects: 'nothing',
    invitesBid: 'never',
    sellerLimits: ['day'],
    address: 'confirmed',
    needsContact: false,
    text: 'always',
    push: 'always',
    pushesStanding: 'to_correct',
    priority: 'notice',
    list: 'notices',
    queue: 'mail',
    isRecorded: false,
  },
} satisfies Record<string, MessageRule>

export type MailKind = keyof typeof rules

export const messageRules: Readonly<Record<MailKind, MessageRule>> = rules
export const mailKinds = Object.keys(rules) as MailKind[]

export const isMailKind = (kind: string): kind is MailKind => mailKinds.includes(kind as MailKind)

export const isCorrection = (kind: MailKind): boolean => messageRules[kind].corrects !== 'nothing'

export const isLinkMail = (kind: MailKind): boolean => messageRules[kind].topic === 'link'

/** The reminders of a live sale, whose lots have no closing time. */
export const isCallNotice = (kind: MailKind): boolean => messageRules[kind].topic === 'call'

/** Unsubscribing does not stop it. */
export const isAlwaysSent = (kind: MailKind): boolean => messageRules[kind].list === 'none'

export const isTextedKind = (kind: MailKind): boolean => messageRules[kind].text === 'always'

export interface MailConsent {
  readonly emailStatus?: string
  readonly mailOptOut?: boolean
  readonly interestNotices?: true
  readonly isRetained?: boolean
}

export type ConsentObstacle = 'no_address' | 'removed' | 'unverified' | 'unsubscribed'

/** The part of `findObstacle` that rests on the person's address and consent. Staff are told of it before they send. */
export function findMailObstacle(
  person: MailConsent | undefined,
  kind: MailKind,
): ConsentObstacle | undefined {
  const { address, list } = messageRules[kind]
  if (address === 'its_own') return undefined

  if (person?.emailStatus === undefined) return 'no_address'
  if (person.isRetained === true) return 'removed'
  if (person.emailStatus === 'unverified' && address === 'confirmed') return 'unverified'
  if (list === 'interests' && person.interestNotices !== true) return 'unsubscribed'
  return person.mailOptOut === true && !isAlwaysSent(kind) ? 'unsubscribed' : undefined
}
