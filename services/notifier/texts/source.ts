/** What the text channel needs besides a `MailSource`. Every method rejects if the state cannot be reached. */
import type { TextLedger } from '../../../lib/texts/send.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { MailHistory } from '../mail/source.ts'

export interface TextHistory {
  /** Kept apart from that of e-mail, because either channel can fail alone. */
  readonly bidding: MailHistory
  /** The wins that texts have stated and not taken back. */
  readonly wins: readonly { readonly auctionId: AuctionId; readonly price: number }[]
  readonly winSentAtMs: number
}

export interface AcceptedText {
  /** Empty if Twilio's response was lost. */
  readonly textId: string
  readonly kind: 'invitation' | 'outbid' | 'result' | 'bill' | 'new_close'
  /** The sale or the single item. */
  readonly about?: string
  readonly resends: number
  readonly lots: readonly AuctionId[]
}

export interface PhoneState {
  readonly history: TextHistory
  readonly groupTimeMs: number
  /** The texts on which no carrier has reported yet. */
  readonly openTextIds?: readonly string[]
  readonly sharesNumber?: true
  /** How long the sender needs for the texts that all processes have given it. */
  readonly backlogMs?: number
}

/** A text on which no carrier has reported yet. */
export interface OpenText {
  readonly buyerId: SubjectId
  readonly number: string
  readonly textId: string
}

export interface TextSource {
  /** Lists those of the last day, whichever process sent them. */
  listOpenTexts(): Promise<readonly OpenText[]>
  openLedger(): Promise<TextLedger>
  readHistory(buyerId: SubjectId): Promise<PhoneState>
  noteHistory(buyerId: SubjectId, history: TextHistory, sent: AcceptedText): Promise<void>
  /** The lots on the person's bill in a sale or a single item, except wins that staff have yet to announce. */
  listWins(bookId: string, buyerId: SubjectId): Promise<readonly AuctionId[]>
}
