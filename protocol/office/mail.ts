/** E-mail: the bodies of the mail routes, and the message that carries a notice from the outbox to the notifier. */

import { z } from 'zod'
import { lineOf, notificationId, type OutboxPosition } from '../auctions/notifications.ts'
import type { SubjectId } from '../ids.ts'
import { lotOfId } from '../sales/lots.ts'
import { saleBreakMs } from '../sales/sale-kinds.ts'
import { email, language } from '../values/contact-fields.ts'
import { instantMs, saleId, subjectId } from '../values/fields.ts'
import { demoMail } from './demo-mail.ts'
import { isCorrection, type MailKind, mailKinds, messageRules } from './mail-kinds.ts'

/** The `kind` of a failure to mail a sign-in code. It is no dead letter: the person requests a new code instead. */
export const signInCodeKind = 'SIGN_IN_CODE'

export const mailBodies = {
  /** POST /buyers/ID/invitation */
  inviteBuyer: z.object({
    saleId: saleId.exactOptional().describe('The sale to invite the person to'),
    texts: z
      .literal(true, { error: 'must be true' })
      .exactOptional()
      .describe('The person has agreed to texts. If their number cannot get any, e-mail alone invites them'),
  }),
  /** POST /mail/retry */
  retryMail: z.object({}),
  /** POST /mail/test */
  sendTestMail: z.object({ to: email, language: language.default('en') }),
}

export const invitationQueued = z.strictObject({
  queued: z.literal(true),
  byText: z.literal(true).exactOptional().describe('It goes by text, besides any e-mail'),
})

export const testMailResult = z.strictObject({
  sent: z.boolean().describe('Whether the mail server accepted the message'),
  reason: z.string().exactOptional().describe('Why it was not sent'),
})
export type TestMailResult = z.infer<typeof testMailResult>

const mailQuota = z.strictObject({
  limit: z.int().describe('MARTILLO_MAIL_DAILY_QUOTA'),
  used: z.int().describe('Messages that this process sent in the last 24 hours'),
  billingLeft: z.int().describe('Further invoices and statements that the quota would not delay'),
  noticesLeft: z.int().describe('Further invitations and notices that the quota would not delay'),
})

const pauseCause = z.enum(['login', 'limit', 'sender'])

export const mailSending = z.strictObject({
  localUrl: z
    .string()
    .exactOptional()
    .describe('The address in mailed links, if it does not work from the internet'),
  pausedBy: pauseCause.exactOptional().describe('What the mail server refuses, while e-mail is paused'),
  quota: mailQuota.exactOptional(),
})
export type MailSending = z.infer<typeof mailSending>

export const mailRetry = z.strictObject({
  running: z.boolean(),
  retried: z.int().describe('Messages that were sent, or put back on the queue'),
  dropped: z.int().describe('Notices that are no longer true, or whose recipient gets no e-mail'),
  failed: z.int().describe('Messages that failed again, and stay in the list'),
  reason: z.string().exactOptional().describe('The latest failure'),
})
export type MailRetry = z.infer<typeof mailRetry>

export const mailStatus = z.strictObject({
  configured: z.boolean(),
  from: z.string().exactOptional(),
  waiting: z.int().exactOptional().describe('Messages that wait for their turn in this process'),
  paused: z
    .strictObject({ cause: pauseCause, reason: z.string(), since: instantMs })
    .exactOptional()
    .describe('The mail server refuses the account. Messages wait until it accepts one again'),
  quota: mailQuota.exactOptional(),
  retry: mailRetry.exactOptional().describe('The latest POST /mail/retry on this server'),
  failures: z
    .array(
      z.strictObject({
        id: z
          .string()
          .describe(
            'Pass it to POST /dead-letters to retry or drop the message, unless it is a sign-in code',
          ),
        kind: z.string().describe(`One of ${[...mailKinds, signInCodeKind].join(', ')}`),
        buyerId: subjectId,
        name: z.string().exactOptional(),
        reason: z.string(),
        at: instantMs,
        retrying: z.boolean().describe('True while sending is still retried. Otherwise it was given up'),
      }),
    )
    .describe('The latest 100, newest first. Those that were given up are left out while `retry` is running'),
  inbox: z
    .array(demoMail)
    .exactOptional()
    .describe(
      'Only on a demo: the latest 20 messages to each address at demo.invalid, newest first. They are never sent, and may contain sign-in links',
    ),
})
export type MailStatus = z.infer<typeof mailStatus>

/** Stands in for the webhook URL of a message that goes by e-mail. The address itself is looked up at delivery. */
export const mailEndpoint = 'mailto:'

/** Like `mailEndpoint`, for a text message. */
export const textEndpoint = 'sms:'

/** Whether a message goes to a person, and not to a webhook. */
export const isPersonalEndpoint = (endpoint: string | undefined): boolean =>
  endpoint === mailEndpoint || endpoint === textEndpoint

/** Marks a message to a donor of lots, who has no record that could be removed. It is not a valid id. */
export const donorSigner = '~donor'

/** Watchers are reminded this long before a lot closes. */
export const closingNoticeMs = 10 * 60_000

/** A closing time that moves by less than this is no news. */
export const closingToleranceMs = 60_000

/** A lot's closing time as a reminder stated it, and how often the lot had been extended by then. */
export interface ToldClose {
  readonly closesAt: number
  readonly extensions: number
}

/** Whether a watcher must be told the lot's closing time again. The time that a soft close adds is no news. */
export function hasCloseMoved(
  told: ToldClose,
  lot: ToldClose & { readonly softClose?: { readonly extensionMs: number } },
): boolean {
  const movedMs = lot.closesAt - told.closesAt
  const softCloseMs = (lot.extensions - told.extensions) * (lot.softClose?.extensionMs ?? 0)
  return movedMs <= -closingToleranceMs || movedMs - softCloseMs >= closingToleranceMs
}

/** Whether a reminder has covered the day of a timed sale on which this lot closes. */
export function wasRemindedOfSale(
  told: readonly { readonly auctionId: string; readonly closesAt: number }[],
  lot: { readonly id: string; readonly closesAt: number },
): boolean {
  const saleId = lotOfId(lot.id)?.saleId
  return told.some(
    ({ auctionId, closesAt }) =>
      lotOfId(auctionId)?.saleId === saleId && Math.abs(lot.closesAt - closesAt) < saleBreakMs,
  )
}

/** Lots that a buyer's mail history holds, for each kind of notice. It is enough for a full watch list. */
export const lotsRememberedByMail = 500

/** An independent seller for whom no operator has vouched, with their name in the marketplace's register. */
export interface NoticeSeller {
  readonly id: SubjectId
  readonly name: string
}

/** What the queue holds for one e-mail or text. It has no name or address of its reader. */
export interface MailNotice {
  readonly kind: MailKind
  readonly recipient: SubjectId
  /** The lot, invoice or offer. For an invitation, a paddle or a statement, the sale. */
  readonly about?: string
  /** For WON_AUCTION and WIN_REPRICED, in minor units. */
  readonly price?: number
  readonly atMs: number
  /** The deployment's public URL, without a trailing slash. */
  readonly baseUrl: string
  readonly unsubscribeUrl: string
  /** While card payments are on: the page that pays an INVOICE, or a winner's current total. */
  readonly payUrl?: string
  /** For INVITATION: the part of its link that signs the recipient in, once. */
  readonly invitationKey?: string
  /** For INVITATION to a sale: a card can be saved for it. */
  readonly offersCard?: true
  /** For REMINDER: the same, by invoice id. */
  readonly payUrls?: Readonly<Record<string, string | undefined>>
  /**
   * For a letter: the place of its cause in the book that `about` names. For a notice about a lot: the lot's `seq` at the time.
   * For ACCOUNT_WARNING: the `position` of the warning in the recipient's record.
   */
  readonly seq?: number
  /** For SALE_RESCHEDULED, if an interruption has moved the close. A later change has a notice of its own. */
  readonly newClose?: NewClose
  /** For a text: how many earlier copies a carrier has failed to deliver. */
  readonly resends?: number
  /** For a text: a partner with the same number hears of new wins, so this one only corrects. */
  readonly onlyCorrects?: true
  /** Present if `about` belongs to an independent seller. */
  readonly seller?: NoticeSeller
  /** With `seller`: an operator sent it, so it is not limited to the seller's share. */
  readonly isByOperator?: true
}

interface MailEvent {
  readonly specversion: '1.0'
  readonly id: string
  readonly source: string
  readonly type: 'martillo.mail.v1'
  readonly data: MailNotice
}

/** A notice on its way to the queue. It travels like a notification to a webhook of its own. */
export interface MailMessage {
  readonly id: string
  readonly recipient: SubjectId
  readonly endpoint: typeof mailEndpoint | typeof textEndpoint
  readonly line: string
  /** Holds the recipient's full id, because `line` may be shortened. */
  readonly signers: readonly string[]
  readonly event: MailEvent
}

export function buildMailMessage(place: OutboxPosition, data: MailNotice): MailMessage {
  return buildMessage(place, data, mailEndpoint, `~${messageRules[data.kind].queue}`)
}

/** A win never waits behind a text for which the daily limit has no room, or behind a delayed copy. */
export function buildTextMessage(place: OutboxPosition, data: MailNotice): MailMessage {
  const hasOwnQueue = data.kind === 'OUTBID' || data.kind === 'INVITATION'
  const queue = hasOwnQueue ? `~text-${data.kind.toLowerCase()}` : '~text'
  return buildMessage(place, data, textEndpoint, data.resends ? `${queue}-${data.resends}` : queue)
}

function buildMessage(
  place: OutboxPosition,
  data: MailNotice,
  endpoint: MailMessage['endpoint'],
  queue: string,
): MailMessage {
  const { recipient } = data
  // A seller's correction can wait a day for their share, so nothing may queue behind it.
  const mayWait = data.seller !== undefined && isCorrection(data.kind)
  const line = lineOf(recipient, mayWait ? `${queue}-${place.groupId}-${place.position}` : queue)
  const id = notificationId(place, line)
  const source = `/groups/${place.groupId}`
  const event = { specversion: '1.0', id, source, type: 'martillo.mail.v1', data } as const
  const signers = data.kind === 'DONOR_THANKS' ? [donorSigner, recipient] : [recipient]
  return { id, recipient, endpoint, line, signers, event }
}

/** The close that a sale or a single item has after a long interruption. */
export interface NewClose {
  readonly title: string
  /** The page of the sale or the item, relative to the site. */
  readonly path: string
  readonly closesAtMs: number
  /** Other lots close later. */
  readonly isFirst: boolean
  readonly timeZone: string
  /** Present after a restore. */
  readonly bidsMissingFromMs?: number
}
