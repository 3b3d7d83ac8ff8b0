/** The office's names for the kinds of message. */
import type { signInCodeKind } from '../../../protocol/office/mail.ts'
import type { MailKind } from '../../../protocol/office/mail-kinds.ts'
import { t } from '../base/text.ts'

const words: Readonly<Record<MailKind | typeof signInCodeKind, string>> = {
  INVITATION: t`Invitation`,
  PADDLE_APPROVED: t`Paddle approved`,
  INVOICE: t`Invoice`,
  RECEIPT: t`Receipt for a payment`,
  REMINDER: t`Payment reminder`,
  THANKS: t`Thank-you letter`,
  DONOR_THANKS: t`Thank-you letter`,
  ANNOUNCEMENT: t`Announcement by e-mail`,
  SECTION_WON: t`Winner’s notice`,
  OFFER: t`Offer of a lot`,
  STATEMENT: t`Consignor’s statement`,
  OUTBID: t`Outbid notice`,
  CLOSING_SOON: t`Closing reminder`,
  SALE_STARTED: t`Reminder of a live sale`,
  LOT_COMING_UP: t`Reminder of a live sale`,
  NEW_MATCHES: t`Notice of matching auctions`,
  MATCHES_CORRECTED: t`Correction notice`,
  WIN_UNDONE: t`Correction notice`,
  WIN_REPRICED: t`Correction notice`,
  BIDS_REMOVED: t`Correction notice`,
  MAXIMUM_CUT: t`Correction notice`,
  MAXIMUM_RESTORED: t`Correction notice`,
  LOT_CORRECTED: t`Correction notice`,
  CONDITIONS_CORRECTED: t`Correction notice`,
  LOT_WITHDRAWN: t`Correction notice`,
  LOT_REOPENED: t`Correction notice`,
  STANDING_CHANGED: t`Correction notice`,
  SALE_RESCHEDULED: t`Correction notice`,
  PADDLE_SHARED: t`Shared paddle`,
  PADDLE_UNSHARED: t`Shared paddle`,
  COLLECTION_CHANGED: t`Correction notice`,
  PADDLE_SWAPPED: t`Correction notice`,
  ACCOUNT_WARNING: t`Account warning`,
  SIGN_IN_CODE: t`Sign-in code`,
  WON_AUCTION: t`Winner’s notice`,
}

/** A newer server may send a kind that is missing here. */
export const kindWords: Readonly<Record<string, string>> = words
