/**
 * Sends one text within the limits. Codes and alerts both pass here, so none can skip a limit or fail unseen.
 *
 *   check the country ──► reserve it in the ledger ──► post it ──► note the outcome
 *
 * Source: docs/internals/spec.md SMS5, SMS6.
 */
import type { SubjectId } from '../../protocol/ids.ts'
import type { TextCause, TextKind } from '../../protocol/office/text-kinds.ts'
import { parseMobile } from './numbers.ts'
import { countSegments, simplifyText } from './segments.ts'
import type { TextAccount } from './settings.ts'
import { type OutgoingText, postText, type TextFailure, type TextOutcome } from './twilio.ts'

type Share = 'alerts' | 'codes' | 'newCodes'

interface Addressee {
  readonly number: string
  readonly buyerId?: SubjectId
}

/** The replicated counts and failures. Every method rejects if the state cannot be reached. */
export interface TextLedger {
  /** Counts a text, or resolves with the reason not to send it. */
  reserve(
    text: Addressee & {
      readonly share: Share
      readonly shareLimit: number
      readonly numberLimit: number
      readonly carryMs: number
    },
  ): Promise<TextCause | undefined>
  /** `refunds` gives a reservation back. */
  note(text: Addressee & { readonly refunds?: Share }, failure: TextFailure | undefined): Promise<void>
  /** Records what became of a text that Twilio had accepted. */
  report(
    text: { readonly number: string; readonly textId: string },
    failure: TextFailure | undefined,
  ): Promise<void>
}

/** `part` is how much of a limit the kind may use, so that room is left for wins, bills and corrections. */
const kinds: Readonly<Record<TextKind, { share: Share; part: number; validSeconds: number }>> = {
  new_code: { share: 'newCodes', part: 1, validSeconds: 600 },
  code: { share: 'codes', part: 1, validSeconds: 600 },
  invitation: { share: 'alerts', part: 0.75, validSeconds: 14_400 },
  outbid: { share: 'alerts', part: 0.75, validSeconds: 120 },
  new_close: { share: 'alerts', part: 0.75, validSeconds: 14_400 },
  bill: { share: 'alerts', part: 1, validSeconds: 14_400 },
  result: { share: 'alerts', part: 1, validSeconds: 14_400 },
}

/** No share borrows from another, so requests for codes never cost a guest an alert. */
export function divideDailyLimit({ perDay }: Pick<TextAccount, 'perDay'>): Readonly<Record<Share, number>> {
  const newCodes = Math.floor(perDay / 10)
  const codes = Math.floor(perDay / 5)
  return { alerts: perDay - codes - newCodes, codes, newCodes }
}

/** The daily limit under which this many texts of a kind can be sent. */
export function findDailyLimitFor(kind: TextKind, texts: number): number {
  const { part, share } = kinds[kind]
  const perHundred = divideDailyLimit({ perDay: 100 })[share] * part
  return 100 * Math.ceil(texts / perHundred)
}

/** How long the sender needs for a text. */
export const measureCarryMs = ({ perSecond }: TextAccount, body: string): number =>
  Math.ceil((1_000 * countSegments(simplifyText(body))) / perSecond)

export interface CountedText extends Omit<OutgoingText, 'validSeconds'> {
  readonly kind: TextKind
  readonly buyerId?: SubjectId
}

/** Rejects, before anything is sent, if the ledger does. */
export async function sendText(
  account: TextAccount,
  ledger: TextLedger,
  { buyerId, kind, ...text }: CountedText,
  post = postText,
): Promise<TextOutcome> {
  const { part, share, validSeconds } = kinds[kind]
  const addressee = { number: text.to, ...(buyerId && { buyerId }) }
  const shareLimit = Math.floor(divideDailyLimit(account)[share] * part)
  const numberLimit = Math.floor(account.perNumber * part)
  const carryMs = measureCarryMs(account, text.body)

  const cause =
    (await parseMobile(text.to, account.countries)).cause ??
    (await ledger.reserve({ ...addressee, share, shareLimit, numberLimit, carryMs }))
  if (cause !== undefined) {
    await ledger.note(addressee, { cause })
    return { failure: { cause } }
  }

  const outcome = await post(account, { ...text, body: simplifyText(text.body), validSeconds })
  const { failure } = outcome
  const isFree = failure !== undefined && !failure.isUncertain
  // A rejection here would have the caller send the text again.
  await ledger.note({ ...addressee, ...(isFree && { refunds: share }) }, failure).catch(() => undefined)
  return outcome
}
