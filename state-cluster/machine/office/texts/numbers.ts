/**
 * The commands about mobile numbers: consent, STOP, codes, and signing in.
 *
 * Replies: done · state_changed; set_text_code replies as set_sign_in_code does. Events and outbox entries: none. The server
 * decides who may ask. Source: docs/internals/spec.md SMS1 to SMS3.
 */
import { added, flag, id, mark, optional, text, word } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { replyLength } from '../../../../protocol/office/text-kinds.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { declareCommand } from '../../core/command.ts'
import type { DomainState, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import { ownToken } from '../../engine/buyers/commands.ts'
import { type Mobile, mobileStatusCodec, numberCodec, spellsNumber } from '../../engine/buyers/mobile.ts'
import { addCode, checkCode } from '../../engine/buyers/sign-in-codes.ts'
import { findKeyNumber, noteSignIn } from '../../engine/buyers/ways-in.ts'
import { claimFields, judgeRepeatedClaim, recordClaim } from '../identity/claim-record.ts'

const done: Reply = { ok: true, type: 'done' }
const buyerId = id<SubjectId>()

/** The record's own entry for a number, or a new one. A STOP holds for every record with the number. */
function findMobile({ buyers }: DomainState, buyer: Buyer, number: string): Mobile {
  if (buyer.mobile?.number === number) return buyer.mobile
  const stop = buyers.numbers.listHolders(number).find(({ mobile }) => mobile.stop)?.mobile.stop
  return { number, status: 'alerts_only', ...(stop && { stop }) }
}

/** Records consent to texts at a number. A status never falls while the number stays. Idempotent. */
const allowTextsCommand = declareCommand('allow_texts', 800, {
  buyerId,
  number: numberCodec,
  status: mobileStatusCodec,
  /** The member of staff who records the consent. */
  by: optional(buyerId),
  ...ownToken,
}).as({
  mayRepeat: true,
  run({ atMs, state }, command) {
    const { buyers } = state
    const { by, number } = command
    const buyer = buyers.getPresent(command.buyerId)
    if (buyer === undefined || findRehearsalOf(buyer.id) !== undefined) return refuse('state_changed')
    if (buyer.hasEndedToken(command.tokenIssuedAtMs)) return refuse('state_changed')
    const before = findMobile(state, buyer, number)
    if (by !== undefined && before.hasDeclined) return refuse('state_changed')

    const keepsStatus = before.status === 'verified' || command.status === 'alerts_only'
    const status = keepsStatus ? before.status : command.status
    const phone = buyer.contact?.phone ?? ''
    if (phone === '' || (command.status === 'verified' && !spellsNumber(phone, number)))
      buyers.changeContact(buyer, { phone: number })

    const consent = before.consent ?? { atMs, ...(by && { by }) }
    buyers.setMobile(buyer, { ...before, status, consent, hasDeclined: undefined })
    // This ends no token, and shows that the person has verified an address.
    if (status === 'verified') buyers.endTokens(buyer, 1)
    buyers.keep(buyer)
    return done
  },
})

/** Withdraws the consent. `mistake` also forgets the number. Idempotent. */
const endTextsCommand = declareCommand('end_texts', 801, {
  buyerId,
  reason: word({ own_choice: 1, by_staff: 2, mistake: 3 }),
}).as({
  mayRepeat: true,
  run({ state: { buyers } }, command) {
    const buyer = buyers.getPresent(command.buyerId)
    if (buyer?.mobile === undefined) return done

    const hasDeclined = command.reason === 'own_choice' || buyer.mobile.hasDeclined
    const kept = { ...buyer.mobile, consent: undefined, failure: undefined, hasDeclined }
    buyers.setMobile(buyer, command.reason === 'mistake' ? undefined : kept)
    return done
  },
})

/** The owner of a number replied STOP or START. Idempotent. */
const noteStopCommand = declareCommand('note_stop', 802, { number: numberCodec, isStopped: flag }).as({
  mayRepeat: true,
  run({ state: { buyers } }, { isStopped, number }) {
    for (const buyer of buyers.numbers.listHolders(number))
      buyers.setMobile(buyer, { ...buyer.mobile, stop: isStopped ? 'reply' : undefined, failure: undefined })
    return done
  },
})

/** The owner of a number replied with words of their own. Idempotent. */
const noteReplyCommand = declareCommand('note_reply', 809, {
  number: numberCodec,
  text: text(replyLength),
  /** Ends the consent. Unless it is verified, the number also stops signing in. */
  isWrongNumber: added(mark),
}).as({
  mayRepeat: true,
  run({ atMs, state: { buyers, textLog } }, command) {
    for (const buyer of buyers.numbers.listHolders(command.number)) {
      buyers.setMobile(buyer, { ...buyer.mobile, reply: { atMs, text: command.text } })
      textLog.addReply(buyer.id)
      if (!command.isWrongNumber) continue

      const status = buyer.mobile.status === 'verified' ? 'verified' : 'alerts_only'
      buyer.isPhoneListed = undefined
      buyers.setMobile(buyer, { ...buyer.mobile, status, consent: undefined })
    }
    return done
  },
})

const code = {
  /** A keyed hash of the number, because a plain hash of so few digits would reveal it. */
  numberHash: text(128),
  codeHash: text(128),
}

/** Like `set_sign_in_code`, with the same limits. */
const setTextCodeCommand = declareCommand('set_text_code', 803, code).as({
  mayRepeat: true,
  // Numbers have no claims. A restore sets `lastClaim` to 0, which voids the code.
  run: (context, { codeHash, numberHash }) =>
    addCode(context, numberHash, { codeHash, lastClaim: 1, staffId: undefined }) ?? done,
})

/** Uses a code up. Unlike a mailed code, it still counts towards the number's limits, because it cost money. */
const useTextCodeCommand = declareCommand('use_text_code', 804, { ...code, attemptId: id() }).as({
  mayRepeat: true,
  run(context, { attemptId, codeHash, numberHash }) {
    const mailbox = checkCode(context, { attemptId, codeHash, email: numberHash })?.mailbox
    if (mailbox === undefined || mailbox.lastClaim === 0) return refuse('state_changed')

    // The owner has yet to choose a record, so the attempt stands in for it.
    mailbox.usedBy = attemptId as SubjectId
    return done
  },
})

/** Like `claim_record`. Signing in is no consent to further texts. */
const claimByNumberCommand = declareCommand('claim_by_number', 805, {
  buyerId,
  number: numberCodec,
  /** The record's `findKeyNumber`, which the server has parsed to `number`. */
  stored: text(),
  ...claimFields,
}).as({
  mayRepeat: true,
  run(context, command) {
    const { state } = context
    const { number, stored } = command
    const buyer = state.buyers.getPresent(command.buyerId)
    const key = buyer && findKeyNumber(state, buyer)
    if (buyer === undefined || (key !== stored && key !== number)) return refuse('state_changed')
    const repeated = judgeRepeatedClaim(buyer, command)
    if (repeated !== undefined) return repeated

    noteSignIn(state, buyer, 'phone')
    recordClaim(context, buyer, command, buyer.tokensValidAfterMs === undefined)
    state.buyers.setMobile(buyer, { ...findMobile(state, buyer, number), status: 'verified' })
    return done
  },
})

export const numberCommands = [
  allowTextsCommand,
  endTextsCommand,
  noteStopCommand,
  noteReplyCommand,
  setTextCodeCommand,
  useTextCodeCommand,
  claimByNumberCommand,
] as const
