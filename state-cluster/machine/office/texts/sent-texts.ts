/**
 * Follows each alert after the provider has accepted it. A person counts as told unless the text is known to have failed.
 *
 *   accepted ──► delivered
 *       └──────► failed: its news is untold again ── the cause can pass ──► an outbox entry for another copy
 *
 * The copy is written from the state at that time, so it says only what is still true. Source: docs/internals/spec.md SMS9.
 */
import type { RecordOf } from '../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { lotsRememberedByMail } from '../../../../protocol/office/mail.ts'
import { resendDelaysMs, type TextCause } from '../../../../protocol/office/text-kinds.ts'
import type { ApplyContext } from '../../core/domain.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import type { SentText, sentTextFields, TextHistory } from '../../engine/buyers/mobile.ts'

declare module '../../core/domain.ts' {
  interface OutboxKinds extends Record<keyof typeof resendOutboxKinds, true> {}
}

/** The `seq` of each entry counts the copies that have failed. */
export const resendOutboxKinds = {
  RESEND_INVITATION: { code: 800, isReplaceable: false, isDroppable: false },
  RESEND_OUTBID: { code: 801, isReplaceable: false, isDroppable: false },
  RESEND_RESULT: { code: 802, isReplaceable: false, isDroppable: false },
  RESEND_BILL: { code: 803, isReplaceable: false, isDroppable: false },
  RESEND_COLLECTION: { code: 804, isReplaceable: false, isDroppable: false },
  RESEND_NEW_CLOSE: { code: 805, isReplaceable: false, isDroppable: false },
}

const resendKinds = {
  invitation: 'RESEND_INVITATION',
  outbid: 'RESEND_OUTBID',
  result: 'RESEND_RESULT',
  bill: 'RESEND_BILL',
  new_close: 'RESEND_NEW_CLOSE',
} as const

const textsKept = 10

export const emptyHistory: TextHistory = { bidding: {}, wins: [], winSentAtMs: 0 }

/** Takes what was told about `lots` from `source`, and about other lots from `base`. */
function copyLots(lots: readonly AuctionId[], source: TextHistory, base: TextHistory): TextHistory {
  const named = new Set(lots)
  const mix = <Told extends { readonly auctionId: AuctionId }>(
    taken: readonly Told[] = [],
    kept: readonly Told[] = [],
  ): Told[] =>
    [
      ...kept.filter(({ auctionId }) => !named.has(auctionId)),
      ...taken.filter(({ auctionId }) => named.has(auctionId)),
    ].slice(-lotsRememberedByMail)

  const outbid = source.bidding.outbid ?? base.bidding.outbid
  return {
    bidding: {
      ...(outbid && {
        outbid: { ...outbid, lots: mix(source.bidding.outbid?.lots, base.bidding.outbid?.lots) },
      }),
      standings: mix(source.bidding.standings, base.bidding.standings),
    },
    wins: mix(source.wins, base.wins),
    winSentAtMs: source.winSentAtMs,
  }
}

/** Only the text's own lots change, because another text may have failed since the notifier read `history`. */
export function noteSent(
  atMs: number,
  buyer: Buyer,
  sent: RecordOf<typeof sentTextFields>,
  history: TextHistory,
): void {
  const { sentTexts = [], textHistory = emptyHistory } = buyer
  if (sent.textId !== '' && sentTexts.some(({ textId }) => textId === sent.textId)) return

  const before = copyLots(sent.lots, textHistory, emptyHistory)
  buyer.sentTexts = [...sentTexts, { ...sent, atMs, state: 'accepted' as const, before }].slice(-textsKept)
  buyer.textHistory = copyLots(sent.lots, history, textHistory)
}

/** Applies the carrier's report. Returns false if the report is not final: another copy follows, or it came before. */
export function settleText(
  context: ApplyContext,
  number: string,
  textId: string,
  cause: TextCause | undefined,
): boolean {
  const { buyers, changes } = context.state
  for (const buyer of buyers.numbers.listHolders(number)) {
    const { sentTexts = [], textHistory = emptyHistory } = buyer
    const at = sentTexts.findIndex((one) => one.textId === textId)
    if (at < 0) continue
    const { before = emptyHistory, ...sent } = sentTexts[at] as SentText
    const state = cause === undefined ? 'delivered' : 'failed'
    if (sent.state !== 'accepted') return sent.state !== state

    buyer.sentTexts = sentTexts.with(at, { ...sent, state })
    changes.touch(buyer)
    if (cause === undefined) return true

    const toldLater = new Set(
      sentTexts.slice(at + 1).flatMap((one) => (one.state === 'failed' ? [] : one.lots)),
    )
    buyer.textHistory = copyLots(
      sent.lots.filter((lot) => !toldLater.has(lot)),
      before,
      textHistory,
    )
    return !(isPassingCause(cause) && queueCopy(context, buyer, sent))
  }
  return true
}

/** Returns whether another copy will be tried. */
function queueCopy(
  context: ApplyContext,
  buyer: Buyer,
  { about, atMs, kind, lots, resends }: SentText,
): boolean {
  const owner = context.state.servers.leastLoaded()?.id
  const isUsedUp = kind === 'invitation' && (buyer.lastSignIn?.atMs ?? 0) >= atMs
  if (owner === undefined || isUsedUp || resends >= resendDelaysMs.length) return false

  context.queue({
    owner,
    // The only result that names no lot is a new place of collection.
    kind: kind === 'result' && lots.length === 0 ? 'RESEND_COLLECTION' : resendKinds[kind],
    atMs: context.atMs,
    recipient: buyer.id,
    auctionId: about as AuctionId | undefined,
    seq: resends + 1,
    price: undefined,
  })
  return true
}

/** Whether a text that a carrier failed to deliver may arrive at another attempt. */
function isPassingCause(cause: TextCause): boolean {
  return ['unavailable', 'unreachable', 'expired'].includes(cause)
}
