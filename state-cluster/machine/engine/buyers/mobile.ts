/**
 * The mobile number in a buyer's record, and what texts have told the buyer. No other row holds a number, so an erasure removes it.
 *
 * Servers parse numbers. The state machine compares only digits. Source: docs/internals/spec.md SMS1, SMS2.
 */
import {
  added,
  count,
  id,
  list,
  mark,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { lotsRememberedByMail } from '../../../../protocol/office/mail.ts'
import { replyLength, type TextCause, textIdLength } from '../../../../protocol/office/text-kinds.ts'
import type { Contact } from './contact.ts'
import { mailHistoryCodec } from './mail-history.ts'

/** In the form E.164, such as +12025550143. */
export const numberCodec = text(20)

/** A number with `alerts_only` signs nobody in, because whoever gave it had no right to hand the record over. */
export const mobileStatusCodec = word({ alerts_only: 1, vouched: 2, verified: 3 })

export const textCauseCodec = word<TextCause>({
  credentials: 1,
  sender: 2,
  unregistered: 3,
  trial: 4,
  unavailable: 5,
  daily_limit: 6,
  code_limit: 7,
  number_limit: 8,
  country: 9,
  number: 10,
  stopped: 11,
  unreachable: 12,
  filtered: 13,
  expired: 14,
  other: 15,
})

export const mobileCodec = record('mobile', {
  number: numberCodec,
  status: mobileStatusCodec,
  /** `by` is the member of staff who recorded it. */
  consent: optional(record('consent', { atMs: count, by: optional(id<SubjectId>()) })),
  /** The person turned texts off, so staff cannot turn them on. */
  hasDeclined: optional(mark),
  /** How the person's STOP became known: the provider passed it on, or refused a text. */
  stop: optional(word({ reply: 1, refusal: 2 })),
  /** Of the latest text. */
  failure: optional(textCauseCodec),
  /** The latest reply that was no keyword. */
  reply: added(record('reply', { atMs: count, text: text(replyLength) })),
})
export type Mobile = ValueOf<typeof mobileCodec>

export const textHistoryCodec = record('text history', {
  bidding: mailHistoryCodec,
  /** The wins that texts have stated and not taken back, the latest last. */
  wins: list(record('told win', { auctionId: id<AuctionId>(), price: count }), lotsRememberedByMail),
  /** When the latest text about a new win was sent, by the notifier's clock. */
  winSentAtMs: count,
})
export type TextHistory = ValueOf<typeof textHistoryCodec>

export const sentTextFields = {
  /** The provider's id. */
  textId: text(textIdLength),
  kind: word({ invitation: 1, outbid: 2, result: 3, bill: 4, new_close: 5 }),
  /** The sale or the single item. */
  about: optional(id()),
  /** How many earlier copies have failed. */
  resends: count,
  lots: list(id<AuctionId>()),
}

export const sentTextCodec = record('sent text', {
  ...sentTextFields,
  atMs: count,
  state: word({ accepted: 1, delivered: 2, failed: 3 }),
  /** While the text is only accepted: what the person had been told about its lots before. */
  before: optional(textHistoryCodec),
})
export type SentText = ValueOf<typeof sentTextCodec>

/** Every way to write one number ends with the same digits. */
const sharedDigits = 6

const keepDigits = (phone: string): string => phone.replace(/\D/g, '').replace(/^0+/, '')

export const hasSameDigits = (one: string, other: string): boolean => keepDigits(one) === keepDigits(other)

/** Whether `phone` is a way to write `number`, with or without its country. */
export const spellsNumber = (phone: string, number: string): boolean =>
  keepDigits(phone).length > sharedDigits && number.endsWith(keepDigits(phone))

interface Holder {
  readonly id: SubjectId
  readonly contact: Contact | undefined
  readonly mobile: Mobile | undefined
}

const findEnding = (phone: string): string => keepDigits(phone).slice(-sharedDigits)

function listEndings({ contact, mobile }: Holder): string[] {
  return [mobile?.number, contact?.phone].flatMap((one) => (one ? findEnding(one) : []))
}

/** Records by the last digits of their mobile and their phone number. Delete a record before either changes. */
export class NumberIndex<Buyer extends Holder> {
  private readonly byEnding = new Map<string, Set<Buyer>>()

  /** By id. The caller decides which of them really have the number. */
  listCandidates(number: string): Buyer[] {
    return [...(this.byEnding.get(findEnding(number)) ?? [])].sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  /** The records whose texts go to this number, by id. */
  listHolders(number: string): (Buyer & { readonly mobile: Mobile })[] {
    return this.listCandidates(number).filter(
      (buyer): buyer is Buyer & { readonly mobile: Mobile } => buyer.mobile?.number === number,
    )
  }

  add(buyer: Buyer): void {
    for (const ending of listEndings(buyer))
      this.byEnding.getOrInsertComputed(ending, () => new Set()).add(buyer)
  }

  delete(buyer: Buyer): void {
    for (const ending of listEndings(buyer)) {
      const buyers = this.byEnding.get(ending)
      buyers?.delete(buyer)
      if (buyers?.size === 0) this.byEnding.delete(ending)
    }
  }
}
