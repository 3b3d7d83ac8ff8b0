/**
 * The commands around each text: reserve_text counts it before it leaves, note_text records how it fared, and note_texted what it said.
 *
 * Replies: done; reserve_text also state_changed, with the cause in `field`. Events: none. Outbox entries: those of sent-texts.ts.
 * Source: docs/internals/spec.md SMS3, SMS5, SMS6.
 */
import { added, count, flag, id, optional, record } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { isGeneralCause } from '../../../../protocol/office/text-kinds.ts'
import { declareCommand } from '../../core/command.ts'
import { compact } from '../../core/compact.ts'
import type { ApplyContext, CommandOf, Reply } from '../../core/domain.ts'
import { refuseState } from '../../core/refuse.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import { numberCodec, sentTextFields, textCauseCodec, textHistoryCodec } from '../../engine/buyers/mobile.ts'
import { noteSent, settleText } from './sent-texts.ts'
import { dayMs, shareCodec } from './text-log.ts'

const done: Reply = { ok: true, type: 'done' }
const addressee = { number: numberCodec, buyerId: optional(id<SubjectId>()) }

const listRecent = ({ textedMs = [] }: Buyer, atMs: number): number[] =>
  textedMs.filter((ms) => ms > atMs - dayMs)

const reserveTextCommand = declareCommand('reserve_text', 806, {
  ...addressee,
  share: shareCodec,
  /** Texts of this share in a day. */
  shareLimit: count,
  /** Alerts to this number in a day. Codes have the limits of `set_text_code` instead. */
  numberLimit: count,
  /** How long the sender needs for this text. */
  carryMs: added(count),
}).as({
  run(
    { atMs, state: { buyers, changes, textLog } },
    { buyerId, carryMs, number, numberLimit, share, shareLimit },
  ) {
    const holders = buyers.numbers.listHolders(number)
    // Where only a refusal showed the STOP, only a code can show a START. The provider guards the number meanwhile.
    if (holders.some(({ mobile }) => mobile.stop === 'reply')) return refuseState('stopped')
    if (textLog.countSent(share, atMs) >= shareLimit)
      return refuseState(share === 'alerts' ? 'daily_limit' : 'code_limit')

    const buyer = buyerId && share === 'alerts' ? buyers.getPresent(buyerId) : undefined
    if (buyer !== undefined) {
      if (holders.flatMap((one) => listRecent(one, atMs)).length >= numberLimit)
        return refuseState('number_limit')
      buyer.textedMs = [...listRecent(buyer, atMs), atMs]
      changes.touch(buyer)
    }
    textLog.addSent(share, atMs)
    if (carryMs !== undefined) textLog.occupySender(atMs, carryMs)
    return done
  },
})

const noteTextCommand = declareCommand('note_text', 807, {
  ...addressee,
  /** Absent for a success. */
  cause: optional(textCauseCodec),
  errorCode: optional(count),
  /** The news is from the carrier, after the provider had accepted the text. */
  isLate: flag,
  /** Gives the reservation back, because the text cost nothing. */
  refunds: optional(shareCodec),
  /** With `isLate`: the text on which the carrier reports. */
  textId: added(sentTextFields.textId),
}).as({
  run(context, command) {
    const { cause, number, textId } = command
    refund(context, command)
    if (textId === undefined || settleText(context, number, textId, cause)) noteOutcome(context, command)
    return done
  },
})

function refund({ state }: ApplyContext, { buyerId, refunds }: CommandOf<'note_text'>): void {
  if (refunds !== undefined) state.textLog.refund(refunds)

  const buyer = buyerId && refunds === 'alerts' ? state.buyers.getPresent(buyerId) : undefined
  if (buyer?.textedMs === undefined) return
  buyer.textedMs = buyer.textedMs.slice(0, -1)
  state.changes.touch(buyer)
}

function noteOutcome(
  { atMs, state: { buyers, group, textLog } }: ApplyContext,
  command: CommandOf<'note_text'>,
): void {
  const { cause, errorCode, isLate, number } = command
  const holders = buyers.numbers.listHolders(number)
  for (const buyer of holders) {
    const { stop } = buyer.mobile
    if (cause === 'stopped') buyers.setMobile(buyer, { ...buyer.mobile, stop: stop ?? 'refusal' })
    else if (cause === undefined && !isLate && stop === 'refusal')
      buyers.setMobile(buyer, { ...buyer.mobile, stop: undefined, failure: undefined })
    else if (cause !== 'code_limit') buyers.setMobile(buyer, { ...buyer.mobile, failure: cause })
  }

  if (cause !== undefined) {
    const buyerId = command.buyerId ?? holders[0]?.id
    const failure = compact({ atMs, cause, errorCode, buyerId, isLate: isLate || undefined })
    textLog.addFailure(failure, isGeneralCause(cause))
    return
  }
  if (command.buyerId && group.has('right_phone')) textLog.dropOvercome(command.buyerId, atMs)
  // The provider also accepts the texts that carriers then block.
  if (isLate || !textLog.content.problem?.isLate) textLog.clearProblem()
}

/** Idempotent. */
const noteTextedCommand = declareCommand('note_texted', 808, {
  buyerId: id<SubjectId>(),
  history: textHistoryCodec,
  sent: added(record('accepted text', sentTextFields)),
}).as({
  mayRepeat: true,
  run({ atMs, state }, { buyerId, history, sent }) {
    const buyer = state.buyers.getPresent(buyerId)
    if (buyer === undefined) return done
    if (sent === undefined) buyer.textHistory = history
    else noteSent(atMs, buyer, sent, history)
    state.changes.touch(buyer)
    return done
  },
})

export const sendingCommands = [reserveTextCommand, noteTextCommand, noteTextedCommand] as const
