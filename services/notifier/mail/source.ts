/** The replicated state, as the mail channel reads it at delivery. Every method rejects if the state cannot be reached. */

import type { MailDraft, MailLanguage, MailLook } from '../../../lib/mail/layout.ts'
import type { Mail } from '../../../lib/mail/mailer.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import type { UnitPrice } from '../../../protocol/money.ts'
import type { AccountChange } from '../../../protocol/office/account-warnings.ts'
import type { NextStep } from '../../../protocol/office/billing/next-step.ts'
import type { MailNotice, ToldClose } from '../../../protocol/office/mail.ts'
import type { MatchNotice, NoticeChannel, ToldMatches } from '../../../protocol/office/match-notices.ts'
import type { MessageFate } from '../../../protocol/office/message-fates.ts'
import type { Charges } from '../../../protocol/sales/charges.ts'
import type { SaleCloses, SaleMode } from '../../../protocol/sales/sale-modes.ts'

export interface Reader {
  readonly name: string
  readonly email?: string
  readonly emailStatus?: string
  readonly mailOptOut: boolean
  readonly interestNotices?: true
  readonly bouncedAtMs?: number
  /** The bounce was a refusal of the address itself. */
  readonly isAddressRefused?: true
  /** The person was removed, and only the details on their invoices are kept. */
  readonly isRetained?: boolean
  readonly language?: MailLanguage
  readonly mobile?: {
    readonly number: string
    readonly consent?: object
    readonly stop?: string
    readonly failure?: string
  }
  readonly wasTexted?: true
}

export interface Organisation {
  readonly organisationName?: string
  readonly contactEmail?: string
  readonly timeZone?: string
}

/** The public view of a lot. It has no maximum bid, reserve or sealed bid. */
export interface Lot {
  readonly id: AuctionId
  readonly title: string
  readonly currency: string
  readonly status: string
  readonly format?: string
  readonly price?: UnitPrice
  /** Whether the reserve is met, as everybody may see it. */
  readonly reserve?: string
  readonly closesAt: number
  readonly extensions: number
  readonly softClose?: { readonly extensionMs: number }
  readonly seq: number
  /** Events before this one belong to a withdrawn lot that had the same number. */
  readonly relistedSeq?: number
  readonly revealing?: true
  /** The auctioneer closes the lot, so `closesAt` means nothing. */
  readonly live?: true
  readonly showsAdvanceBids?: true
  readonly section?: string
  readonly lotFee?: number
  readonly multiplier?: number
  readonly hammerPrice?: UnitPrice
  readonly allocations?: readonly unknown[]
  /** The sum of all prices, if staff also sold the lot to a second buyer. */
  readonly hammerTotal?: number
  readonly corrections?: readonly {
    readonly atMs: number
    readonly fields?: readonly string[]
    readonly reason?: string
  }[]
}

/** A lot, and the reader's own position in it. */
export interface OwnBid {
  readonly auction: Lot
  readonly you: {
    readonly status: string
    readonly maxBid?: UnitPrice
    readonly isCapped?: true
    readonly writtenBid?: UnitPrice
    readonly writtenBidCovered?: UnitPrice
    readonly held?: { readonly quantity: number; readonly total: number }
    readonly corrected?: { readonly version?: number; readonly mayWithdraw?: true; readonly isVoid?: true }
  }
}

export interface Sale extends SaleCloses {
  readonly id: SaleId
  readonly title: string
  readonly place?: string
  readonly charges?: Charges
  readonly mode?: SaleMode
  readonly requiresCard?: boolean
  readonly timeZone?: string
  readonly opensAtMs?: number
  readonly closesEveryMs?: number
  readonly sections?: readonly {
    readonly title: string
    readonly opensAtMs?: number
    readonly closesAtMs?: number
  }[]
  /** An interruption has moved the close, and the message about that is still to come. */
  readonly isCloseUnannounced?: boolean
  /** Some of its lots are still drafts. */
  readonly isBeingPublished?: boolean
  /** The reader's paddle number, if it is approved. */
  readonly paddle?: number
}

/** An auction that matches the reader's interests. */
export interface Match {
  readonly id: AuctionId
  readonly title: string
  readonly tags: readonly string[]
  /** The interests that it matches. */
  readonly interests?: readonly string[]
  readonly price?: {
    readonly amount: UnitPrice
    readonly currency: string
    readonly multiplier?: number
    readonly hasBids: boolean
    readonly isFalling?: true
  }
  readonly picture?: string
  readonly isScheduled: boolean
  readonly opensAtMs: number
  readonly closesAtMs?: number
  /** Present for a lot of an independent seller. */
  readonly sellerName?: string
}

export interface InvitationDetails {
  /** The organiser's own. */
  readonly wording?: { readonly subject: string; readonly text: string } | undefined
  /** The reader pays their own bill, and has saved no card for it. */
  readonly lacksCard: boolean
}

export interface MailHistory {
  readonly outbid?: {
    readonly sentAtMs: number
    readonly coversUntilMs: number
    readonly lots: readonly { readonly auctionId: AuctionId; readonly bid: number }[]
  }
  readonly closing?: readonly AuctionId[]
  /** Only for `noteHistory`, and without other parts: what a notice of matching auctions said. */
  readonly matches?: ToldMatches & { readonly channel: NoticeChannel; readonly toldBy?: number }
  readonly standings?: readonly ToldStanding[]
  readonly closes?: readonly (ToldClose & { readonly auctionId: AuctionId })[]
}

/** What the latest message about a lot said. It covered the lot's events up to `seq`. */
export interface ToldStanding {
  readonly auctionId: AuctionId
  readonly told: 'leading' | 'outbid' | 'none' | 'lost' | 'withdrawn'
  readonly seq: number
}

interface LetterParts {
  readonly language: MailLanguage
  /** Paths of extra font files for an attached PDF. */
  readonly fonts: readonly string[]
  readonly clock: Clock
  readonly logger: Logger
}

type Letter = Pick<MailDraft, 'subject' | 'heading' | 'blocks' | 'name'> &
  Partial<Pick<Mail, 'attachments' | 'to' | 'toName'>> & {
    /** The sale or single item in which the letter invites its reader to buy. */
    readonly invitesTo?: string
  }

/** A warning about an account. Its address may no longer be the account's. */
export interface WaitingWarning {
  readonly position: number
  readonly change: AccountChange
  readonly email: string
  readonly language?: MailLanguage
}

/** What the mail server did with a message. */
export type MailVerdict = 'accepted' | 'message_refused' | 'address_refused'

export interface MailSource {
  /** Makes later reads show everything that is committed now, in every group. */
  refresh(): Promise<void>
  readPerson(id: SubjectId): Promise<Reader | undefined>
  /** Whether the person is blocked from all sales, or from the sale of `about`, which is a sale, a lot or a single item. */
  isBlocked(buyerId: SubjectId, about?: string): Promise<boolean>
  readOrganisation(): Promise<Organisation>
  readLook(): Promise<MailLook>
  readSale(saleId: SaleId, buyerId: SubjectId): Promise<Sale | undefined>
  readInvitation?(saleId: SaleId, buyerId: SubjectId): Promise<InvitationDetails>
  /** The names of the other accounts on the buyer's paddle. */
  readPartnerNames(saleId: SaleId, buyerId: SubjectId): Promise<readonly string[]>
  readOwnBid(auctionId: AuctionId, buyerId: SubjectId): Promise<OwnBid | undefined>
  /** The lots that are not over and on which the buyer has bid. */
  listOwnBids(buyerId: SubjectId): AsyncIterable<OwnBid>
  listWatchedLots(buyerId: SubjectId): Promise<readonly Lot[]>
  /** What a notice of matching auctions has to say now: about the sale, or else about single items. */
  readMatchNotice(query: {
    readonly buyerId: SubjectId
    readonly channel: NoticeChannel
    readonly saleId?: SaleId
    readonly limit: number
  }): Promise<MatchNotice<Match>>
  /** Whether the sale's summary takes the place of this notice of a win. */
  isSummarised(notice: MailNotice): Promise<boolean>
  /** What the recipient of a notice about a win does next. `undefined` if they have no bill. */
  readNextStep(notice: Pick<MailNotice, 'about' | 'payUrl' | 'recipient'>): Promise<NextStep | undefined>
  /** Writes the message of a kind whose topic is `document` or `letter`. `undefined`: there is nothing to send any more. */
  writeBillingMail(notice: MailNotice, parts: LetterParts): Promise<Letter | undefined>
  readHistory(buyerId: SubjectId): Promise<{ readonly history: MailHistory; readonly groupTimeMs: number }>
  listWarnings(buyerId: SubjectId): Promise<readonly WaitingWarning[]>
  forgetWarning(buyerId: SubjectId, position: number): Promise<void>
  /** Records whether the mail server refused the latest message to this person for good. */
  noteBounce?(buyerId: SubjectId, verdict: MailVerdict): Promise<void>
  /** Records a message's fate for its reader's page. */
  noteFate(notice: MailNotice, fate: MessageFate, channel: 'mail' | 'text'): Promise<void>
  /** Replaces the parts of the history that are present. */
  noteHistory(buyerId: SubjectId, history: MailHistory): Promise<void>
}
